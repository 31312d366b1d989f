import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { defineHooks } from '../../lib/tasks/compose/rolling/hooks.ts';
import { defineStore } from '../../lib/tasks/compose/undo/store.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES, Site, succeeded } from './site.ts';

interface Container {
  readonly Id: string;
  readonly Config: { readonly Image: string; readonly Labels: Readonly<Record<string, string>> };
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

    it('has a plan that is shown', () => {
      assert.match(succeeded(site.inside('show plan.json')), /compose \/srv\/host\/shop/);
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

describe('a plan of a rolling release from 77a4931f @full', () => {
  const site = new Site();
  after(() => site.dispose());

  it('is shown', () => {
    site.reset();
    cpSync(join(FIXTURES, '77a4931f/compose-rolling-plan.json'), site.path('plan.json'));
    assert.match(succeeded(site.inside('show plan.json')), /replaced without an outage/);
  });
});

for (const release of releasesSince('d823ab28'))
  describe(`a rolling container of the release ${release} @ci`, () => {
    const site = new Site();
    after(() => site.dispose());

    it('has its own post_start hooks, although the files have those of a later release', () => {
      site.restore(release, 'hooks');
      site.write({ 'host/shop/.env': 'RELEASE=2\n' });
      const web: Container = JSON.parse(site.read('host/docker.json')).containers.web;
      const script = `dc() (cd /srv/host/shop; docker compose "$@"); project=shop
${defineStore()}
${defineHooks({})}
for hash in ${web.Config.Labels['com.docker.compose.config-hash']} other; do hooks_of web post_start; done`;
      const requests = succeeded(site.shell(script)).trim().split('\n');
      assert.deepEqual(
        requests.map((request) => JSON.parse(request)),
        [{ Cmd: ['warm', '1'] }, { Cmd: ['warm', '2'] }],
      );
    });
  });
