// The packed ts-play in a project with the usual tools, which npm installs into a temporary folder.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { ownManifest, packageRoot } from '../../lib/util/package.ts';
import { packInto } from '../support/tarball.ts';
import { type Files, TemporaryProject } from './project.ts';

const TOOLS = [
  'jest@30.5.2',
  'ts-jest@29.4.16',
  'typescript@5.9.3',
  'vite@8.4.6',
  'vitest@5.1.2',
  'tsx@4.23.18',
];

const ROLE: Files = {
  'src/defaults/main.yml': 'motd_text: Welcome\n',
  'src/templates/motd.j2': '{{ motd_text }} to {{ inventory_hostname }}\n',
  'src/role.ts': `import { resolve } from 'node:path';
import { defineRole, template } from 'ts-play';
export const motd = defineRole({
  name: 'motd',
  defaults: 'defaults/main.yml',
  tasks: ({ vars }) => [template({ source: 'motd.j2', path: resolve('out'), vars: { length: vars.motd_text.length } })],
});`,
  'src/site.ts': `import { definePlaybook } from 'ts-play';
import { motd } from './role';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [motd()] }] });`,
  'src/check.ts': `import assert from 'node:assert/strict';
import { loadInventory } from 'ts-play';
import { assertRefused, convergeTwice, layOut } from 'ts-play/testing';
import { motd } from './role';
import site from './site';
export async function check(): Promise<void> {
  const inventory = await loadInventory('hosts.yml');
  assert.deepEqual((await layOut(motd(), { inventory })).titles, { here: ['template ' + process.cwd() + '/out'] });
  await assertRefused(() => loadInventory('missing.yml'), { what: /there is no inventory file/ });
  await convergeTwice(site, { inventory });
}`,
  'src/role.spec.ts': `import { check } from './check';
declare const it: (title: string, test: () => Promise<void>) => void;
it('converges', check);`,
  'src/node-test.ts':
    "import { it } from 'node:test';\nimport { check } from './check';\nit('converges', check);",
};

const compilerOptions = {
  target: 'es2022',
  lib: ['es2023'],
  strict: true,
  esModuleInterop: true,
  skipLibCheck: true,
  types: ['node'],
};
const JEST =
  'node_modules/jest/bin/jest.js -i --testTimeout 100000 --cacheDirectory .cache/jest src/role.spec.ts';
const RUNNERS: Readonly<Record<string, string>> = {
  "Jest with ts-jest's preset": `${JEST} --preset ts-jest`,
  'Jest with ES modules': `--experimental-vm-modules ${JEST} --config jest.esm.json`,
  Vitest: 'node_modules/vitest/vitest.mjs run --globals --testTimeout 100000 src/role.spec.ts',
  Mocha:
    'node_modules/ts-play/node_modules/mocha/bin/mocha.js --require ./node_modules/tsx/dist/loader.mjs --timeout 100000 src/role.spec.ts',
  'node:test': '--import tsx --test src/node-test.ts',
};

describe('the installed package @full', function () {
  this.timeout('10m');
  let project: TemporaryProject;

  function run(program: string, args: readonly string[], cwd: string = project.folder): Promise<string> {
    const env = {
      ...process.env,
      NODE_OPTIONS: '',
      NODE_V8_COVERAGE: '',
      TS_PLAY_CACHE: project.path('.cache'),
      TS_PLAY_STATE: project.path('.state'),
      TS_PLAY_APPLY_NAME: `tsp${process.pid}`,
    };
    return new Promise((resolve, reject) => {
      execFile(program, args, { cwd, env }, (error, stdout) =>
        error ? reject(new Error(error.message + stdout)) : resolve(stdout),
      );
    });
  }
  const node = (line: string): Promise<string> => run(process.execPath, line.split(' '));

  /** What the host has after a program has run. */
  async function written(line: string): Promise<string> {
    rmSync(project.path('out'), { force: true });
    await node(line);
    return readFileSync(project.path('out'), 'utf8');
  }

  before(async () => {
    project = new TemporaryProject();
    project.write({
      ...ROLE,
      'package.json': { private: true },
      'tsconfig.json': { compilerOptions: { ...compilerOptions, module: 'commonjs' } },
      'jest.esm.json': {
        extensionsToTreatAsEsm: ['.ts'],
        transform: {
          '\\.ts$': [
            'ts-jest',
            { useESM: true, tsconfig: { ...compilerOptions, module: 'esnext', isolatedModules: true } },
          ],
        },
      },
      'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }\n',
    });
    const tarball = await packInto(project.folder);
    await run('npm', [
      'install',
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
      '--prefer-offline',
      `--prefix=${project.folder}`,
      '--legacy-peer-deps',
      ...TOOLS,
    ]);
    mkdirSync(project.path('node_modules/ts-play'));
    await run('tar', ['-xzf', tarball, '-C', 'node_modules/ts-play', '--strip-components=1']);
    // Its dependencies and Mocha are linked, which is faster than installing them.
    for (const name of [...Object.keys(ownManifest().dependencies), 'mocha']) {
      const link = project.path(`node_modules/ts-play/node_modules/${name}`);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(join(packageRoot, 'node_modules', name), link);
    }
    await node('node_modules/ts-play/lib/bin.mjs types src/site.ts -i hosts.yml');
  });
  after(() => project.dispose());

  for (const [runner, line] of Object.entries(RUNNERS))
    it(`runs a role's spec in ${runner}`, async () => {
      assert.equal(await written(line), 'Welcome to here\n');
    });

  it('is one instance for require and import in Node.js', async () => {
    project.write({
      'both.cjs':
        "const { run } = require('ts-play');\nimport('ts-play').then((esm) => console.log(String(esm.run === run)));",
    });
    assert.equal(await node('both.cjs'), 'true\n');
  });

  it('reloads the changed files that a CommonJS program has imported, and shares the others', async () => {
    project.write({
      'app/release.ts': "export const release = 'old';",
      'app/shared.ts': "export const state = { text: 'unset' };",
      'app/state.json': { text: 'unset' },
      'app/build.json': { build: 1 },
      'app/site.ts': `import { definePlaybook } from 'ts-play';
import { motd } from '../src/role';
import { build } from './build.json';
import { release } from './release';
import { state } from './shared';
import json from './state.json';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [motd({ motd_text: release + build + state.text + json.text })] }] });`,
      'app/main.ts': `import { writeFileSync } from 'node:fs';
import { runRequest } from 'ts-play/project';
import './site';
import { state } from './shared';
import json from './state.json';
state.text = 'a';
json.text = 'b';
writeFileSync('app/release.ts', "export const release = 'new';");
writeFileSync('app/build.json', '{ "build": 2 }');
runRequest({ playbook: 'app/site.ts', inventory: 'hosts.yml' });`,
    });
    assert.equal(await written('--import tsx app/main.ts'), 'new2ab to here\n');
  });

  it('says how a bundle finds the templates of its sources', async () => {
    project.write({
      'bundled/templates/a.j2': 'bundled',
      'bundled/play.js': `import { template } from 'ts-play';
export const play = { name: 'p', hosts: 'all', tasks: () => [template({ source: 'a.j2', path: '/none' })] };`,
      'bundled/main.js': `import { run } from 'ts-play';
import { writeFileSync } from 'node:fs';
import { play } from './play.js';
const inventory = { all: { hosts: { here: { ansible_connection: 'local' } } } };
run({ plays: [play] }, { inventory, check: true }).then(({ exitCode }) => exitCode, ({ next }) => next).then((text) => writeFileSync('said', String(text)));`,
    });
    const files = {
      entryPoints: [project.path('bundled/main.js')],
      outfile: project.path('packed/main.mjs'),
    };
    await build({
      ...files,
      bundle: true,
      format: 'esm',
      platform: 'node',
      packages: 'external',
      sourcemap: true,
    });
    await node('packed/main.mjs');
    assert.match(readFileSync(project.path('said'), 'utf8'), /--enable-source-maps/);
    await node('--enable-source-maps packed/main.mjs');
    assert.equal(readFileSync(project.path('said'), 'utf8'), '0');
  });

  describe('with a role that tsc has compiled to CommonJS with node16', () => {
    before(async () => {
      project.write({
        'node16.json': {
          compilerOptions: { ...compilerOptions, module: 'node16', sourceMap: true, outDir: 'built' },
          files: ['src/node-test.ts', 'ts-play-vars.d.ts'],
        },
      });
      await node('node_modules/typescript/bin/tsc -p node16.json');
    });

    it('finds its files beside the source', async () => {
      assert.equal(await written('built/node-test.js'), 'Welcome to here\n');
    });

    it('finds its files beside the output, with --enable-source-maps', async () => {
      cpSync(project.path('built'), project.path('shipped/built'), { recursive: true });
      for (const folder of ['defaults', 'templates'])
        cpSync(project.path(`src/${folder}`), project.path(`shipped/built/${folder}`), { recursive: true });
      assert.equal(await written('--enable-source-maps shipped/built/node-test.js'), 'Welcome to here\n');
    });
  });
});
