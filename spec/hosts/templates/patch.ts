import assert from 'node:assert/strict';
import { offerPackages } from '../support/debian-packages.ts';
import { lab, on, tasksWith } from '../support/lab.ts';
import type { Workstation } from './workstation.ts';

const DOWN = 'hadoop003';
const INVENTORY = `servers:
  hosts: { hadoop001: {}, ${DOWN}: { ansible_ssh_timeout: 1 }, hadoop002: {} }
  vars: { ansible_user: ops }
`;
const UNREACHABLE = 4;

export const onHosts = (script: string) =>
  Promise.all(['hadoop001', 'hadoop002'].map((host) => on(host, script)));
export const versions = () => onHosts('dpkg-query -W sample | cut -f2');
/** A reboot empties /run. */
export const haveRebooted = () =>
  onHosts('if [ -e /run/same-boot ]; then echo no; else echo yes; fi; touch /run/same-boot');

/** Offers a version of the package `sample` that runs a script when it is installed. */
export const publish = (version: number, script: string) =>
  onHosts(`set -e; mkdir -p /srv/updates/sample/DEBIAN; cd /srv/updates
printf 'Package: sample\\nVersion: ${version}\\nArchitecture: all\\nMaintainer: spec\\nDescription: sample\\n' >sample/DEBIAN/control
printf '#!/bin/sh\\n${script}\\n' >sample/DEBIAN/postinst; chmod 755 sample/DEBIAN/postinst
dpkg-deb -b sample sample_${version}.deb
${offerPackages('ts-play')}`);

/** Upgrades two hosts, while the host between them is down. */
export function describePatch(workstation: Workstation): void {
  describe('patch', () => {
    before(async () => {
      await lab('kill', DOWN);
      await publish(1, 'true');
      await onHosts('dpkg -i /srv/updates/sample_1.deb && touch /run/same-boot');
      await publish(2, 'touch /run/reboot-required');
      await workstation.init('patch', INVENTORY);
    });

    it('names the packages in a preview, and upgrades nothing', async () => {
      await workstation.tsPlay('site.ts --tags refresh', UNREACHABLE);
      const { stdout } = await workstation.ok('ts-play site.ts --check', UNREACHABLE);
      assert.match(stdout, new RegExp(`sample 1 → 2.*NO UNDO. .all (?:except ${DOWN}|2 hosts).$`, 'm'));
      assert.deepEqual(await versions(), ['1', '1']);
    });

    it('upgrades and reboots the reachable hosts @ci', async () => {
      assert.deepEqual(tasksWith('failed', await workstation.tsPlay('site.ts', UNREACHABLE)), []);
      assert.deepEqual(await versions(), ['2', '2']);
      assert.deepEqual(await haveRebooted(), ['yes', 'yes']);
    });

    it('changes nothing in a rerun @ci', async () => {
      await workstation.assertConverged(`--limit '!${DOWN}'`);
      assert.deepEqual(await haveRebooted(), ['no', 'no']);
    });

    it('installs the next update through plan and apply, without a reboot', async () => {
      await publish(3, 'true');
      await workstation.tsPlay('site.ts --tags refresh', UNREACHABLE);
      await workstation.ok(`ts-play plan site.ts --limit '!${DOWN}' -o plan.json`);
      await workstation.tsPlay('apply plan.json');
      assert.deepEqual(await versions(), ['3', '3']);
      assert.deepEqual(await haveRebooted(), ['no', 'no']);
    });

    it('fails to undo an upgrade, and names it', async () => {
      const { code, stdout } = await workstation.shell('ts-play undo --yes 2>&1');
      assert.equal(code, 2, stdout);
      assert.match(stdout, /NO UNDO: .*upgrade/);
      assert.deepEqual(await versions(), ['3', '3']);
    });

    it('stops at the first host whose upgrade fails', async () => {
      await publish(4, 'exit 1');
      const { code, stdout } = await workstation.shell('ts-play site.ts 2>&1');
      assert.notEqual(code, 0);
      assert.match(stdout, /^failed: hadoop001 /m);
      assert.deepEqual(await versions(), ['4', '3']);
    });
  });
}
