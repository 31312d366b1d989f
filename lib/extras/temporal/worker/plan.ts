import { randomBytes } from 'node:crypto';
import { withEarlierRuns } from '../../../features/resume/earlier-runs.ts';
import { prepareRun } from '../../../features/run.ts';
import type { Inventory } from '../../../inventory/inventory.ts';
import type { RunEvent } from '../../../model/results/events.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import { redacting } from '../../../run/emit.ts';
import { runEvent } from '../../../run/open-running.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { Cause } from '../../../util/cause.ts';
import { inputError } from '../../../util/errors.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { someOf } from '../../../util/text/some-of.ts';
import { strictError } from '../../../validation/rules/strict.ts';
import { codeOf } from '../fingerprint.ts';
import { BY_NAME, type Planned, type Submission, type Ticket } from '../protocol.ts';
import { pack, seal, unpack } from '../sealed.ts';
import { firstDifference, packValues } from '../values.ts';
import { traitsOf } from './code/traits.ts';
import { packHostList } from './host-list.ts';
import { Snapshot } from './kept/snapshot.ts';
import { outlineOf, parallelismWarnings } from './outline.ts';
import type { OwnRun } from './project.ts';

/** The most characters of an outline. Each history has a copy, and Temporal limits a history to 50 MB. */
const MOST_PLAN = 16_000_000;
/** The most characters of a ticket that each part carries. */
const MOST_TICKET = 4000;
/** With more hosts, the first event leaves their names to the outline. */
const MOST_NAMED = 1000;

/** Loads a run, and tells the workflow how to divide it. @throws OtherCode, or PlayError `input` */
export async function plan(
  run: OwnRun,
  {
    request,
    fingerprint: given,
    values: ofClient,
    environment,
    finished,
    failedInPlays: failed = [],
    isChecked = false,
    defaultQueue,
    slice,
    hostNames,
  }: Submission,
  workflowQueue: string,
  key: string,
): Promise<Planned> {
  refuseRecords(request);
  const { variables } = run.inputs;
  const job = await run.open(request, given);
  if (hostNames) requireHosts(unpack(hostNames), job.options.inventory, run.worker);
  // The keys of other zones may be missing here.
  const prepared = await run.inputs.observe('prepare', () =>
    prepareRun(job.playbook, withEarlierRuns({ ...job.options, designOnly: true }, { failed }), isChecked),
  );
  const values = await run.defineValues(prepared);
  const difference = ofClient && firstDifference(ofClient, values);
  if (difference) {
    const reads =
      variables.size > 0 ? ` (the playbook reads ${someOf([...variables], 5)} from the environment)` : '';
    const text = `${difference} differs between your machine and the worker ${run.worker}${reads}`;
    throw strictError(text, 'temporal-values');
  }
  const inputs = run.recordInputs(prepared, environment);
  await run.withInputs(inputs, async () => {});
  const queue = defaultQueue ?? workflowQueue;
  const code = traitsOf(codeOf(job.request));
  const outline = await outlineOf(prepared, queue, code, workflowQueue);
  const fingerprint = await run.keep(job.request, prepared, isChecked ? given : undefined);
  // The other workers must not use an inventory of their own settings.
  const { inventory = [], forks } = job.request;
  const settled = { ...request, inventory, ...(forks && { forks }) };
  const id = randomBytes(8).toString('hex');
  const found = {
    hostList: packHostList(job.options.inventory, prepared),
    queues: outline.queues,
    code,
    values: packValues(values),
    inputs,
  };
  const ticket = pack({ request: settled, fingerprint, key, queue, finished, id, ...found } satisfies Ticket);
  run.store(new Snapshot(ticket));
  const events: RunEvent[] = [];
  const emit = redacting((event) => events.push(event), runRedactor());
  for (const event of [
    runEvent(outline.hosts.length > MOST_NAMED ? { ...prepared, plays: [] } : prepared),
    ...prepared.warnings.events,
    ...(isChecked ? routeWarnings(prepared) : []),
    ...parallelismWarnings(outline, slice).map(
      (text) => ({ type: 'warning', code: 'temporal-parallelism', text }) as const,
    ),
  ])
    emit(event);
  const result = {
    outline: { ...outline, ticket, ticketName: ticket.length > MOST_TICKET ? BY_NAME + id : undefined },
    chunk: { part: 0, attempt: 0, sequence: 0, ...seal(events, key) },
  };
  if (Buffer.byteLength(JSON.stringify(result)) <= MOST_PLAN) return result;
  throw inputError(`the list of the run's ${outline.hosts.length} hosts is too large for one workflow`, {
    next: 'make several runs, with --limit',
  });
}

/** No worker sees all events. A client keeps these fields for itself. */
function refuseRecords(request: RunRequest): void {
  const field = (['journal', 'report', 'junit'] as const).find((name) => request[name]);
  if (field)
    throw inputError(`the request of the workflow can't have ${field}: no worker sees the whole run`, {
      next: 'ts-play attach ID writes the journal, --report and --junit',
      cause: new Cause('worker'),
    });
}

/** The first worker fixes the hosts and groups of the run. */
function requireHosts(ofClient: readonly string[], { hosts }: Inventory, worker: string): void {
  const missing = ofClient.filter((name) => !hosts.has(name));
  if (missing.length > 0)
    throw inputError(
      `the inventory of worker ${worker} lacks hosts of your inventory: ${someOf(missing, 5)}`,
      {
        next: 'give the inventory source the same settings and credentials on the worker, and run again',
      },
    );
}

function routeWarnings({ contacted, connections }: PreparedRun): readonly RunEvent[] {
  return [...contacted].flatMap((host) =>
    (connections.route(host).warnings ?? []).map(
      (text) => ({ type: 'warning', code: 'connection-setting', host: host.name, text }) as const,
    ),
  );
}
