// Decides from the records of the hosts whether undo rolls back the run of a journal, or another run.
import { basename, dirname, resolve } from 'node:path';
import { type Attempt, idsOf, type Journal, numberOf, placesOf } from '../features/undo/restore/attempts.ts';
import type { HostRun } from '../features/undo/restore/read.ts';
import type { IsCandidate } from '../features/undo/restore/recorded-runs.ts';
import { describeRun, newestFirst } from '../features/undo/restore/run-order.ts';
import type { Access, Survey } from '../features/undo/restore/survey.ts';
import { warnOnce } from '../load/loader.ts';
import type { RunStart } from '../model/results/recorded-run.ts';
import { inputError } from '../util/errors.ts';
import { inventoryOption } from '../util/inventory-option.ts';
import { quote } from '../util/sh.ts';
import { someOf } from '../util/text/some-of.ts';
import { runsIn } from './last-run.ts';
import type { Projects } from './undo-projects.ts';

/** Runs that the journal does not lead to. */
export interface Selection {
  /** Newest first. */
  readonly runs: readonly HostRun[];
  readonly access: readonly Access[];
}

/** Omits the runs of this controller with another inventory, and other projects on `localhost`. */
export async function candidatesBeside(
  journal: Journal | undefined,
  projects: Projects,
): Promise<IsCandidate> {
  if (!journal) return (host, run) => host !== 'localhost' || !projects.isOther(run);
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
      (isLocal && !projects.isOther(run) && basename(run.playbook) === basename(journal.start.playbook)));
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
  projects: Projects,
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
  if (journal && survey.accessTo([last.id]).every(({ host }) => host === 'localhost'))
    throw inputError('a newer run has changed localhost, and may belong to another project', {
      why: describeRun(last),
      next: `to roll it back: ts-play undo ${last.id}${orOwn}`,
    });
  if (journal ? !projects.isSame(last) : projects.isOther(last)) {
    const name = projects.nameOf(last);
    const owner = name ? `belongs to the project "${name}"` : 'may belong to another project';
    throw inputError(`the last run on the hosts ${owner}`, {
      why: describeRun(last),
      next: `to roll it back: ts-play undo ${last.id}${inventoryOption()}${orOwn || orEarlier(survey, projects)}`,
    });
  }
  return selectionOf(survey, runs);
}

function orEarlier({ stores }: Survey, projects: Projects): string {
  const run = newestFirst(stores).find((each) => !projects.isOther(each));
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
