import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { releasesSince } from './releases.ts';
import { HOST_FILES, Site, succeeded } from './site.ts';

const SWAPPINESS = 'system/proc/sys/vm/swappiness';

/** The releases that introduced a format of the records. */
const NEW_FORMATS = ['5f4b7636', 'dc1be971', 'eb4ee7d7'];

for (const release of releasesSince('5f4b7636')) {
  describe(`undo of a run of the release ${release} ${NEW_FORMATS.includes(release) ? '@ci' : '@full'}`, function () {
    this.timeout(180_000);
    const site = new Site();
    const created = () => readdirSync(site.path('host')).filter((name) => /^(app|current)$/.test(name));

    before(() => {
      site.restore(release, 'undo');
      assert.deepEqual(created(), ['app', 'current']);
      succeeded(site.inside('undo --yes'));
    });
    after(() => site.dispose());

    it('restores replaced, edited and removed files', () => {
      for (const [name, text] of Object.entries(HOST_FILES)) assert.equal(site.read(name), text);
    });
    it('restores a mode', () => assert.equal(statSync(site.path('host/motd')).mode & 0o777, 0o644));
    it('removes new paths', () => assert.deepEqual(created(), []));
    it('restores a crontab', () => assert.equal(site.read('host/crontab'), '0 1 * * * other\n'));
    it('restores a kernel setting', () => assert.equal(site.read(SWAPPINESS), '60\n'));
    it('stops and disables a service', () => {
      assert.deepEqual(readdirSync(site.path('host/units')), ['old.service.active', 'old.service.enabled']);
    });
    it('runs the stored handler', () => assert.equal(site.read('host/log'), 'hello\nwelcome\n'));
  });

  describe(`a pending confirmed timer of the release ${release} @full`, function () {
    this.timeout(180_000);
    const site = new Site();
    const FOLDER = 'timer=$(echo /var/lib/ts-play/undo/confirm-*)';
    /** The stored script waits for its deadline only if it has not been started before. */
    const START = `${FOLDER}; rm "$timer/pid"; sh "$timer/revert" &`;
    const BOOT = `${FOLDER}; sh "$timer/revert"`;
    const CONFIRMED = 'ts_play confirmed.ts -i hosts.yml -e greeting=bye';

    beforeEach(() => site.restore(release, 'confirmed'));
    after(() => site.dispose());

    it('blocks another confirmed change', () => {
      const { stdout, stderr } = site.shell(`${START} ${CONFIRMED}`);
      assert.match(stdout + stderr, /another run has not confirmed/);
      assert.equal(site.read('host/motd'), 'hello\n');
    });

    it(`still reverts after another run has written undo records${release === '5f4b7636' ? ' @ci' : ''}`, () => {
      succeeded(site.shell(`${START} ts_play copy all text /srv/host/text -i hosts.yml`));
      succeeded(site.shell(BOOT));
      assert.deepEqual([site.read('host/log'), site.read(SWAPPINESS)], ['hello\nwelcome\n', '60\n']);
    });

    it('allows another confirmed change after it has reverted', () => {
      succeeded(site.shell(`${BOOT}; ${CONFIRMED}`));
      assert.equal(site.read('host/log'), 'hello\nwelcome\nbye\n');
    });
  });
}
