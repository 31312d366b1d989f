// Tells whether a recorded run belongs to the current project. Checkouts of one project have the same name in package.json.
import { placesOf } from '../features/undo/restore/attempts.ts';
import type { StoredRun } from '../features/undo/store/format.ts';
import { packageAt, projectName } from '../util/package-at.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { runsIn } from './last-run.ts';

export interface Projects {
  /** The name of the run's project, if it has one. */
  nameOf(run: StoredRun): string | undefined;
  /** Whether both projects have a name, and the names differ. */
  isOther(run: StoredRun): boolean;
  /** Whether the names are equal. Two projects without a name count as one, unless this controller has run both. */
  isSame(run: StoredRun): boolean;
}

/** @param journals their directory, if there is one; they identify the runs whose records name no project */
export async function knownProjects(journals: string | false): Promise<Projects> {
  const rootOf = (folder: string) => packageAt(folder)?.root ?? folder;
  const [own, root] = [projectName(), rootOf(workingDirectory())];
  const elsewhere = new Map<string, string | undefined>();
  for await (const run of journals === false ? [] : runsIn(journals, ({ folder }) => rootOf(folder) !== root))
    for (const { id } of placesOf(run)) elsewhere.set(id, projectName(run.start.folder));
  const nameOf = ({ id, project }: StoredRun) => project ?? elsewhere.get(id);
  return {
    nameOf,
    isOther: (run) => own !== undefined && (nameOf(run) ?? own) !== own,
    isSame: (run) =>
      nameOf(run) === own && (own !== undefined || (run.version >= 4 && !elsewhere.has(run.id))),
  };
}
