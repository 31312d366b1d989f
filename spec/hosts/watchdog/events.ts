// Ordinary events in a cluster. Each returns what clients and operators see.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../support/polling.ts';
import { links, TARGET, untilHealthy } from '../states/situations.ts';
import { play } from '../support/init-cluster.ts';
import { on } from '../support/lab.ts';
import { IN_LAB } from '../support/project.ts';

const CLIENT = `const all = [];
process.on('uncaughtException', () => {});
async function open(host) {
  const connection = await require('amqplib').connect('amqp://admin:lab-admin-password@192.0.2.1' + host + '?heartbeat=300');
  const channel = await connection.on('error', () => {}).createConfirmChannel();
  all.push(channel.on('error', () => {}));
  return channel;
}
async function openMany(host, count) {
  while (count-- > 0) await open(host).catch(() => {});
  return all.length;
}
require('readline').createInterface(process.stdin).on('line', (line) =>
  eval('(async () => ' + JSON.parse(line) + ')()').catch(String).then((value) => console.log(JSON.stringify(value ?? null))));`;

/** Runs a client that connects directly to the brokers. `ask` evaluates the body of an arrow function in it. */
async function withClient<T>(work: (ask: (code: string) => Promise<unknown>) => Promise<T>): Promise<T> {
  const [program = '', ...args] = [...IN_LAB, process.execPath, '--input-type=commonjs', '-e', CLIENT];
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'], timeout: 600_000 });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  try {
    return await work(async (code) => {
      child.stdin.write(`${JSON.stringify(code)}\n`);
      return JSON.parse(String((await lines.next()).value));
    });
  } finally {
    child.kill();
  }
}

const ctl = (command: string) => on(TARGET, `rabbitmqctl -q ${command}`);
export const evaluate = (code: string) => ctl(`eval '${code}.'`);
export const openPorts = () =>
  on(TARGET, "ss -Hltn | grep -oE ':(5672|15672|15692) ' | tr -d : | sort -nu | xargs");

/** How many messages arrive for 20 dead letters whose classic target stalls. */
export const slowQueue = () =>
  withClient(async (ask) => {
    await ask(`{ const channel = await open(3);
await channel.assertQueue('slow', { arguments: { 'x-queue-type': 'classic' } });
await channel.assertQueue('source', { messageTtl: 100, deadLetterExchange: '', deadLetterRoutingKey: 'slow', arguments: { 'x-queue-type': 'quorum' } }) }`);
    const queue =
      'amqqueue:get_pid(element(2, rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"slow">>))))';
    await evaluate(`sys:suspend(${queue})`);
    await ask("{ for (let i = 0; i < 20; i++) all[0].sendToQueue('source', Buffer.from('x')) }");
    await sleep(10_000);
    await evaluate(`sys:resume(${queue})`);
    await sleep(3000);
    return ask("(await all[0].deleteQueue('source'), await all[0].deleteQueue('slow')).messageCount");
  });

/** Whether a client with a long heartbeat stays connected through 20 s without a network. */
export const survivesOutage = () =>
  withClient(async (ask) => {
    assert.equal(await ask('openMany(3, 1)'), 1);
    await on(TARGET, 'sleep 3; ip route add blackhole 192.0.2.1; sleep 20; ip route del blackhole 192.0.2.1');
    return (await ask("all[0].checkExchange('amq.direct').then(() => true)")) === true;
  });

/** The open ports some seconds after each command. */
export async function operatorCommands(): Promise<readonly string[]> {
  const seen = [];
  for (const command of [
    'ctl suspend_listeners',
    'ctl resume_listeners',
    '-upgrade drain',
    '-upgrade revive',
    'ctl stop_app',
    'ctl start_app',
  ]) {
    await on(TARGET, `rabbitmq${command} -q; sleep 3`);
    seen.push(await openPorts());
  }
  await untilHealthy(play);
  return seen;
}

async function portsInPartition(): Promise<string> {
  await links('cut');
  await sleep(25_000);
  const ports = await openPorts();
  await links('restore');
  return ports;
}

/** The open ports in a partition, and how many clients the limits admit after it. One connection hangs meanwhile. */
export async function partitionWithLimits() {
  await ctl(`set_vhost_limits '{"max-connections": 25}'`);
  await ctl(`set_user_limits admin '{"max-channels": 25}'`);
  const ports = await withClient(async (ask) => {
    assert.equal(await ask('openMany(3, 20)'), 20);
    const reader = 'element(6, hd(rabbit_connection_tracking:list_of_user(<<"admin">>)))';
    await evaluate(`spawn(fun() -> erlang:suspend_process(${reader}), timer:sleep(25000) end)`);
    return portsInPartition();
  });
  await untilHealthy(play);
  await sleep(5000);
  const admitted = await withClient((ask) => ask('openMany(1, 26)'));
  await ctl('clear_vhost_limits');
  await ctl('clear_user_limits admin all');
  return { ports, admitted };
}

/** The open ports after a partition that began while the operator had suspended the listeners. */
export async function partitionWhileSuspended(): Promise<string> {
  await ctl('suspend_listeners');
  await portsInPartition();
  await until(
    () => evaluate('{length(nodes()), rabbit:is_running()}'),
    (answer) => answer === '{2,true}',
    180,
  );
  await sleep(5000);
  const ports = await openPorts();
  await ctl('resume_listeners');
  await untilHealthy(play);
  return ports;
}
