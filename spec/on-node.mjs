// @ts-check
// Runs parts of the tests with another major version of Node.js: `node spec/on-node.mjs 27 site`.
import { spawnSync } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeLine } from './runner/node-line.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const [line = '', ...parts] = process.argv.slice(2);
if (!/^\d+$/.test(line) || parts.length === 0) {
  console.error('name a major version of Node.js and parts of the tests: node spec/on-node.mjs 27 site');
  process.exit(1);
}

const node = nodeLine(root, line);
// Some specs start `node` or `npm` by name.
const env = { ...process.env, PATH: `${dirname(node)}${delimiter}${process.env['PATH']}` };
for (const args of [['--version'], [join(root, 'spec/run.mjs'), ...parts]]) {
  const { status, error } = spawnSync(node, args, { env, stdio: 'inherit' });
  if (error) console.error(error.message);
  if (status !== 0) process.exit(status ?? 1);
}
