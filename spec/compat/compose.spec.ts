import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../lib/index.ts';
import { leftOut } from '../support/left-out.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES, Site, succeeded } from './site.ts';

interface Container {
  readonly Id: string;
  readonly Config: { readonly Image: string };
  readonly State: { readonly Status: string };
  readonly Mounts: readonly { readonly Name: string }[];
}

for (const release of releasesSince('0a0234e4'))
  describe(`a Compose project of the release ${release} @full`, function () {
    this.timeout(300_000);
    const site = new Site();
    const containers = (): Readonly<Record<string, Container>> =>
      JSON.parse(site.read('host/docker.json')).containers;

    /** Asserts that a command line leaves this version of the shop running, and keeps the database's container. */
    function assertDeploys(line: string, version: string): void {
      const before = containers();
      assert.notEqual(before['web']?.Config.Image, `shop:${version}`);
      succeeded(site.inside(line));
      const { db, web, worker } = containers();
      assert.equal(site.read('host/shop/.env'), `RELEASE=${version}\n`);
      assert.deepEqual([web?.Config.Image, web?.State.Status], [`shop:${version}`, 'running']);
      assert.deepEqual([worker?.Mounts[0]?.Name, worker?.State.Status], [`cache-${version}`, 'running']);
      assert.deepEqual(db, before['db']);
    }

    beforeEach(() => site.restore(release, 'compose'));
    after(() => site.dispose());

    it('keeps its containers in a rerun', () => {
      const before = containers();
      succeeded(site.inside('deploy.mjs -i hosts.yml -e release=2'));
      assert.deepEqual(containers(), before);
    });

    it(`is updated by its stored plan${release === 'af848bc3' ? ' @ci' : ''}`, () => {
      const events: readonly RunEvent[] = JSON.parse(site.read('plan.json'));
      // A task with the status `unknown` would not be compared.
      const planned = events.findLast((event) => event.type === 'task');
      assert.deepEqual([planned?.task, planned?.status], ['compose /srv/host/shop', 'would change']);
      assertDeploys('apply plan.json -e release=3', '3');
    });

    // The release has made this plan with the same two edits.
    if (release === '77a4931f')
      it('is updated by its stored plan of a rolling release', () => {
        site.edit('deploy.mjs', 'compose({ path })', "compose({ path, rolling: ['web'] })");
        site.edit('deploy.mjs', 'web: { ', "web: { healthcheck: { test: ['CMD', 'true'] }, ");
        cpSync(join(FIXTURES, release, 'compose-rolling-plan.json'), site.path('plan.json'));
        assert.match(site.read('plan.json'), /replaced without an outage/);
        succeeded(site.inside('apply plan.json -e release=3'));
        const { web, 'web-2': second } = containers();
        assert.deepEqual([web, second?.Config.Image, second?.State.Status], [undefined, 'shop:3', 'running']);
      });
    else leftOut('a stored plan of a rolling release', 'only 77a4931f has one');

    it('rejects its stored plan after a container has stopped', () => {
      site.edit('host/docker.json', 'running', 'exited');
      const { code, stdout, stderr } = site.inside('apply plan.json -e release=3');
      assert.match(stdout + stderr, /"compose \S+": planned: /);
      assert.notEqual(code, 0);
      assert.equal(containers()['web']?.Config.Image, 'shop:2');
    });

    it(`is rolled back after a failed update${['0a0234e4', '76c2a492'].includes(release) ? ' @ci' : ''}`, () => {
      site.restore(release, 'compose-failed');
      assertDeploys('undo --yes', '2');
    });

    it('is rolled back without a journal', () => {
      rmSync(site.path('state'), { recursive: true });
      assertDeploys('undo -i hosts.yml --yes', '1');
    });

    it('is rolled back run by run, until it has no containers', () => {
      assertDeploys('undo 2 --yes', '1');
      succeeded(site.inside('undo 1 --yes'));
      assert.deepEqual(containers(), {});
    });

    it('is rolled back after an update by the current code', () => {
      assertDeploys('deploy.mjs -i hosts.yml -e release=3', '3');
      assertDeploys('undo --yes', '2');
    });
  });
