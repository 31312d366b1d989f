// @ts-check
// Runs on the network of a lab: `over-ssh.mjs PLAYBOOK INVENTORY FORKS ROUNDS` prints the times of local runs and of runs through
// two workers.
import { readFileSync } from 'node:fs';
import { alternate } from '../measure.mjs';
import { timed, withFleet } from './fleet.mjs';

const [playbook = '', inventory = '', forks = '', rounds] = process.argv.slice(2);
const took = await withFleet(async (fleet) => {
  fleet.write({ 'many.ts': readFileSync(playbook, 'utf8'), 'many.json': readFileSync(inventory, 'utf8') });
  await Promise.all(['a', 'b'].map((name) => fleet.worker(name)));
  const args = ['many.ts', '-i', 'many.json', '-f', forks];
  await fleet.start([...args, '--limit', 'host0']).ended;
  const local = () => timed(() => fleet.start(args));
  return alternate({ local, workers: () => timed(() => fleet.submit(args)) }, Number(rounds));
});
console.log(JSON.stringify(took));
