// `npm run generate` writes the files and tables that are generated from others. With `--check` it only lists stale
// ones. With `--sources` it skips the tables that need compiled code.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { prepareClone } from '../launch/setup.mjs';
import { apiReference } from './api-reference.mjs';
import { benchmarkTable, publishedResults, speedSentence } from './benchmark-results.mjs';
import { supportTable, warningTables } from './compiled-tables.mjs';
import { factReference, flowReference, playReference } from './flow-reference.mjs';
import { withRecordedFigures, withRecordedRuns } from './recorded-runs.mjs';
import { allVariables, roleIndex } from './role-index.mjs';
import { argumentShapes, optionShapes, temporalShapes } from './shapes.mjs';
import { postgresReference, taskReference } from './task-reference.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const checkOnly = process.argv.includes('--check');
const stale = [];
const SUPPORT = 'docs/reference/support.md';

put('roles/program/shipped.ts', tidy('roles/program/shipped.ts', roleIndex(root)));
put('lib/tasks/support/argument-shapes.ts', argumentShapes(root));
put('lib/util/shapes/option-shapes.ts', optionShapes(root));
put('lib/extras/temporal/option-shapes.ts', temporalShapes(root));
putTable('docs/reference/tasks.md', 'tasks', taskReference(root));
putTable('docs/reference/postgres.md', 'tasks', postgresReference(root));
putTable('docs/reference/plays.md', 'flow', flowReference(root));
putTable('docs/reference/plays.md', 'play', playReference(root));
putTable('docs/reference/plays.md', 'facts', factReference(root));
putTable('docs/reference/api.md', 'api', apiReference(root));
putTable('docs/measurements.md', 'benchmark', benchmarkTable(publishedResults()));
putTable('README.md', 'speed', speedSentence(publishedResults()));
const read = (path) => readFileSync(join(root, path), 'utf8');
const lastPass = JSON.parse(read('spec/last-runs.json'));
put(SUPPORT, withRecordedRuns(read(SUPPORT), lastPass));
put('docs/measurements.md', withRecordedFigures(read('docs/measurements.md'), lastPass));
// Schemas and descriptions are read from compiled code.
if (!process.argv.includes('--sources') && (stale.length === 0 || !checkOnly)) {
  await prepareClone({ specs: true });
  putTable('docs/reference/tasks.md', 'support', await supportTable(root));
  putTable('docs/reference/warnings.md', 'warnings', await warningTables(root));
  putTable('docs/reference/variables.md', 'variables', await allVariables(root));
}

if (checkOnly && stale.length > 0) {
  console.error(`stale: ${stale.join(', ')}\nrun: npm run generate`);
  process.exit(1);
}
console.log(stale.length === 0 ? 'all generated files are up to date' : `written: ${stale.join(', ')}`);

/** Writes a file if its text differs; with `--check` it only lists the file. */
function put(path, text) {
  const file = join(root, path);
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return;
  stale.push(path);
  if (!checkOnly) writeFileSync(file, text);
}

/**
 * Replaces the table between `<!-- MARK -->` and `<!-- /FIRST WORD OF MARK -->`. Differences in padding are ignored.
 */
function putTable(path, mark, table) {
  const text = readFileSync(join(root, path), 'utf8');
  const begin = `<!-- ${mark} -->`;
  const from = text.indexOf(begin) + begin.length;
  const to = text.indexOf(`<!-- /${mark.split(' ')[0]} -->`, from);
  if (!text.includes(begin) || to < 0)
    throw new Error(
      `${path}: no place for a table; add the lines ${begin} and <!-- /${mark.split(' ')[0]} -->`,
    );
  const old = text.slice(from, to).trim();
  if (unpadded(old) === unpadded(table)) return;
  put(path, `${text.slice(0, from)}\n${table}\n${text.slice(to)}`);
}

function unpadded(table) {
  return table.replaceAll(/ {2,}/g, ' ').replaceAll(/-{3,}/g, '---');
}

/** The text as `biome check --write` formats it. */
function tidy(path, text) {
  const biome = join(root, 'node_modules/@biomejs/biome/bin/biome');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [biome, 'check', '--write', `--stdin-file-path=${path}`],
    {
      cwd: root,
      input: text,
      encoding: 'utf8',
    },
  );
  if (status !== 0) throw new Error(`biome can't format ${path}:\n${stderr}`);
  return stdout;
}
