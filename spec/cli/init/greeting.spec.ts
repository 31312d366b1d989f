import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { greetingProject } from '../../../lib/cli/init/greeting.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { manual } from '../../support/manual.ts';
import { Workplace } from '../command.ts';

describe('the role of ts-play init @full', () => {
  it('is the one that the manual teaches', () => {
    const files = Object.entries(greetingProject(true).files).filter(([path]) =>
      /^roles.*(?<!\.spec\.ts)$/.test(path),
    );
    assert.equal(files.length, 2);
    for (const [path, text] of files) assert.ok(manual('guide/roles.md').includes(text), path);
  });
});

describe('the project of ts-play init on a machine that can’t be a host @full', () => {
  const place = new Workplace();
  after(() => place.dispose());

  it('is for a remote host, and loads and passes its spec without any tool of the system', () => {
    for (const folder of ['group_vars', 'roles/greeting/templates', 'node_modules'])
      mkdirSync(place.path(folder), { recursive: true });
    place.write({ ...greetingProject(false).files, 'package.json': '{ "type": "module" }' });
    symlinkSync(packageRoot, place.path('node_modules/ts-play'));
    const { argv, options } = place.commandLine('site.ts', '--list-hosts');
    const node = (...args: readonly string[]) =>
      execFileSync(process.execPath, args, {
        ...options,
        env: { ...options.env, PATH: place.folder },
        encoding: 'utf8',
      });
    assert.match(node(...argv.slice(1)), /1 hosts?\n {2}web1\n/);
    assert.match(node('--test', 'roles/greeting/greeting.spec.ts'), /pass 1\b/);
  });
});
