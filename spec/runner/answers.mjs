// @ts-check
// Checks the answers that brokers gave during the host specs against the types that their queries declare. The compiler does
// that: each answer becomes a constant of that type, in a copy of the query's file.
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { root, temporaryDirectory } from './files.mjs';
import { makeResult } from './results.mjs';

/** @typedef {{ id: string, shape?: string, value: unknown }} Answer */
/** @typedef {{ id: string, file: string, type: string }} Query */

const KEPT = join(root, '.ts-play/tests/answers.json');
const ANSWERS = 'answers of the broker queries';

const directory = temporaryDirectory();
/** @type {Set<string>} */
const specs = new Set();
const logOf = (/** @type {string} */ spec) => join(directory, `${spec}.ndjson`);
// Some specs run ts-play as another user.
chmodSync(directory, 0o711);
const subscriber = join(directory, 'answer-log.mjs');
copyFileSync(new URL('answer-log.mjs', import.meta.url), subscriber);

/** Starts the log of a spec, and returns the environment in which processes write to it. @param {string} spec its name */
export function answerLog(spec) {
  specs.add(spec);
  writeFileSync(logOf(spec), '');
  chmodSync(logOf(spec), 0o666);
  return {
    TS_PLAY_TEST_ANSWERS: logOf(spec),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${subscriber}`,
  };
}

/** One answer of each shape, by default from all specs. @returns {Answer[]} */
export function loggedAnswers(names = [...specs]) {
  const rows = names.flatMap((spec) => readFileSync(logOf(spec), 'utf8').match(/.+/g) ?? []);
  /** @type {Answer[]} */
  const all = rows.map((row) => JSON.parse(row));
  return [...new Map(all.map((answer) => [answer.shape, answer])).values()];
}

/** Whether an answer is more than null or an empty list. @param {Answer} answer */
export function hasData({ value }) {
  return value !== null && (typeof value !== 'object' || Object.keys(value).length > 0);
}

/** The calls of `brokerReader`, and of `answerIn` with a function's name. @returns {Promise<Query[]>} */
export async function declaredQueries() {
  const { parseSync, Visitor } = await import('oxc-parser');
  /** @type {Query[]} */
  const queries = [];
  const roles = join(root, 'roles');
  for (const name of existsSync(roles) ? readdirSync(roles, { recursive: true, encoding: 'utf8' }) : []) {
    const file = join('roles', name);
    const text = name.endsWith('.ts') ? readFileSync(join(root, file), 'utf8') : '';
    if (!/(brokerReader|answerIn)</.test(text)) continue;
    new Visitor({
      CallExpression({ callee, typeArguments, arguments: given }) {
        const type = typeArguments?.params.at(-1);
        const id = given.find((each) => each.type === 'Literal');
        if (callee.type === 'Identifier' && /^(brokerReader|answerIn)$/.test(callee.name) && type && id)
          queries.push({ id: String(id.value), file, type: text.slice(type.start, type.end) });
      },
    }).visit(parseSync(file, text).program);
  }
  return queries;
}

/** A key that the type lacks is a failure too. @param {readonly Answer[]} answers */
export async function checkAnswers(answers) {
  const started = process.uptime();
  const queries = await declaredQueries();
  const copies = temporaryDirectory();
  symlinkSync(join(root, 'node_modules'), join(copies, 'node_modules'));
  writeFileSync(join(copies, 'package.json'), readFileSync(join(root, 'package.json')));
  /** The query of each added line, by `FILE(LINE`. */
  const ids = new Map();
  for (const file of new Set(queries.map((query) => query.file))) {
    const [copy, lines] = [
      file.replace(/ts$/, 'answers.ts'),
      readFileSync(join(root, file), 'utf8').split('\n'),
    ];
    for (const { id, type } of queries.filter((query) => query.file === file))
      for (const { value } of answers.filter((answer) => answer.id === id)) {
        lines.push(
          `export const answer${lines.length}: (${type.replaceAll('\n', ' ')}) | null = ${JSON.stringify(value)};`,
        );
        ids.set(`${copy}(${lines.length}`, id);
      }
    mkdirSync(dirname(join(copies, copy)), { recursive: true });
    writeFileSync(join(copies, copy), lines.join('\n'));
  }
  const compilerOptions = {
    noEmit: true,
    rootDir: '/',
    rootDirs: [copies, root],
    declaration: false,
    isolatedDeclarations: false,
  };
  const project = { extends: join(root, 'tsconfig.json'), include: ['roles'], compilerOptions };
  writeFileSync(join(copies, 'tsconfig.json'), JSON.stringify(project));
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const { status, stdout } = spawnSync(process.execPath, [tsc], {
    cwd: copies,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  const errors = stdout.split(/\n(?=\S)/).flatMap((error) => {
    const [, place, text = ''] = /^(.*?\(\d+),\d+\): error \w+: (.*)/s.exec(error) ?? [];
    return ids.has(place) ? `${ids.get(place)}: ${text.trim().split('\n').at(-1)?.trim().slice(0, 300)}` : [];
  });
  const undeclared = answers.filter(({ id }) => !queries.some((query) => query.id === id));
  const failures = [...new Set([...errors, ...undeclared.map(({ id }) => `${id} has no declared type`)])];
  if (status !== 0 && errors.length === 0) failures.push(`the compiler has failed: ${stdout.slice(0, 500)}`);
  const passed =
    new Set(answers.map(({ id }) => id)).size - new Set(failures.map((text) => text.split(': ')[0])).size;
  if (failures.length > 0) {
    mkdirSync(dirname(KEPT), { recursive: true });
    writeFileSync(KEPT, JSON.stringify(answers));
  }
  const note = failures.length > 0 ? `the answers are in ${KEPT}` : '';
  return makeResult(ANSWERS, {
    passed: Math.max(0, passed),
    failures,
    note,
    seconds: process.uptime() - started,
  });
}
