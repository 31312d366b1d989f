// The process of all clients, in the lab's network. It prints its id when they work, and its ledger after SIGUSR2.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer } from '../../../../roles/proof/client/consumer.ts';
import { longestGap } from '../../../../roles/proof/client/figures.ts';
import { Publisher } from '../../../../roles/proof/client/publisher.ts';
import { type ClientEvent, messageText } from '../../../../roles/proof/client/spec.ts';
import { Book, drain, fill } from './backlog.ts';
import type { Ledger, WorkloadSpec } from './model.ts';

const spec: WorkloadSpec = JSON.parse(readFileSync(0, 'utf8'));
const refusals = new Set<string>();
/** They end by themselves if the spec has died. */
const AT_MOST = 3600;
setTimeout(() => process.exit(2), AT_MOST * 1000).unref();

/** Starts the proof's publisher and consumer, which declare their queue as classic, and pika. */
function start(vhost: string, book: Book) {
  const seen = { confirms: [] as number[], opened: 0, pika: 0 };
  const record = (event: ClientEvent) => {
    if (event[0] === 'open') seen.opened += 1;
    if (event[0] === 'deliver') book.deliver(event[3]);
    if (event[0] !== 'confirm') return;
    book.confirmed.add(messageText('run', 'proof', event[3]));
    seen.confirms.push(event[1]);
  };
  const queue = {
    kind: 'proof',
    vhost,
    name: 'proof',
    type: 'classic',
    persistent: true,
    control: false,
    consumed: true,
  } as const;
  const own = {
    ...spec,
    run: 'run',
    queues: [queue],
    publishers: 1,
    rate: 20,
    heartbeat: 2,
    atMost: AT_MOST,
  };
  const clients = [new Publisher(own, queue, 'proof', record), new Consumer(own, queue, 'worker', record)];
  const pika = spawn('/usr/bin/python3', [spec.pika], { stdio: ['pipe', 'pipe', 'inherit'] });
  pika.stdin.write(`${JSON.stringify({ ...spec, vhost })}\n`);
  createInterface(pika.stdout).on('line', (line) => {
    const [what, text]: [string, string] = JSON.parse(line);
    if (what === 'deliver') book.deliver(text);
    else if (what === 'refused') refusals.add(text);
    else {
      book.confirmed.add(text);
      seen.pika += 1;
    }
  });
  const ended = Promise.all([once(pika, 'close'), ...clients.map((each) => each.run())]);
  const stop = () => {
    pika.stdin.end();
    for (const each of clients) each.stop();
    return ended;
  };
  return { vhost, book, seen, stop };
}

const all = await Promise.all(
  spec.vhosts.map(async (vhost) => {
    const book = new Book();
    await fill(spec, vhost, book);
    return start(vhost, book);
  }),
);

/** Waits until each publisher has got further confirms. */
async function working(): Promise<void> {
  const before = all.map(({ seen }) => ({ seen, proof: seen.confirms.length, pika: seen.pika }));
  const idle = () =>
    before.some(({ seen, proof, pika }) => seen.confirms.length < proof + 5 || seen.pika < pika + 5);
  for (let round = 0; idle(); round += 1) {
    if (round > 1200) throw new Error(`a client gets no confirms: ${[...refusals]}`);
    await sleep(100);
  }
}

await working();
const from = Date.now();
const finished = once(process, 'SIGUSR2');
console.log(process.pid);
await finished;
await working();
const to = Date.now();
await Promise.all(all.map(({ stop }) => stop()));
await Promise.all(all.map(({ vhost, book }) => drain(spec, vhost, book)));

const sum = (of: (each: (typeof all)[number]) => number) => all.reduce((total, each) => total + of(each), 0);
const lost = all.flatMap(({ vhost, book }) =>
  [...book.confirmed].filter((text) => !book.deliveries.has(text)).map((text) => `${text} on ${vhost}`),
);
const ledger: Ledger = {
  confirmed: sum(({ book }) => book.confirmed.size),
  lost: lost.length,
  lostExamples: lost.slice(0, 20),
  duplicates: sum(({ book }) => [...book.deliveries.values()].reduce((more, times) => more + times - 1, 0)),
  reordered: all.flatMap(({ vhost, book }) => [...book.reordered].map((queue) => `${queue} on ${vhost}`)),
  altered: sum(({ book }) => book.altered),
  exchanges: [...new Set(all.flatMap(({ book }) => [...book.exchanges]))].sort(),
  refusals: [...refusals],
  confirmedToPika: sum(({ seen }) => seen.pika),
  traffic: all.map(({ vhost, seen: { confirms, opened } }) => ({
    vhost,
    pause: longestGap(confirms, { from, to }),
    confirms,
    reconnects: opened - 1,
  })),
};
console.log(JSON.stringify(ledger));
