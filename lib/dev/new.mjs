// `npm run new KIND NAME` writes the files of a new task type, role or playbook, with a spec that passes.
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { taskExport, templates } from './templates.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const kinds = Object.keys(templates);
const [kind = '', given = '', ...more] = process.argv.slice(2);
const [, subject = 'system/', name] = kind === 'task' ? /^([a-z]+\/)?(.*)$/s.exec(given) : ['', '', given];

if (!kinds.includes(kind) || !/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name) || more.length > 0) {
  console.error(
    `usage: npm run new ${kinds.join('|')} NAME\nNAME is in kebab-case: time-zone\na task type may begin with its folder in lib/tasks: files/acl`,
  );
  process.exit(1);
}
const files = templates[kind](subject + name);
const taken = Object.keys(files).filter((path) => existsSync(join(root, path)));
if (taken.length > 0) {
  console.error(`nothing was written because these files exist: ${taken.join(', ')}`);
  process.exit(1);
}
for (const [path, text] of Object.entries(files)) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}
if (kind === 'task') appendFileSync(join(root, 'lib/tasks/index.ts'), taskExport(subject + name));
node(
  'node_modules/@biomejs/biome/bin/biome',
  'check',
  '--write',
  'lib/tasks/index.ts',
  ...Object.keys(files).filter((path) => path.endsWith('.ts')),
);
node('lib/dev/generate.mjs', ...(kind === 'role' ? [] : ['--sources']));
const [spec] = Object.keys(files).filter((path) => path.endsWith('.spec.ts'));
console.log(`written: ${Object.keys(files).join(', ')}\nrun its spec: npm run spec -- ${spec}`);

function node(...args) {
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}
