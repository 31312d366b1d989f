import assert from 'node:assert/strict';
import { join } from 'node:path';
import { sh } from '../../../../lib/index.ts';
import { packageRoot } from '../../../../lib/util/package.ts';
import { setNode } from '../../../../roles/domain/rabbitmq/node/commands.ts';
import { command, LAB, on, tsPlay } from '../../support/lab.ts';
import { erlangData } from './erlang-data.ts';
import { LARGE, type Ledger, type Scale, SMALL, type WorkloadSpec } from './model.ts';

/** `TS_PLAY_MIGRATION_RUNS=10` asks for ten large runs. Without it, there is one small run. */
export const RUNS = Number(process.env.TS_PLAY_MIGRATION_RUNS ?? 1);
export const SCALE: Scale = process.env.TS_PLAY_MIGRATION_RUNS ? LARGE : SMALL;

/** Evaluates Erlang in the broker of a host, faster than rabbitmqctl. @returns the printed value */
export async function inBroker(host: string, erlang: string): Promise<string> {
  // The random node names of `-r` can collide with a concurrent call of the playbook.
  const call = sh`${setNode}
printf '%s\n' ${erlang} | HOME=$broker_home erl_call $name "$node" -h "spec$$" -timeout 600 -e`;
  const answer = await on(host, String(call));
  const [, value] = /^\{ok, (.*)\}$/s.exec(answer) ?? [];
  assert.ok(value !== undefined, answer);
  return value;
}

/** How many queues of a type the cluster of a host has. */
export function queuesOfType(host: string, type: 'classic' | 'quorum'): Promise<string> {
  const isOfType = `amqqueue:get_type(Q) =:= rabbit_${type}_queue`;
  const isOwn = 'string:prefix(element(4, amqqueue:get_name(Q)), "ts-play.") =:= nomatch';
  return inBroker(host, `length([Q || Q <- rabbit_amqqueue:list(), ${isOfType}, ${isOwn}]).`);
}

/**
 * Creates the virtual hosts, for the user admin. Before 4.0 all their queues have mirrors, and one policy also has a dead-letter
 * exchange and a limit. `/` keeps the policy of site.ts. A new one has classic queues, even where the watchdog has chosen quorum queues.
 * @param anew deletes them first
 */
export async function createVhosts(host: string, { vhosts }: Scale, anew = false): Promise<void> {
  await inBroker(
    host,
    `Mirrors = [Key || rabbit_misc:version() < "4", Key <- [{<<"ha-mode">>, <<"all">>}, {<<"ha-sync-mode">>, <<"automatic">>}]],
[begin
  ${anew} andalso rabbit_vhost:exists(V) andalso rabbit_vhost:delete(V, <<"spec">>),
  rabbit_vhost:exists(V) orelse begin
    rabbit_vhost:add(V, <<"spec">>),
    (catch vhost:get_default_queue_type(rabbit_vhost:lookup(V))) =:= <<"quorum">>
      andalso rabbit_vhost:update_metadata(V, #{default_queue_type => <<"classic">>}, <<"spec">>)
  end,
  ok = rabbit_auth_backend_internal:set_permissions(<<"admin">>, V, <<".*">>, <<".*">>, <<".*">>, <<"spec">>),
  Mirrors =/= [] andalso rabbit_policy:list(V) =:= [] andalso rabbit_policy:set(V, <<"mirrors">>, <<".*">>, Mirrors, -1, <<"queues">>, <<"spec">>),
  ok = rabbit_policy:set(V, <<"work">>, <<"^work[.]">>, [{<<"dead-letter-exchange">>, <<"dead">>}, {<<"max-length">>, 1000000} | Mirrors], 5, <<"queues">>, <<"spec">>)
end || V <- ${erlangData(vhosts)}], ok.`,
  );
}

async function getPika(): Promise<void> {
  const script = `/usr/bin/python3 -c 'import pika' && exit
get() { apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends python3-pika; }
get || { apt-get update && get; }`;
  const { code, stderr } = await command(['sh', '-c', script]);
  assert.equal(code, 0, `this spec needs Debian's python3-pika: ${stderr}`);
}

const SUPPORT = join(packageRoot, 'spec/hosts/migration/support');
const LOGIN = { username: 'admin', password: 'lab-admin-password' };

/**
 * Runs a program in the lab's network for as long as `work` takes. It gets `spec` on stdin, prints its process id when it is ready, and
 * ends at `signal`. @returns its stdout
 */
async function beside(
  argv: readonly string[],
  spec: object,
  signal: NodeJS.Signals,
  work: () => Promise<void>,
): Promise<string> {
  await getPika();
  let onLine: (line: string) => void = () => {};
  const ready = new Promise<string>((resolve) => {
    onLine = resolve;
  });
  const ended = tsPlay(['lab', 'enter', '--name', LAB, '--', ...argv], {
    stdin: JSON.stringify(spec),
    limit: 3_600_000,
    onLine,
  });
  const pid = await Promise.race([ready, ended]);
  if (typeof pid !== 'string') throw new Error(`the clients did not start: ${pid.stderr}`);
  try {
    await work();
  } catch (error) {
    process.kill(Number(pid), 'SIGKILL');
    throw error;
  }
  process.kill(Number(pid), signal);
  const { code, stdout, stderr } = await ended;
  assert.equal(code, 0, stderr);
  return stdout;
}

type Address = Pick<WorkloadSpec, 'hostname' | 'port'>;

/**
 * Fills the virtual hosts of {@link createVhosts}, and lets clients work in them for as long as `work` takes. Then it waits until each
 * client works again, and consumes everything.
 */
export async function underWorkload(workload: Scale & Address, work: () => Promise<void>): Promise<Ledger> {
  const spec: WorkloadSpec = { ...workload, ...LOGIN, pika: join(SUPPORT, 'pika_client.py') };
  const script = new URL('./clients.ts', import.meta.url).pathname;
  const stdout = await beside([process.execPath, script], spec, 'SIGUSR2', work);
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
}

/** Keeps old_client.py connected for as long as `work` takes. Its queue `large` has messages of these `sizes`. */
export async function withOldClient(
  client: Address & { readonly frameMax: number; readonly sizes?: readonly number[] },
  work: () => Promise<void>,
): Promise<void> {
  const spec = { sizes: [], ...client, ...LOGIN };
  await beside(['/usr/bin/python3', join(SUPPORT, 'old_client.py')], spec, 'SIGTERM', work);
}

/** No confirmed message is lost or altered, and no broker refused a declaration. */
export function assertNothingLost(ledger: Ledger, { backlog }: Scale): void {
  const { confirmed, confirmedToPika, lostExamples, altered, refusals } = ledger;
  assert.deepEqual(
    { lostExamples, altered, refusals },
    { lostExamples: [], altered: 0, refusals: [] },
    summary(ledger),
  );
  assert.ok(confirmed > backlog && confirmedToPika > 0, summary(ledger));
}

/** The figures for the manual, with the longest pause of a virtual host. */
export function figure(label: string, { confirmed, lost, duplicates, traffic }: Ledger): string {
  const seconds = Math.max(...traffic.map(({ pause }) => pause.to - pause.from)) / 1000;
  const messages = `${confirmed.toLocaleString('en-US')} messages confirmed, ${lost} lost, ${duplicates} delivered twice`;
  return `${label}: a pause of ${seconds.toFixed(1)} s; ${messages}.`;
}

/** The figures in one line. */
export function summary({ confirmed, lost, duplicates, reordered, traffic }: Ledger): string {
  const pauses = traffic.map(
    ({ vhost, pause, reconnects }) =>
      `${vhost} ${((pause.to - pause.from) / 1000).toFixed(1)} s (${reconnects} reconnects)`,
  );
  return `${confirmed} confirmed, ${lost} lost, ${duplicates} duplicates, ${reordered.length} queues reordered; pauses: ${pauses.join(', ')}`;
}
