// Decides from the records of the hosts whether undo rolls back the run of a journal, or another run.
import { basename, dirname, resolve } from 'node:path';
import { type Attempt, idsOf, type Journal, numberOf, placesOf } from '../features/undo/restore/attempts.ts';
import type { HostRun } from '../features/undo/restore/read.ts';
import type { IsCandidate } from '../features/undo/restore/recorded-runs.ts';
import { describeRun, newestFirst } from '../features/undo/restore/run-order.ts';
import type { Access, Survey } from '../features/undo/restore/survey.ts';
import type { StoredRun } from '../features/undo/store/format.ts';
import { warnOnce } from '../load/loader.ts';
import type { RunStart } from '../model/results/recorded-run.ts';
import { inputError } from '../util/errors.ts';
import { inventoryOption } from '../util/inventory-option.ts';
import { projectName } from '../util/package-at.ts';
import { quote } from '../util/sh.ts';
import { someOf } from '../util/text/some-of.ts';
import { runsIn } from './last-run.ts';

/** Runs that the journal does not lead to. */
export interface Selection {
  /** Newest first. */
  readonly runs: readonly HostRun[];
  readonly access: readonly Access[];
}

/** The name of the package that has started a run, if that is not the current one. Checkouts of one project have the same name. */
export type OtherProject = (run: StoredRun) => string | undefined;

/** @param journals their directory, if there is one; they identify the runs whose records name no project */
export async function otherProjects(journals: string | false): Promise<OtherProject> {
  const own = projectName();
  if (!own) return () => undefined;
  const names = new Map<string, string | undefined>();
  const isOther = ({ folder }: RunStart) => (projectName(folder) ?? own) !== own;
  for await (const run of journals === false ? [] : runsIn(journals, isOther))
    for (const { id } of placesOf(run)) names.set(id, projectName(run.start.folder));
  return ({ id, project = names.get(id) }) => (project === own ? undefined : project);
}

/** Omits the runs of this controller with another inventory, and other projects on `localhost`. */
export async function candidatesBeside(
  journal: Journal | undefined,
  otherProject: OtherProject,
): Promise<IsCandidate> {
  if (!journal) return (host, run) => host !== 'localhost' || !otherProject(run);
  const inventoryOf = ({ folder, inventory }: RunStart) =>
    String(inventory.map((path) => resolve(folder, path)));
  const others = new Set<string>();
  const isOther = (start: RunStart) =>
    start.started > journal.start.started &&
    start.folder === journal.start.folder &&
    inventoryOf(start) !== inventoryOf(journal.start);
  for await (const run of runsIn(dirname(journal.file), isOther))
    for (const { id } of placesOf(run)) others.add(id);
  const isLocal = placesOf(journal).every(({ host }) => host === 'localhost');
  return (host, run) =>
    !others.has(run.id) &&
    (host !== 'localhost' ||
      (isLocal && !otherProject(run) && basename(run.playbook) === basename(journal.start.playbook)));
}

/** The records with this name, if a host has them. */
export function selectNamed(survey: Survey, id: string): Selection | undefined {
  const run = newestFirst(survey.stores).find((each) => each.id === id);
  return run && selectionOf(survey, [run]);
}

/**
 * The last runs on the hosts, unless they are those of the journal.
 * @throws PlayError `input` if it is not certain which run is the last
 */
export function selectLast(
  survey: Survey,
  journal: Journal | undefined,
  attempts: readonly Attempt[],
  otherProject: OtherProject,
): Selection | undefined {
  const runs = survey.lastRuns();
  const last = runs.at(-1);
  if (!last && !journal && survey.stores.some((store) => store.runs.length > 0))
    throw inputError('only other projects have undo records on localhost', {
      next: 'run ts-play undo in the directory of the project that has made the changes',
    });
  if (!last) return undefined;
  const orOwn = journal ? `; to roll back your own last run: ts-play undo ${numberOf(journal.file)}` : '';
  const roots = [...survey.unreadRoots].flatMap(([host, changed]) => (changed > last.began ? host : []));
  const orLast =
    orOwn || `; to roll back the last run of this user: ts-play undo ${last.id}${inventoryOption()}`;
  if (roots.length > 0)
    throw inputError(`root has newer undo records on ${someOf(roots, 5)}, which this user cannot read`, {
      next: `add -b${orLast}`,
    });
  const newer = survey.unreadRuns.filter(({ began }) => began > last.began);
  const other = newer.find(({ id }) => id !== undefined) ?? newer[0];
  if (other) {
    const { user, host, id, began } = other;
    const command = `ts-play undo${id ? ` ${id}` : ''}${inventoryOption()}`;
    throw inputError(`a newer run has changed ${host} as the user ${user}, whose records undo cannot read`, {
      why: `it began at ${new Date(began).toISOString()}, after ${describeRun(last)}`,
      next: `to roll it back, log in as ${user}, or become that user: ${command} -b --become-user ${quote(user)}${orLast}`,
    });
  }
  if (journal && !isAfter(last, journal, attempts, survey)) {
    const changed = new Set(attempts.flatMap(({ places }) => places.map(({ host }) => host)));
    const unread = survey.unread.filter((host) => !changed.has(host));
    if (unread.length > 0) warnOnce(`undo can't tell whether a newer run has changed ${someOf(unread, 5)}`);
    return undefined;
  }
  const project = otherProject(last);
  if (project)
    throw inputError(`the last run on the hosts belongs to the project "${project}"`, {
      why: describeRun(last),
      next: `to roll it back: ts-play undo ${last.id}${inventoryOption()}${orOwn || orEarlier(survey, otherProject)}`,
    });
  if (journal && survey.accessTo([last.id]).every(({ host }) => host === 'localhost'))
    throw inputError('a newer run has changed localhost, and may belong to another project', {
      why: describeRun(last),
      next: `to roll it back: ts-play undo ${last.id}${orOwn}`,
    });
  return selectionOf(survey, runs);
}

function orEarlier({ stores }: Survey, otherProject: OtherProject): string {
  const run = newestFirst(stores).find((each) => !otherProject(each));
  return run ? `; to roll back ${describeRun(run)}: ts-play undo ${run.id}${inventoryOption()}` : '';
}

/** Whether a run of another controller has changed the hosts after one of the attempts. */
function isAfter(
  run: HostRun,
  { start }: Journal,
  attempts: readonly Attempt[],
  { stores }: Survey,
): boolean {
  const own = attempts.flatMap(({ places }) => idsOf(places));
  if (own.includes(run.id)) return false;
  const order = [...newestFirst(stores)].map(({ id }) => id);
  // Newer runs may have displaced the records of the attempts.
  if (!own.some((id) => order.includes(id))) return run.began > Date.parse(start.started);
  return own.some((id) => order.indexOf(id) > order.indexOf(run.id));
}

/** The runs may have changed a host that has not answered, so the rollback must fail there. */
function selectionOf(survey: Survey, runs: readonly HostRun[]): Selection {
  const access = survey.accessTo(runs.map(({ id }) => id));
  const become = access[0]?.become;
  return { runs, access: [...access, ...survey.unread.map((host) => ({ host, become }))] };
}
