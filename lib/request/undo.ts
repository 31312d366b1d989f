import { dirname } from 'node:path';
import { loadTemporalRollback } from '../extras/temporal/index.ts';
import { attemptsOf, type Journal, numberOf, placesOf } from '../features/undo/restore/attempts.ts';
import type { SeenRuns, UndoOptions } from '../features/undo/restore/options.ts';
import { type Target, undoPlays } from '../features/undo/restore/playbook.ts';
import type { Procedures } from '../features/undo/restore/procedures.ts';
import { type Access, Survey } from '../features/undo/restore/survey.ts';
import { fieldsIn, type RequestContext } from '../job/check-request.ts';
import { isHidden } from '../job/hidden.ts';
import type { Job } from '../job/job.ts';
import { listRuns } from '../journal/list.ts';
import { readRun } from '../journal/read.ts';
import { projectSettings } from '../load/configuration.ts';
import { warnOnce } from '../load/loader.ts';
import type { Playbook } from '../model/play.ts';
import type { RecordPlace } from '../model/resources/undo.ts';
import type { RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { withTrait } from '../run/option-table.ts';
import { inputError, PlayError } from '../util/errors.ts';
import { quote } from '../util/sh.ts';
import { someOf } from '../util/text/some-of.ts';
import { withoutUndefined } from '../util/with-undefined.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { type Opening, openJob } from './job.ts';
import { lastRun, requireCompleteJournal, runsIn } from './last-run.ts';
import { hasUnknownConnection, playbookConnections } from './own-connections.ts';
import { runsFolder } from './runs-folder.ts';
import { requestOf, temporalOf } from './stored.ts';
import { findTaskHandlers } from './task-handlers.ts';
import { knownProjects } from './undo-projects.ts';
import { candidatesBeside, selectLast, selectNamed } from './undo-selection.ts';

interface Undoing extends Opening, Omit<UndoOptions, 'id' | 'store'>, Pick<RequestContext, 'executor'> {
  /** Overrides the run's settings. With `false`, this machine connects to the hosts. */
  readonly temporal?: RunStart['temporal'] | false;
}

/**
 * The job that rolls a run back. The records on the hosts select the run, unless it is named. Journals supply the logins, and tell
 * which of this controller's runs belong together.
 * @param run the number or the path of a journal, or the name of the records; default: the last run that has changed the hosts
 * @throws PlayError `input`
 */
export async function openUndoing(
  run: number | string | undefined,
  changes: Partial<RunRequest>,
  undoing: Undoing,
): Promise<Job> {
  const { approve, onSelected, force, login, serial, within, temporal, ...opening } = undoing;
  const name = run?.toString();
  const id = name !== undefined && /^[0-9a-f]{12,}$/.test(name) ? name : undefined;
  const journal = id ? undefined : name === undefined ? await lastOf(changes) : await named(name, changes);
  const attempts = journal ? await attemptsOf(journal, runsBefore(journal), name !== undefined) : [];
  const places = attempts.flatMap((attempt) => attempt.places.toReversed());
  const logins = journal ?? (opening.inventory ? undefined : await withInventory(changes));
  const request = logins ? accessOf(logins, changes) : { playbook: 'undo', ...changes };
  const options = { approve, onSelected, force, login, serial, within };
  const playsOf = (some: readonly RecordPlace[], store?: string, procedures?: Procedures, seen?: SeenRuns) =>
    undoPlays(
      journal ? targetsOf(accessTo(some)) : [{ hosts: 'all' }],
      {
        ...options,
        id: id ?? places[0]?.id,
        store,
        seen,
        serial: serial ?? (procedures ? 1 : defaultSerial(places, places)),
      },
      attempts,
      procedures,
    );
  const job = await openJob({ ...request, journal: false }, { ...opening, playbook: playsOf(places) });
  const store = typeof job.request.undo === 'string' ? job.request.undo : undefined;
  const procedures = places.some((place) => place.hasTaskHandlers)
    ? await findTaskHandlers(job, opening.playbook)
    : undefined;
  const jobOf = (playbook: Playbook, hosts: readonly { readonly host: string }[]) =>
    withAccess(job, playbook, hosts, logins, { ...opening, temporal });
  const ownJob = (seen?: SeenRuns) =>
    jobOf(playsOf(inInventory(places, job), store, procedures, seen), places);
  const own = await ownJob();
  const mayGrow = journal !== undefined && !journal.events.some(({ event }) => event.type === 'recap');
  if (name !== undefined && (journal ? !mayGrow : !logins)) return own;

  const select: Job['select'] = async (read) => {
    const projects = await knownProjects(await journalsOf(changes));
    const survey = new Survey(await candidatesBeside(journal, projects));
    const known = accessTo(journal ? places : logins ? placesOf(logins) : []);
    const surveyOf = async (hosts: readonly Access[], targets: readonly Target[]) => {
      const { request, ...rest } = await jobOf(survey.playbook(targets, store), hosts);
      const silent: RunRequest = withoutUndefined({ ...request, report: undefined, junit: undefined });
      return read({ ...rest, request: silent }, (event) => {
        if (event.type === 'warning' && event.code === 'host-lease') warnOnce(`${event.host}: ${event.text}`);
      });
    };
    const users = new Set([...known.map(({ become }) => become), undefined, false]);
    const everywhere = [...users].flatMap((become) =>
      ['all', ...known.flatMap(({ host }) => (host === 'localhost' ? host : []))].map((host) => ({
        host,
        become,
      })),
    );
    const hosts = [...job.options.inventory.hosts.keys()].map((host) => ({ host }));
    const result = await surveyOf(hosts, targetsOf(everywhere)).catch((thrown: unknown) => {
      if (!journal || !(thrown instanceof PlayError) || thrown.kind !== 'input') throw thrown;
      // A mistake in the settings of another host must not prevent a rollback.
      warnOnce(
        `undo looks for newer runs only on the hosts of run ${numberOf(journal.file)}: ${thrown.what}`,
      );
      return surveyOf(known, targetsOf(accessTo(inInventory(places, job))));
    });
    const { otherUsers } = survey;
    if (otherUsers.length > 0) await surveyOf(otherUsers, targetsOf(otherUsers));
    if (survey.refusal) throw survey.refusal;
    if (mayGrow && (await readRun(journal.file, '')).events.length > journal.events.length) {
      const reopened = await openUndoing(run, changes, undoing);
      return reopened.select?.(read) ?? reopened;
    }
    if (name !== undefined && journal) return own;
    survey.hosts = Object.keys(result.hosts);
    const { runs, access } =
      (id ? selectNamed(survey, id) : selectLast(survey, journal, attempts, projects)) ?? {};
    if (!runs || !access) return ownJob(survey.seen);
    const selected = { ...options, id, ids: runs.map((each) => each.id), store, seen: survey.seen };
    return jobOf(
      undoPlays(targetsOf(access), { ...selected, serial: serial ?? defaultSerial(runs, access) }),
      access,
    );
  };
  return { ...own, select };
}

/** The job that runs a playbook on these hosts, with the connections and the Temporal server of a run. */
async function withAccess(
  job: Job,
  playbook: Playbook,
  hosts: readonly { readonly host: string }[],
  journal: Journal | undefined,
  { temporal, ...opening }: Omit<Undoing, keyof UndoOptions>,
): Promise<Job> {
  const names = hosts.map(({ host }) => host);
  const own = hasUnknownConnection(job, names, opening.connections) && {
    connections: await playbookConnections(job, opening.playbook),
  };
  const direct = {
    ...job,
    playbook: { ...playbook, ...own },
    options: { ...job.options, playbookName: 'undo' },
  };
  // Workers cannot use what exists only in the calling program.
  const hasOwnAccess = opening.connect ?? opening.connections ?? opening.inventory ?? opening.executor;
  const recorded = journal && !hasOwnAccess ? temporalOf(journal.start) : undefined;
  if (temporal === false || !(temporal ?? recorded)) return direct;
  return (await loadTemporalRollback())(direct, {
    temporal: { ...recorded, ...withoutUndefined<object>(temporal ?? {}) },
    isExplicit: temporal !== undefined,
    controllerQueue: journal && placesOf(journal).find(({ queue }) => queue)?.queue,
  });
}

/** One host at a time, if a play has changed several hosts in turns. */
function defaultSerial(
  runs: readonly Pick<RecordPlace, 'isRolling'>[],
  hosts: readonly Pick<Access, 'host'>[],
): 1 | undefined {
  return runs.some(({ isRolling }) => isRolling) && hosts.some(({ host }) => host !== hosts[0]?.host)
    ? 1
    : undefined;
}

function accessTo(places: readonly RecordPlace[]): readonly Access[] {
  return places.map(({ host, become = false }) => ({ host, become }));
}

function targetsOf(access: readonly Access[]): readonly Target[] {
  // The implicit localhost can't be part of a pattern with other hosts.
  const groups = Map.groupBy(access, ({ become, host }) => `${become} ${host === 'localhost'}`);
  return [...groups.values()].map((some) => ({
    hosts: [...new Set(some.map(({ host }) => host))].join(','),
    ...(some[0]?.become !== undefined && { become: some[0].become }),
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
function runsBefore(journal: Journal): AsyncIterable<Journal> {
  const own = journal.start;
  return runsIn(
    dirname(journal.file),
    ({ folder, inventory, started }) =>
      folder === own.folder && String(inventory) === String(own.inventory) && started < own.started,
  );
}

/** The last run in this folder, if nothing else names an inventory. */
async function withInventory(changes: Partial<RunRequest>): Promise<Journal | undefined> {
  const { inventory, journal } = { ...(await projectSettings('.')), ...changes };
  if (inventory !== undefined || journal === false) return undefined;
  const folder = journal || (await runsFolder());
  const last = (await listRuns(folder)).find(({ start }) => start.folder === workingDirectory());
  return last && readRun(String(last.id), folder);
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

/** The directory of the journals, if there is one. */
async function journalsOf({ journal }: Partial<RunRequest>): Promise<string | false> {
  if ((journal ?? (await projectSettings('.')).journal) === false) return false;
  return journal || runsFolder();
}

/** The last run in this folder that has changed something, with this inventory if one is given. */
async function lastOf(changes: Partial<RunRequest>): Promise<Journal | undefined> {
  const journals = await journalsOf(changes);
  if (journals === false) return undefined;
  const found = await lastRun('undo', journals, changes.inventory);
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
    ...Object.fromEntries(withTrait('login', stored)),
    extraVars: stored.extraVars?.filter((each) => !isHidden(each)),
    vars: Object.fromEntries(Object.entries(stored.vars ?? {}).filter(([, value]) => !isHidden(value))),
  });
  return requestOf({ ...start, request: { playbook: stored.playbook, ...kept } }, changes);
}
