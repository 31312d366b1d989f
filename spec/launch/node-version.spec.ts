import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { packageRoot, version } from '../../lib/util/package.ts';

/** Runs a script in a Node.js that reports this version. Like the real ones, 18 and 21 have no `getBuiltinModule`. */
function runOn(node: string, line: string): readonly [number | null, string] {
  const preload = `Object.defineProperty(process.versions, 'node', { value: '${node}' });
    ${/^(18|21)\./.test(node) ? 'delete process.getBuiltinModule' : ''}`;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', `data:text/javascript,${encodeURIComponent(preload)}`, ...line.split(' ')],
    { cwd: packageRoot, encoding: 'utf8' },
  );
  return [status, stdout + stderr];
}

describe('the version of Node.js @ci', () => {
  const { engines, scripts } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
  const oldest = String(/\d+\.\d+/.exec(engines.node));
  const REFUSED = [
    ['18.19.0', 'lib/bin.mjs demo --help'],
    ['18.19.0', 'lib/launch/setup.mjs'],
    ['18.19.0', 'spec/run.mjs no-such-part'],
    ['21.7.3', 'lib/bin.mjs --version'],
    ['24.24.0', 'lib/bin.mjs --version'],
    ['26.14.9', 'lib/bin.mjs --version'],
  ] as const;

  for (const [node, line] of REFUSED)
    it(`${node} gets one sentence from ${line}`, () => {
      assert.deepEqual(runOn(node, line), [
        1,
        `ts-play needs Node.js ${oldest} or later, but this is ${node}: get it from https://nodejs.org/en/download\n`,
      ]);
    });

  for (const file of ['lib/bin.mjs', 'lib/launch/node-version.mjs'])
    it(`12 can parse ${file}`, () => {
      const source = readFileSync(join(packageRoot, file), 'utf8');
      assert.equal(transformSync(source, { target: 'node12.22' }).code, transformSync(source).code);
    });

  for (const name of ['test', 'build', 'prepare'])
    it(`is checked before the script ${name} loads newer syntax`, () => {
      assert.match(scripts[name], /^node lib\/launch\/node-version\.mjs && /);
    });

  for (const node of [`${oldest}.0`, '26.100.0', '27.0.0'])
    it(`${node} is accepted`, () => {
      assert.deepEqual(runOn(node, 'lib/bin.mjs --version'), [0, `${version()}\n`]);
    });
});
