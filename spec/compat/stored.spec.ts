import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../lib/index.ts';
import { RELEASES, releasesSince } from './releases.ts';
import { FIXTURES, Site } from './site.ts';

for (const release of releasesSince('53eb2831'))
  describe(`what the release ${release} has stored @full`, function () {
    // The oldest and the newest formats.
    const tag = release === '53eb2831' || release === RELEASES.at(-1) ? ' @ci' : '';
    this.timeout(180_000);
    const site = new Site();
    const output = (line: string) => {
      const { code, stdout, stderr } = site.inside(line);
      assert.equal(code, 0, stdout + stderr);
      return stdout + stderr;
    };

    beforeEach(() => {
      site.reset();
      cpSync(join(FIXTURES, release, 'stored'), site.folder, { recursive: true });
    });
    after(() => site.dispose());

    it(`a plan is shown with its diffs${tag}`, () => {
      assert.match(output('show plan.json --diff'), /-welcome\n\s*\+hello.*\+port=81.*reload app/s);
    });

    it(`plans with all task types are shown whole${tag}`, () => {
      for (const name of ['more.json', 'types.json'].filter((each) => existsSync(site.path(each)))) {
        const events: readonly RunEvent[] = JSON.parse(site.read(name));
        const titles = events.flatMap((event) =>
          event.type === 'task' && event.status === 'would change' ? event.task : [],
        );
        const shown = output(`show ${name} -v`);
        assert.ok(titles.length > 0);
        assert.deepEqual(
          titles.filter((title) => !shown.includes(title)),
          [],
        );
      }
    });

    it(`a plan that no longer matches its host is refused before any change${tag}`, () => {
      site.edit('host/flag', 'white', 'black');
      const { code, stdout, stderr } = site.inside('apply plan.json');
      assert.equal(code, 2, stdout + stderr);
      assert.match(stdout + stderr, /new plan/);
      assert.ok(!existsSync(site.path('host/app')));
    });

    it(`a journal is listed, shown and reported${tag}`, () => {
      assert.match(output('runs'), /^ *1 .*steps\.ts/m);
      assert.match(site.inside('show 1 -v').stdout, /first.*second.*ready: No such file/s);
      output('report 1 -o run.html');
      assert.match(site.read('run.html'), /ready: No such file/);
    });

    it(`a failed run is resumed without the role that it finished${tag}`, () => {
      site.write({ 'host/ready': 'second\n' });
      output('resume 1');
      assert.equal(site.read('host/log'), 'second\n');
    });

    it(`cached facts are used whole${tag}`, () => {
      const [file] = readdirSync(site.path('cache/facts'));
      const { facts } = JSON.parse(site.read(`cache/facts/${file}`));
      assert.ok(
        output('facts all -i hosts.yml --max-age 99999d --output json').includes(JSON.stringify(facts)),
      );
    });
  });
