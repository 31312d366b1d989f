import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { scripts } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
const { whyNoLab } = await import(join(packageRoot, 'lib/launch/lab-probe.mjs'));
const GENERATED = ['.git', '.ts-play', '.cache', 'coverage', 'dist', 'node_modules'];

/** Every script shares the set-up of `npm test`, which has succeeded before this spec. So `npm ci` only reports its call. */
const NPM = `#!/bin/sh
if [ "$1" = ci ]; then echo 'the set-up has begun'; exit 1; fi
exec "$REAL_NPM" "$@"`;

describe('the npm scripts @ci', () => {
  let home: string;
  before(() => {
    home = mkdtempSync(join(tmpdir(), 'ts-play-scripts-'));
    mkdirSync(join(home, 'clone'));
    const entries = readdirSync(packageRoot).filter((name) => !GENERATED.includes(name));
    execFileSync('cp', ['-RP', '--', ...entries, join(home, 'clone')], { cwd: packageRoot });
    execFileSync('git', ['init', '--quiet', join(home, 'clone')]);
    writeFileSync(join(home, 'npm'), NPM, { mode: 0o755 });
  });
  after(() => rmSync(home, { recursive: true }));

  for (const name of Object.keys(scripts))
    it(`${name} reaches its set-up in a new clone`, function () {
      if (name === 'demo' && whyNoLab()) this.skip();
      const REAL_NPM = execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim();
      const { stdout, stderr } = spawnSync('npm', ['run', name, ...(name === 'mutate' ? ['lib/util'] : [])], {
        cwd: join(home, 'clone'),
        env: { REAL_NPM, HOME: home, PATH: `${home}:${process.env.PATH}`, npm_config_offline: 'true' },
        encoding: 'utf8',
      });
      assert.match(stdout + stderr, /the set-up has begun/);
    });

  it('bench loads all its parts after the set-up', () => {
    const args = ['spec/bench/run.mjs', '--only', 'none'];
    const { stderr } = spawnSync(process.execPath, args, { cwd: packageRoot, encoding: 'utf8' });
    assert.match(stderr, /^there is no part "none"/);
  });
});
