import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES } from './site.ts';

for (const release of releasesSince('0a0234e4'))
  describe(`the project from init of the release ${release} @full`, () => {
    const place = new Workplace();
    after(() => place.dispose());

    it('passes its spec with its own test script', () => {
      const archive = join(FIXTURES, release, 'init.tar.gz');
      execFileSync('tar', ['--no-same-owner', '--strip-components=1', '-xzf', archive, '-C', place.folder]);
      mkdirSync(place.path('node_modules'));
      symlinkSync(packageRoot, place.path('node_modules/ts-play'));
      symlinkSync(join(packageRoot, 'node_modules/jiti'), place.path('node_modules/jiti'));
      const { scripts } = JSON.parse(readFileSync(place.path('package.json'), 'utf8'));
      const { cwd, env } = place.commandLine().options;
      const PATH = `${dirname(process.execPath)}:${process.env['PATH']}`;
      const output = execFileSync('sh', ['-c', scripts.test], {
        cwd,
        env: { ...env, PATH },
        encoding: 'utf8',
      });
      assert.match(output, /pass 1\b/);
    });
  });
