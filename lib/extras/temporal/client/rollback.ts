// A rollback compares the records of all hosts and asks the operator, so it runs in the client. Workers relay its connections.

import { randomBytes } from 'node:crypto';
import { execute, prepareRun } from '../../../features/run.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { hider, storedRequest } from '../../../job/hidden.ts';
import type { Job } from '../../../job/job.ts';
import { warnOnce } from '../../../load/loader.ts';
import type { RunStart } from '../../../model/results/recorded-run.ts';
import type { Connect } from '../../../run/options.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { attempts } from '../../../util/attempts.ts';
import { asPlayError, PlayError } from '../../../util/errors.ts';
import { programPrint } from '../fingerprint.ts';
import { TEMPORAL_SHAPES } from '../option-shapes.ts';
import { checkTemporalOptions } from '../options.ts';
import { DEFAULT_QUEUE, noWorker, type Ticket, WORKER_WAIT } from '../protocol.ts';
import { Mailboxes } from '../relay/mailboxes.ts';
import { loginOverrides, Relays } from '../relay/relays.ts';
import { inTime } from '../sdk.ts';
import { pack, publicKeyOf, userKey } from '../sealed.ts';
import { isController, queueOf } from '../zones.ts';
import { type Reached, withAddress, withServer } from './reach.ts';
import { requestForWorkers } from './submit.ts';

/** How to reach the hosts of a run on Temporal. */
interface FleetRollback {
  readonly temporal: NonNullable<RunStart['temporal']>;
  /** Whether the operator has asked for Temporal. */
  readonly isExplicit: boolean;
  /** The queue of the worker that was the run's `localhost`. */
  readonly controllerQueue: string | undefined;
}

const DIRECT = 'if this machine can reach the hosts, add --no-temporal instead';

/** Undefined for the implicit `localhost`, if the journal does not name its worker's queue. */
type QueueFor = (host: InventoryHost) => string | undefined;

/**
 * The same rollback, in which only the workers of a zone contact its hosts. Without zones, it connects directly if it cannot
 * use Temporal.
 * @throws PlayError `input`
 */
export async function throughWorkers(job: Job, fleet: FleetRollback): Promise<Job> {
  const { temporal, controllerQueue, isExplicit } = fleet;
  checkTemporalOptions(temporal, 'the option temporal', TEMPORAL_SHAPES.TemporalOptions);
  const { queue = DEFAULT_QUEUE } = temporal;
  const queueFor: QueueFor = (host) => (isController(host) ? controllerQueue : queueOf(host, queue));
  // The SSH keys are on the workers.
  const options = { ...job.options, designOnly: true };
  const { privateKey: _key, ...request } = job.request;
  const prepared = await prepareRun(job.playbook, options);
  const queues = [...new Set([...prepared.contacted].flatMap((host) => queueFor(host) ?? []))];
  try {
    const ticket = ticketOf(job, prepared, queue);
    await withServer(temporal, (reached) => Promise.all(queues.map((each) => requireWorker(reached, each))));
    return {
      ...job,
      request,
      options,
      execute: (...run) =>
        withServer(temporal, (reached) => relayed(reached, { ticket, prepared, queueFor }, ...run)),
    };
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed');
    if (isExplicit || error.kind !== 'input') throw thrown;
    if (queues.some((each) => each !== queue))
      throw new PlayError({ ...error.toTrouble(), next: `${error.next}; ${DIRECT}` });
    warnOnce(`the run used Temporal, but undo connects from this machine: ${error.what}`);
    return job;
  }
}

function ticketOf({ playbook, request }: Job, prepared: PreparedRun, queue: string): string {
  const { limit: _limit, ...stored } = storedRequest(request, hider(playbook, prepared.extra));
  return pack({
    request: requestForWorkers(stored),
    // The project may have changed since the run, and the records on the hosts do not depend on it.
    fingerprint: { program: programPrint(), files: {} },
    key: publicKeyOf(userKey()),
    queue,
    id: randomBytes(8).toString('hex'),
    rollback: { needsPlaybook: prepared.playbook.connections !== undefined },
  } satisfies Ticket);
}

/** @throws PlayError `input` if no worker has polled the queue recently */
async function requireWorker({ client, server }: Reached, name: string): Promise<void> {
  const describe = () =>
    client.workflowService.describeTaskQueue({ namespace: server.namespace, taskQueue: { name } });
  for await (const _ of attempts({ pause: 1, within: WORKER_WAIT })) {
    // An account may lack the permission for this call. The relay then times out instead.
    const found = await inTime(client, describe).catch(() => undefined);
    if (found?.pollers.length !== 0) return;
  }
  throw withAddress(new PlayError(noWorker(name)), server.address);
}

interface Routing {
  readonly ticket: string;
  readonly prepared: PreparedRun;
  readonly queueFor: QueueFor;
}

async function relayed(
  { client, server }: Reached,
  { ticket, prepared, queueFor }: Routing,
  ...[playbook, options]: Parameters<typeof execute>
): ReturnType<typeof execute> {
  const stopped = new AbortController();
  const mail = new Mailboxes(client, 'undo');
  const relays = new Relays({
    mail,
    ticket,
    checked: [],
    stop(reason) {
      // A worker that shuts down keeps its relay until the rollback ends.
      if (reason !== 'handover') stopped.abort(withAddress(reason, server.address));
    },
    warn: warnOnce,
  });
  const connect: Connect = (host, signal) => {
    const queue = queueFor(host);
    if (queue === undefined) return prepared.connections.route(host).open(signal);
    const listed = prepared.options.inventory.hosts.get(host.name) ?? host;
    return relays.connect(queue, host.name, loginOverrides(host, listed), signal);
  };
  const signal = AbortSignal.any([stopped.signal, options.signal ?? stopped.signal]);
  try {
    return await execute(playbook, { ...options, connect, signal });
  } finally {
    relays.close();
    await mail.end();
  }
}
