// The process of the clients, in the lab's network. It reads a `Job`, and prints the observations by virtual host.
import { readFileSync } from 'node:fs';
import { connect } from 'amqplib';
import { build, play } from './actions.ts';
import { Client } from './client.ts';
import { generate } from './generator.ts';
import type { Job, Observation } from './model.ts';

const AT_ONCE = 6;
const { version, vhosts, ...address }: Job = JSON.parse(readFileSync(0, 'utf8'));
const waiting = [...vhosts];
const seen: Record<string, readonly Observation[]> = {};

async function work(): Promise<void> {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const { name, seed, steps } = next;
    const connection = await connect({ ...address, vhost: encodeURIComponent(name) }, { noDelay: true });
    const [client, estate] = [new Client(connection), generate(seed, version)];
    if (steps.includes('build')) await build(client, estate);
    if (steps.includes('play')) seen[name] = await play(client, estate);
    await connection.close();
  }
}

await Promise.all(Array.from({ length: AT_ONCE }, work));
console.log(JSON.stringify(seen));
