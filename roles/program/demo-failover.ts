// The failover of `ts-play demo`, with the clients and the fault timer of prove.ts.

import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DemoLab } from '../../lib/cli/shipped.ts';
import { sh } from '../../lib/index.ts';
import { attempts } from '../../lib/util/attempts.ts';
import { failedError } from '../domain/errors.ts';
import { haproxySettings } from '../domain/settings/haproxy.ts';
import type { Figures, QueueFigures } from '../proof/client/figures.ts';
import type { ClientEvent, ClientSpec } from '../proof/client/spec.ts';
import { inject, undoFaults } from '../proof/fault.ts';
import { length, seconds } from '../proof/ledger/record.ts';
import { CLIENT, entering } from '../proof/site.ts';

/** Messages per second. */
const RATE = 50;
/** The number of confirms to wait for, before and after the fault. */
const CONFIRMS = 100;
/** The timeout of each wait, in seconds. If the demo is killed, the fault and the client end after a few of these. */
const TIMEOUT = 40;

/** Stops Keepalived on the holder of the virtual IP while a client publishes, and prints what the client has measured. */
export async function showFailover(lab: DemoLab): Promise<void> {
  const spec = clientSpec(lab);
  const work = join(lab.directory, 'client');
  try {
    await client(['start', work, ...entering(lab.name)], JSON.stringify(spec));
    lab.say(`A client publishes ${RATE} messages per second to ${spec.hostname}:${spec.port}.`);
    await awaitConfirms(lab, work);
    await whileMoved(lab, spec.hostname, () => awaitConfirms(lab, work));
  } catch (thrown) {
    // A client that stops deletes its queue.
    await client(['stop', work]).catch(() => client(['kill', work]));
    throw thrown;
  }
  await client(['stop', work]);
  const { queues } = JSON.parse(await readFile(join(work, 'figures.json'), 'utf8')) as Figures;
  for (const queue of queues) lab.say(verdictOf(queue));
}

/** @throws PlayError `failed` if a message was lost */
export function verdictOf({
  outages,
  lost,
  confirmed,
}: Pick<QueueFigures, 'outages' | 'lost' | 'confirmed'>): string {
  const pause = seconds(Math.max(...outages.map(length)));
  const text = `Longest pause: ${pause}. Lost messages: ${lost} of ${confirmed} confirmed.`;
  if (lost > 0) throw failedError('the failover lost messages', { why: text });
  return text;
}

/** Calls `work` while the virtual IP's first holder has no Keepalived, and another proxy has the address. */
async function whileMoved(lab: DemoLab, vip: string, work: () => Promise<void>): Promise<void> {
  const on = await awaitHolder(lab, vip);
  const undo = sh`systemctl start keepalived`;
  const fault = { on, what: 'its Keepalived is stopped', start: sh`systemctl stop keepalived`, undo };
  lab.say(`Stopping Keepalived on ${on}, which has the virtual IP.`);
  try {
    await lab.exec(on, inject(fault, 2 * TIMEOUT));
    lab.say(`${await awaitHolder(lab, vip, on)} has taken over the virtual IP.`);
    await work();
  } finally {
    await lab.exec(on, undoFaults);
    lab.say(`Keepalived runs on ${on} again.`);
  }
}

async function awaitHolder(lab: DemoLab, vip: string, except?: string): Promise<string> {
  const others = hostsIn(lab, 'proxies').filter(({ name }) => name !== except);
  for await (const _ of polls(lab))
    for (const { name } of others) if (await lab.exec(name, sh`ip -o address show to ${vip}`)) return name;
  throw failedError(`no proxy took over ${vip} within ${TIMEOUT} s`);
}

async function awaitConfirms(lab: DemoLab, work: string): Promise<void> {
  const since = Date.now();
  for await (const _ of polls(lab)) {
    const lines = (await readFile(join(work, 'journal.jsonl'), 'utf8')).split('\n').slice(0, -1);
    const events = lines.map((line) => JSON.parse(line) as ClientEvent);
    if (events.filter(([what, at]) => what === 'confirm' && at > since).length >= CONFIRMS) return;
  }
  throw failedError(`the client did not get ${CONFIRMS} confirms within ${TIMEOUT} s`, {
    next: `see its logs in ${work}`,
  });
}

function clientSpec(lab: DemoLab): ClientSpec {
  const vars = { ...hostsIn(lab, 'brokers')[0]?.vars, ...hostsIn(lab, 'proxies')[0]?.vars };
  const queue = { kind: 'quorum', type: 'quorum', vhost: '/', name: 'ts-play.demo' } as const;
  return {
    hostname: String([vars['keepalived_vips']].flat()[0]).replace(/\/\d+$/, ''),
    port: Number(vars['haproxy_front_port'] ?? haproxySettings.vars.properties.haproxy_front_port.default),
    username: String(vars['rabbit_admin_user']),
    password: String(vars['rabbit_admin_password']),
    run: 'demo',
    // The client reads all messages back at the end.
    queues: [{ ...queue, persistent: true, control: false, consumed: false }],
    publishers: 1,
    rate: RATE,
    atMost: 4 * TIMEOUT,
  };
}

async function client(args: readonly string[], input = ''): Promise<void> {
  const running = promisify(execFile)(process.execPath, [CLIENT, ...args]);
  running.child.stdin?.on('error', () => {}).end(input);
  await running;
}

function hostsIn({ inventory }: DemoLab, group: string) {
  return [...inventory.hosts.values()].filter(({ groups }) => groups.includes(group));
}

function polls({ signal }: DemoLab) {
  return attempts({ within: TIMEOUT, pause: 0.2, pausesFirst: true, signals: [signal] });
}
