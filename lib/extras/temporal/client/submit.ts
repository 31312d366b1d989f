import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { earlierRuns } from '../../../features/resume/earlier-runs.ts';
import { prepareRun } from '../../../features/run.ts';
import { limitParts } from '../../../inventory/patterns/patterns.ts';
import type { ParametricPlaybook, Playbook } from '../../../model/play.ts';
import { ONCE_HOST } from '../../../model/results/events.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import type { RunOptions } from '../../../run/options.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { inputError } from '../../../util/errors.ts';
import { buildsOf } from '../builds.ts';
import { digestOfEnvironment } from '../environment-digest.ts';
import { fingerprintOf } from '../fingerprint.ts';
import type { FleetOptions } from '../options.ts';
import { confined } from '../project-files.ts';
import {
  DEFAULT_QUEUE,
  type Finished,
  MOST_PAYLOAD,
  type Submission,
  VERSION,
  WORKFLOW,
} from '../protocol.ts';
import { inTime, unusable } from '../sdk.ts';
import { pack, publicKeyOf, userKey } from '../sealed.ts';
import { packValues, valuesOf } from '../values.ts';
import { isController, queueOf } from '../zones.ts';
import type { Execution } from './history.ts';
import { UNREAD } from './open.ts';
import type { Reached } from './reach.ts';

/** A request that has passed the checks of this process, as an executor gets it. */
export type Checked = readonly [
  playbook: Playbook | ParametricPlaybook,
  options: RunOptions,
  request: RunRequest,
];

/** @throws PlayError `input` for options that need the user's terminal */
export function refuseLocal({
  askPass,
  askBecomePass,
  step,
}: Partial<RunRequest> & { readonly step?: boolean }): void {
  if (step)
    throw inputError("workers can't ask before each change", { next: 'remove --step, or --temporal' });
  if (askPass || askBecomePass)
    throw inputError('passwords are not sent through Temporal', {
      next: `instead of ${askPass ? '-k' : '-K'}, set ${askPass ? 'ansible_password' : 'ansible_become_password'} in the vault of the project`,
    });
}

/** A request without the fields that stay in the client. @throws PlayError `input` if workers cannot use it */
export function requestForWorkers(request: RunRequest): RunRequest {
  refuseLocal(request);
  if (request.redacted)
    throw inputError('a variable of the command line is secret, and secrets are not sent through Temporal', {
      next: 'encrypt it in a file of the project with ts-play vault, and give that: -e @secrets.yml',
    });
  const {
    journal: _journal,
    report: _report,
    junit: _junit,
    resume: _resume,
    askVaultPass: _ask,
    limit,
    ...rest
  } = request;
  return confined({ ...rest, ...(limit !== undefined && { limit: expanded(limit) }) });
}

/** Starts the workflow of a run. @throws PlayError `input` */
export async function submit(
  { client, server }: Reached,
  [playbook, options, request]: Checked,
  { queue, slice, workerTimeout }: FleetOptions,
): Promise<Execution> {
  const sent = { ...requestForWorkers(request), ...(options.diff && { diff: true }) };
  const isChecked = options.inventory !== UNREAD;
  const prepared = isChecked
    ? await prepareRun(playbook, { ...options, write: false, designOnly: true }, true)
    : undefined;
  const plays = prepared?.plays ?? [];
  const submission: Submission = {
    version: VERSION,
    request: sent,
    isChecked,
    ...(isChecked && { hostNames: pack([...options.inventory.hosts.keys()]) }),
    defaultQueue: queue ?? DEFAULT_QUEUE,
    fingerprint: await fingerprintOf(sent, prepared && (await buildsOf(prepared))),
    values: prepared && packValues(await valuesOf(prepared)),
    environment: digestOfEnvironment(),
    key: publicKeyOf(userKey()),
    finished: options.finished && pack(finishedIn(plays, options)),
    failedInPlays: prepared && earlierRuns(prepared.options).failed,
    slice,
    workerTimeout,
  };
  const bytes = Buffer.byteLength(JSON.stringify(submission));
  if (bytes > MOST_PAYLOAD)
    throw inputError(`the request has ${(bytes / 1e6).toFixed(1)} MB, and Temporal takes less than 2 MB`, {
      next: 'keep large variables in a file of the project (-e @FILE), and many hosts in a group',
    });
  const name = basename(request.playbook, extname(request.playbook)).replaceAll(/\W+/g, '-');
  const workflowId = `${name.replace(/^-/, '')}-${randomBytes(5).toString('hex')}`;
  const how = { workflowId, taskQueue: queue ?? firstQueue(plays), args: [submission] };
  const { firstExecutionRunId: runId } = await inTime(client, () =>
    client.workflow.start(WORKFLOW, how),
  ).catch((thrown: unknown) => {
    throw unusable(server, thrown);
  });
  return { workflowId, runId };
}

/** If all hosts are in zones, the default queue needs no worker. */
function firstQueue(plays: readonly PlannedPlay[]): string {
  const hosts = plays.flatMap((play) => play.hosts).filter((host) => !isController(host));
  const queues = hosts.map((host) => queueOf(host, DEFAULT_QUEUE));
  return queues.includes(DEFAULT_QUEUE) ? DEFAULT_QUEUE : (queues[0] ?? DEFAULT_QUEUE);
}

/** Workers don't have the file of `--limit @FILE`. */
function expanded(limit: string): string {
  const terms = limitParts(limit);
  if (!terms.some((term) => term.startsWith('@'))) return limit;
  return terms
    .flatMap((term) => (term.startsWith('@') ? readFileSync(term.slice(1), 'utf8').split('\n') : term))
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .join(',');
}

function finishedIn(plays: readonly PlannedPlay[], options: Pick<RunOptions, 'finished'>): Finished {
  const onceRoles = (play: string) => earlierRuns(options).resumed?.onceRoles(play) ?? [];
  const all = new Map<string, Finished[number]>();
  for (const { name: play, roles, hosts } of plays)
    for (const role of ['preTasks', ...roles.map(({ use }) => use.name), 'tasks', ...onceRoles(play)]) {
      const key = `${play}\n${role}`;
      const known = all.get(key)?.[2] ?? [];
      const seen = new Set(known);
      const names = [...hosts, { name: ONCE_HOST }].flatMap(({ name }) =>
        seen.has(name) ? [] : Array(options.finished?.(play, name, role) ?? 0).fill(name),
      );
      all.set(key, [play, role, [...known, ...names]]);
    }
  return [...all.values()];
}
