import { dirname } from 'node:path';
import { loadTemporalRollback } from '../extras/temporal/index.ts';
import { fieldsIn, type RequestContext } from '../job/check-request.ts';
import { isHidden } from '../job/hidden.ts';
import type { Job } from '../job/job.ts';
import { listRuns } from '../journal/list.ts';
import { readRun } from '../journal/read.ts';
import { projectSettings } from '../load/configuration.ts';
import { warnOnce } from '../load/loader.ts';
import type { RecordPlace } from '../model/resources/undo.ts';
import type { RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { attemptsOf, type Journal, numberOf, placesOf } from '../undo/restore/attempts.ts';
import type { UndoOptions } from '../undo/restore/options.ts';
import { type Target, undoPlays } from '../undo/restore/playbook.ts';
import type { Procedures } from '../undo/restore/procedures.ts';
import { inputError } from '../util/errors.ts';
import { quote } from '../util/sh.ts';
import { someOf } from '../util/text/some-of.ts';
import { withoutUndefined } from '../util/with-undefined.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { type Opening, openJob } from './job.ts';
import { lastRun, requireCompleteJournal } from './last-run.ts';
import { hasUnknownConnection, playbookConnections } from './own-connections.ts';
import { runsFolder } from './runs-folder.ts';
import { requestOf, temporalOf } from './stored.ts';
import { findTaskHandlers } from './task-handlers.ts';

/** The fields of a run's request that say how to reach its hosts. */
const ACCESS =
  `inventory user privateKey become becomeUser becomeMethod askPass askBecomePass vaultId vaultPasswordFile
  askVaultPass undo`.split(/\s+/);

interface Undoing extends Opening, Omit<UndoOptions, 'id' | 'store'>, Pick<RequestContext, 'executor'> {
  /** Overrides the run's settings. With `false`, this machine connects to the hosts. */
  readonly temporal?: RunStart['temporal'] | false;
}

/**
 * The job that rolls a run back. A journal tells its hosts, its logins and its records. Without one, the hosts' records decide.
 * @param run the number or the path of a journal, or the name of the records; default: the last run that has changed something
 * @throws PlayError `input`
 */
export async function openUndoing(
  run: number | string | undefined,
  changes: Partial<RunRequest>,
  { approve, force, login, serial, within, temporal, ...opening }: Undoing,
): Promise<Job> {
  const name = run?.toString();
  const isId = name !== undefined && /^[0-9a-f]{12,}$/.test(name);
  const journal = isId ? undefined : name === undefined ? await lastOf(changes) : await named(name, changes);
  const attempts = journal ? await attemptsOf(journal, runsBefore(journal), name !== undefined) : [];
  const places = attempts.flatMap((attempt) => attempt.places.toReversed());
  const request = journal ? accessOf(journal, changes) : { playbook: 'undo', ...changes };
  const id = isId ? name : places[0]?.id;
  const isRolling =
    places.some((place) => place.isRolling) && places.some(({ host }) => host !== places[0]?.host);
  const open = (some: readonly RecordPlace[], store?: string, procedures?: Procedures) =>
    undoPlays(
      journal ? targetsOf(some) : [{ hosts: 'all' }],
      { id, store, approve, force, login, serial: procedures || isRolling ? (serial ?? 1) : serial, within },
      attempts,
      procedures,
    );
  const job = await openJob({ ...request, journal: false }, { ...opening, playbook: open(places) });
  const { undo } = job.request;
  const hosts = places.map(({ host }) => host);
  const own = hasUnknownConnection(job, hosts, opening.connections) && {
    connections: await playbookConnections(job, opening.playbook),
  };
  const procedures = places.some((place) => place.hasTaskHandlers)
    ? await findTaskHandlers(job, opening.playbook)
    : undefined;
  const direct = {
    ...job,
    playbook: {
      ...open(inInventory(places, job), typeof undo === 'string' ? undo : undefined, procedures),
      ...own,
    },
    options: { ...job.options, playbookName: 'undo' },
  };
  // Workers cannot use what exists only in the calling program.
  const hasOwnAccess = opening.connect ?? opening.connections ?? opening.inventory ?? opening.executor;
  const recorded = journal && !hasOwnAccess ? temporalOf(journal.start) : undefined;
  if (temporal === false || !(temporal ?? recorded)) return direct;
  return (await loadTemporalRollback())(direct, {
    temporal: { ...recorded, ...withoutUndefined<object>(temporal ?? {}) },
    isExplicit: temporal !== undefined,
    controllerQueue: places.find(({ queue }) => queue)?.queue,
  });
}

function targetsOf(places: readonly RecordPlace[]): readonly Target[] {
  // The implicit localhost can't be part of a pattern with other hosts.
  const groups = Map.groupBy(places, ({ become = '', host }) => `${become} ${host === 'localhost'}`);
  return [...groups.values()].map((some) => ({
    hosts: [...new Set(some.map(({ host }) => host))].join(','),
    become: some[0]?.become ?? false,
  }));
}

/** Omits the hosts that have left the inventory since the run. @throws PlayError `input` unless a limit allows a partial rollback */
function inInventory(places: readonly RecordPlace[], { options, request }: Job): readonly RecordPlace[] {
  const isListed = ({ host }: RecordPlace) => host === 'localhost' || options.inventory.hosts.has(host);
  const missing = new Set(places.filter((place) => !isListed(place)).map(({ host }) => host));
  if (missing.size === 0 || !places.some(isListed)) return places;
  const what = `can't roll back hosts that the inventory no longer lists: ${someOf([...missing], 5)}`;
  if (request.limit === undefined)
    throw inputError(what, {
      next: 'add them to the inventory again, or roll back the other hosts with --limit all',
    });
  warnOnce(what);
  return places.filter(isListed);
}

/** The earlier runs with the same working directory and inventory, newest first. */
async function* runsBefore({ file, start: own }: Journal): AsyncIterable<Journal> {
  for (const { id, start } of await listRuns(dirname(file))) {
    const isRelated = start.folder === own.folder && String(start.inventory) === String(own.inventory);
    if (isRelated && !start.check && start.started < own.started) yield readRun(String(id), dirname(file));
  }
}

async function named(run: string, { journal }: Partial<RunRequest>): Promise<Journal> {
  const found = await readRun(run, /\D/.test(run) ? '' : journal || (await runsFolder()));
  const { folder, check } = found.start;
  if (!check) requireCompleteJournal(found);
  if (placesOf(found).length === 0)
    throw inputError(`run ${run} has no undo records`, {
      why: check ? 'it ran in check mode' : 'it changed nothing, or undo records were disabled',
      next: 'ts-play runs lists the other runs',
    });
  if (folder === workingDirectory()) return found;
  throw inputError(`can't undo run ${run} here: its paths are relative to ${folder}`, {
    next: `cd ${quote(folder)}`,
  });
}

/** The last run in this folder that has changed something, with this inventory if one is given. */
async function lastOf({ journal, inventory }: Partial<RunRequest>): Promise<Journal | undefined> {
  if ((journal ?? (await projectSettings('.')).journal) === false) return undefined;
  const found = await lastRun('undo', journal || (await runsFolder()), inventory);
  if (!found || placesOf(found).length > 0) return found;
  // An older run is not the one that the user means.
  throw inputError(`the last run that has changed something, ${numberOf(found.file)}, has no undo records`, {
    next: 'to roll back an earlier run, name it: ts-play undo RUN',
  });
}

/** Variables may select the login, the zone or the connection. Variables that the journal has masked are omitted. */
function accessOf({ start }: RecordedRun, changes: Partial<RunRequest>): RunRequest {
  const stored = requestOf(start);
  const kept = fieldsIn({
    ...Object.fromEntries(Object.entries(stored).filter(([key]) => ACCESS.includes(key))),
    extraVars: stored.extraVars?.filter((each) => !isHidden(each)),
    vars: Object.fromEntries(Object.entries(stored.vars ?? {}).filter(([, value]) => !isHidden(value))),
  });
  return requestOf({ ...start, request: { playbook: stored.playbook, ...kept } }, changes);
}
