// Bundles the compiled engine and the shipped roles into a few files: finding and reading hundreds of small modules takes
// longer than checking a converged host. The command line contains most packages; the library imports its dependencies.
// node-ssh is no dependency, and part of both: installed on its own, it would bring and load an older ssh2.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { bundleErlang } from './erlang.mjs';
import { withLazyConstants } from './lazy-constants.mjs';
import { notices } from './notices.mjs';
import { printedCommands } from './printed-commands.mjs';

/**
 * In a program's bundle of the format `esm`, esbuild's `require` throws as soon as a dependency loads. Each file of the library
 * begins with this, because only that runs before the dependencies. Outside of a bundle, an ES module has no `require`.
 * It only advises: a bundle without these dependencies works.
 */
const ADVISE_ESM_BUNDLE = `if (typeof require === "function") try { require("node:os"); } catch {
  process[Symbol.for("ts-play.esm-bundle")] ??= process.on("uncaughtExceptionMonitor", (error) => {
    if (/^Dynamic require of /.test(error?.message))
      console.error("the dependencies of ts-play can't be part of a bundle in the format esm: keep it external, as with esbuild's --external:ts-play");
  });
}`;

const BUNDLED_URL = "const bundledUrl = require('node:url').pathToFileURL(__filename).href;";
/** Dependencies that are, or that import, ES modules only. */
const ESM_ONLY = ['listr2', 'p-queue'];
/** The modules whose constants the command line evaluates on first use. The exceptions save Node.js functions before patching them. */
const LAZY_MODULES = /^dist\/(?!lib\/(cli\/process|extras\/temporal)\/)/;

/**
 * Writes `dist/bundle` of the checkout at `root`: the programs in `roles/program/programs.json` and the exports of
 * package.json. The program `cli` is the command line.
 */
export async function bundle(root, { sourcemap = true } = {}) {
  const common = {
    outdir: join(root, 'dist/bundle'),
    bundle: true,
    platform: 'node',
    target: 'node26',
    sourcemap,
    absWorkingDir: root,
    metafile: true,
    logLevel: 'error',
  };
  const { cli, ...programs } = readJson(root, 'roles/program/programs.json');
  const built = await Promise.all([
    commandLine(compiled(root, cli), common),
    library(root, programs, common),
    commonJs(root, common),
    reportPage(root),
    workflow(root, common),
  ]);
  bundleErlang(root);
  const inputs = built.flatMap(({ metafile }) => Object.keys(metafile.inputs));
  writeFileSync(join(root, 'THIRD-PARTY-NOTICES'), notices(root, inputs));
}

/** One script, which lib/launch/start.mjs can load together with its cached code. */
async function commandLine(source, common) {
  const result = await build({
    ...common,
    entryPoints: [{ in: source, out: 'cli' }],
    outExtension: { '.js': '.cjs' },
    format: 'cjs',
    plugins: [lazyShipped, withoutUnused, printedCommands(common.absWorkingDir)],
    // Loaded from node_modules: they need files of their own next to them, or are optional.
    external: ['jiti', 'typescript', 'cpu-features', '*.node'],
    // Less to read and to checksum. Names stay, because stacks show them.
    minifyWhitespace: true,
    minifySyntax: true,
    charset: 'ascii',
    // The code is rewritten below.
    sourcemap: false,
    define: { 'import.meta.url': 'bundledUrl' },
    banner: { js: BUNDLED_URL },
  });
  const file = join(common.outdir, 'cli.cjs');
  const code = withLazyConstants(readFileSync(file, 'utf8'), (path) => LAZY_MODULES.test(path));
  writeFileSync(file, withSharedModuleKey(code));
  return result;
}

/**
 * esbuild wraps each module in an object whose only key is the module's path. V8 shares at most 1536 hidden classes among
 * object literals with one key, so the wrappers would slow down all later literals.
 * @param {string} code
 */
function withSharedModuleKey(code) {
  return code.replace(/(?<==__(?:esm|commonJS)\(\{)"[^"]+"(?=\()/g, 'load');
}

/**
 * Turns the entries of the tables of shipped modules into getters, so that a playbook pays only for the roles that it imports.
 * The source can't say this: an ES module has no lazy import that is synchronous, as `require` in a playbook is.
 * @type {import('esbuild').Plugin}
 */
const lazyShipped = {
  name: 'lazy-shipped',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\/dist\/roles\/program\/(shipped|optional)\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8')
        .replace(/^import \* as (\w+) from (.+);$/gm, 'const $1 = () => require($2);')
        .replace(/^ +('.+'): (\w+),$/gm, 'get $1() { return $2(); },'),
    })),
};

/**
 * Empties what the SSH libraries load for a server, for HTTP and for copies of folders. It takes as long as their client.
 * @type {import('esbuild').Plugin}
 */
const withoutUnused = {
  name: 'without-unused',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\/node_modules\/(ssh2\/lib\/(server|http-agents)|make-dir\/index)\.js$/ }, () => ({
      contents: 'module.exports = {};',
    })),
};

/** The script and the style of the page that `--report` writes. Each page contains them. */
function reportPage(root) {
  const client = join(root, 'lib/extras/html-report/client');
  return build({
    entryPoints: [
      { in: join(client, 'main.ts'), out: 'report' },
      { in: join(client, 'page.css'), out: 'report' },
    ],
    outdir: join(root, 'dist/bundle'),
    bundle: true,
    absWorkingDir: root,
    metafile: true,
    format: 'iife',
    target: 'es2022',
    minify: true,
    charset: 'utf8',
    logLevel: 'error',
  });
}

/** The workflow of runs on Temporal. It shares no file with the library: a worker's sandbox has no modules of Node.js. */
function workflow(root, common) {
  return build({
    ...common,
    entryPoints: [{ in: join(root, 'dist/lib/extras/temporal/workflow/index.js'), out: 'temporal-workflow' }],
    platform: 'browser',
    format: 'esm',
    sourcemap: false,
    external: ['@temporalio/workflow'],
  });
}

function library(root, programs, common) {
  return build({
    ...common,
    entryPoints: [
      { in: join(root, 'dist/lib/extras/lab/relay.js'), out: 'relay' },
      ...Object.entries(programs).map(([out, source]) => ({ in: compiled(root, source), out })),
      ...exported(root),
    ],
    // Classes keep their names, also where esbuild has to rename them.
    keepNames: true,
    plugins: [withoutUnused, printedCommands(root)],
    splitting: true,
    format: 'esm',
    external: dependenciesOf(root),
    banner: { js: ADVISE_ESM_BUNDLE },
  });
}

/**
 * The library for a `require` that can't load ES modules, as in Jest. Node.js and bundlers get the ES modules, by the export
 * conditions `module-sync` and `module`. All exports are in one file, so that they share their state.
 * @param {string} root
 * @param {import('esbuild').BuildOptions & { outdir: string }} common
 */
function commonJs(root, { outdir, ...common }) {
  const outfile = join(outdir, 'library.cjs');
  const entries = exported(root);
  for (const { in: source, out } of entries) {
    const file = join(outdir, `${out}.cjs`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `module.exports = require('./${relative(dirname(file), outfile)}')['${out}']();\n`);
    // Both formats have the same types. The comment suppresses TS1479, which `node16` reports for an import of an ES module.
    writeFileSync(
      join(outdir, `${out}.d.cts`),
      `// @ts-ignore\nexport * from '${relative(dirname(file), source)}';\n`,
    );
  }
  const lines = entries.map(
    (entry) => `exports['${entry.out}'] = () => require(${JSON.stringify(entry.in)});`,
  );
  return build({
    ...common,
    stdin: { contents: lines.join('\n'), resolveDir: root },
    outfile,
    format: 'cjs',
    sourcemap: false,
    keepNames: true,
    plugins: [withoutUnused],
    external: dependenciesOf(root).filter((name) => !ESM_ONLY.includes(name)),
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'bundledUrl' },
    banner: { js: `'use strict';\n${BUNDLED_URL}` },
  });
}

/** The packages that are installed together with ts-play. */
function dependenciesOf(root) {
  const { dependencies, peerDependencies } = readJson(root, 'package.json');
  return Object.keys({ ...dependencies, ...peerDependencies });
}

/** The modules that package.json exports from the bundle. An entry with `*` stands for all files that match. */
function exported(root) {
  const { exports } = readJson(root, 'package.json');
  return Object.values(exports).flatMap((entry) => {
    if (typeof entry === 'string' || !entry.default.startsWith('./dist/bundle/')) return [];
    const source = entry.types.replace(/\.d\.ts$/, '.js');
    const out = entry.default.replace(/^\.\/dist\/bundle\//, '').replace(/\.js$/, '');
    return namesFor(root, source).map((name) => ({
      in: join(root, source.replace('*', name)),
      out: out.replace('*', name),
    }));
  });
}

/** The possible values of `*` in a path; for a path without `*`, one unused name. */
export function namesFor(root, path) {
  const [before, after] = path.split('*');
  if (after === undefined) return [''];
  return readdirSync(join(root, before), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(after))
    .map((file) => file.slice(0, -after.length))
    .filter((name) => !name.includes('/'));
}

function compiled(root, source) {
  return join(root, 'dist', source.replace(/\.ts$/, '.js'));
}

function readJson(root, path) {
  return JSON.parse(readFileSync(join(root, path), 'utf8'));
}
