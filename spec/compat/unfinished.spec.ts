// The fixtures are from record-unfinished.mjs.
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import type { RunEvent } from '../../lib/index.ts';
import { releasesSince } from './releases.ts';
import { Site, succeeded } from './site.ts';

const ROLLOUT = 'rollout.mjs -i rollout.yml';

for (const release of releasesSince('76c2a492')) {
  // This release introduced the formats.
  const tag = release === '76c2a492' ? ' @ci' : '';

  describe(`a failed rollout of the release ${release} @full`, function () {
    this.timeout(300_000);
    const site = new Site();
    const log = () => site.read('host/log').trim().split('\n');

    beforeEach(() => {
      site.restore(release, 'rollout');
      succeeded(site.shell('. ./static.sh'));
    });
    after(() => site.dispose());

    it(`has a journal that is shown and reported${tag}`, () => {
      const journal = site.read('state/runs/1.ndjson');
      for (const field of ['always', 'once', 'auxiliary', 'selfExplanatory'])
        assert.ok(journal.includes(`"${field}":true`), field);
      assert.match(journal, /"type":"slow-query"/);
      const { stdout } = site.inside('show 1 -v');
      assert.match(stdout, /note the release.*migrate.*restart a.*announce/s);
      succeeded(site.inside('report 1 -o run.html'));
      assert.match(site.read('run.html'), /restart a/);
    });

    it('is resumed without its task with once, and repeats its play with always', () => {
      site.write({ 'host/ready': '' });
      assert.match(site.inside('resume 1').stderr, /reverts: \[\] for none/);
      site.edit('rollout.mjs', 'always: true', 'always: true, reverts: []');
      succeeded(site.inside('resume 1'));
      assert.deepEqual(log(), ['migrate for a', 'announce', 'restart a', 'restart b', 'announce']);
    });

    it(`holds the handler of the next host until the failed handler has succeeded${tag}`, () => {
      const restarts = () => log().filter((line) => line.startsWith('restart'));
      const line = `${ROLLOUT} -l a,b --role app`;
      site.edit(
        'rollout.yml',
        'a:\n',
        'a: { ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_user: root }\n',
      );
      const { stdout, stderr } = site.inside(line);
      assert.match(stdout + stderr, /restart a/);
      assert.deepEqual(restarts(), []);
      site.edit('rollout.yml', /a: {.*/, 'a:');
      site.write({ 'host/ready': '' });
      succeeded(site.inside(line));
      assert.deepEqual(restarts(), ['restart a', 'restart b']);
      assert.deepEqual(readdirSync(site.path('var/owed')), []);
    });

    it('has an archive without a series, whose files stay', () => {
      const line = `${ROLLOUT} -l a`;
      site.write({ 'host/ready': '' });
      assert.doesNotMatch(succeeded(site.inside(line)), /archive/);
      succeeded(site.inside(`${line} -e release=2`));
      assert.deepEqual(
        [site.read('host/static/only-1.js'), site.read('host/static/main.js')],
        ['1\n', '2\n'],
      );
    });

    it('has a plan with an unknown task, which is shown', () => {
      const events: readonly RunEvent[] = JSON.parse(site.read('plan.json'));
      assert.ok(events.some((event) => event.type === 'task' && event.status === 'unknown' && event.basis));
      assert.match(succeeded(site.inside('show plan.json')), /installed\/conf/);
    });
  });

  describe(`the Compose records of the release ${release} @full`, function () {
    this.timeout(300_000);
    const site = new Site();
    const deploy = (options: string) => succeeded(site.inside(`build.mjs -i hosts.yml ${options}`));
    const web = (): { readonly Id: string } => JSON.parse(site.read('host/docker.json')).containers.web;
    const copied = (version: number) => site.read(`host/containers/${web().Id}/web-${version}.conf`);

    after(() => site.dispose());

    it(`tell with which settings an image was built${tag}`, () => {
      const OUTDATED = /was built with other build settings/;
      site.restore(release, 'built');
      assert.match(deploy('-e release=2 --check'), OUTDATED);
      assert.doesNotMatch(deploy('-e release=1 --check'), OUTDATED);
    });

    it('restore a container with its copied config', () => {
      site.restore(release, 'built');
      succeeded(site.inside('undo --yes'));
      assert.equal(copied(1), 'release 1');
    });

    it('tell which config to save, although the Compose file no longer names it', () => {
      site.restore(release, 'built');
      deploy('-e release=3');
      succeeded(site.inside('undo --yes'));
      assert.equal(copied(2), 'release 2');
    });

    it('let a failed rollback continue, and check a service that has exited since it began', () => {
      site.restore(release, 'built-undo-failed');
      const [marker = ''] = readdirSync(site.path('var/undo'), { recursive: true, encoding: 'utf8' }).filter(
        (name) => name.endsWith('/undo-began'),
      );
      const started = new Date(statSync(site.path(`var/undo/${marker}`)).mtimeMs + 1000).toISOString();
      const state = JSON.parse(site.read('host/docker.json'));
      Object.assign(state.containers.web.State, { Status: 'exited', ExitCode: 1, StartedAt: started });
      site.write({ crashed: JSON.stringify(state), 'host/hook': 'cp /srv/crashed /srv/host/docker.json\n' });
      const { code, stdout, stderr } = site.inside('undo --yes');
      assert.match(stdout + stderr, /service web has exited with code 1/);
      assert.equal(code, 2);
    });

    it(`exclude a run that was rolled back from the rollback of its retry${tag}`, () => {
      site.restore(release, 'compose-retried');
      const EARLIER = /undo includes the earlier run/;
      assert.doesNotMatch(succeeded(site.inside('undo --check')), EARLIER);
      assert.match(succeeded(site.shell('rm var/undo/*/undone-*; ts_play undo --check')), EARLIER);
    });

    it('have a journal with the impact of a failure', () => {
      site.restore(release, 'compose-failed');
      assert.match(site.inside('show --output json').stdout, /"impact":"outage"/);
    });
  });
}
