// @ts-check
// StrykerJS finds the mutants of a file, and rewrites the file so that each mutant can be switched on at run time.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../runner/files.mjs';

/** @typedef {{ id: string, file: string, line: number, column: number, original: string, replacement: string }} Mutant */
/** @typedef {{ type: string, value?: unknown, quasis?: { value: { raw: string } }[] }} Node */
/** @typedef {{ line: number, column: number }} Position both numbers start at 0 */
/** @typedef {{ id: string, fileName: string, status?: string, replacement: string, location: { start: Position, end: Position } }} StrykerMutant */

const PACKAGE = '@stryker-mutator/instrumenter';
const VERSION = '10.3.0';

/**
 * Returns the mutants of the files, and the rewritten TypeScript of each file.
 * @param {readonly string[]} paths
 */
export async function instrument(paths) {
  const { Instrumenter } = await import(getStryker());
  const logger = { debug() {}, info() {}, warn: console.warn, isDebugEnabled: () => false };
  const inputs = paths.map((name) => ({ name, content: readFileSync(name, 'utf8'), mutate: true }));
  const options = { plugins: null, excludedMutations: [], ignorers: [{ shouldIgnore }] };
  /** @type {{ files: { name: string, content: string }[], mutants: StrykerMutant[] }} */
  const { files, mutants } = await new Instrumenter(logger).instrument(inputs, options);
  const lines = new Map(inputs.map(({ name, content }) => [name, content.split('\n')]));
  /** @returns {Mutant} */
  const convert = (
    /** @type {StrykerMutant} */ { id, fileName: file, replacement, location: { start, end } },
  ) => {
    const last = end.line === start.line ? end.column : undefined;
    const original = lines.get(file)?.[start.line]?.slice(start.column, last) ?? '';
    return { id, file, line: start.line + 1, column: start.column + 1, original, replacement };
  };
  return { files, mutants: mutants.filter(({ status }) => status !== 'Ignored').map(convert) };
}

/**
 * Translates rewritten TypeScript to JavaScript, without a type check.
 * @param {string} contents
 */
export async function transpile(contents) {
  // A fresh clone has no packages yet when this module is loaded.
  const { build } = await import('esbuild');
  /** @type {import('esbuild').Plugin} */
  const keepImports = {
    name: 'keep-imports',
    setup: ({ onResolve }) => onResolve({ filter: /./ }, ({ path }) => ({ path, external: true })),
  };
  const { outputFiles } = await build({
    stdin: { contents, loader: 'ts' },
    bundle: true,
    format: 'esm',
    platform: 'node',
    write: false,
    logLevel: 'error',
    plugins: [keepImports],
  });
  // The worker must know which mutants are executed while the module loads, even if a test imports it late.
  const code = outputFiles.map(({ text }) => text).join('');
  return `const endOfModule = globalThis.__stryker__?.beginModule?.();\n${code}\nendOfModule?.();\n`;
}

/**
 * Messages are not mutated, because a spec that caught their mutants would only repeat their wording. A message has three words
 * in a row, and no tag such as `sh`.
 * @param {{ node: Node, parent: Node }} path
 */
function shouldIgnore({ node, parent }) {
  if (parent.type === 'TaggedTemplateExpression') return undefined;
  const text =
    node.type === 'StringLiteral' ? node.value : node.quasis?.map(({ value }) => value.raw).join('x');
  return typeof text === 'string' && /[a-z]+[:,]? [a-z']+[:,]? [a-z]+/i.test(text) ? 'a message' : undefined;
}

/** Installs Stryker on first use, and returns the URL of its module. */
function getStryker() {
  const prefix = join(root, '.ts-play/stryker');
  const entry = join(prefix, 'node_modules', PACKAGE, 'dist/src/index.js');
  const options = ['--prefix', prefix, '--no-save', '--ignore-scripts', '--no-fund', '--no-audit'];
  if (
    !existsSync(entry) &&
    spawnSync('npm', ['install', ...options, `${PACKAGE}@${VERSION}`], { stdio: 'inherit' }).status !== 0
  )
    throw new Error(`npm could not install ${PACKAGE}`);
  return pathToFileURL(entry).href;
}
