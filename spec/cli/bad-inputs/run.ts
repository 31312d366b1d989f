// Runs many command lines in one process: a process for each would take most of the time of the spec.
// Usage: node run.js JOBS.json RESULTS.json
import { existsSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { main } from '../../../lib/cli/main.ts';
import { shipped } from '../../../roles/program/main.ts';

/** A command line and the folder that it runs in. */
export interface Job {
  readonly folder: string;
  readonly args: readonly string[];
}

/** What it printed on both streams, and its exit code. */
export interface Result {
  readonly code: number;
  readonly text: string;
}

const [jobs = '', results = ''] = process.argv.slice(2);
const found: Result[] = [];
let text = '';
// Each call of `main` adds listeners.
process.setMaxListeners(0);
for (const stream of [process.stdout, process.stderr]) {
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
    text += String(chunk);
    const done = rest.at(-1);
    if (typeof done === 'function') done();
    return true;
  };
}
process.on('exit', () => {
  if (!existsSync(results)) writeSync(2, `ended early after ${found.length} command lines: ${text}\n`);
});
for (const { folder, args } of JSON.parse(readFileSync(jobs, 'utf8')) as readonly Job[]) {
  process.chdir(folder);
  text = '';
  const code = await main(args, shipped);
  found.push({ code, text });
}
writeFileSync(results, JSON.stringify(found));
process.exit(0);
