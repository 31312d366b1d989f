import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { command, LAB, lab, on, tsPlay } from '../support/lab.ts';
import { copyLabKeys } from '../support/readme.ts';

export const HOST = 'hadoop001';

/** What the user needs to boot the host, to log in and to install packages, and the accounts. */
const OWN_STATE = `uname -n; cat /etc/fstab /etc/apt/sources.list.d/*; grep -r . /etc/ssh/sshd_config.d /etc/sudoers.d -h | sort; ls /home`;

/** The clone may be in a directory that only root can enter. */
const AS_USER = `mount --bind "$0" ~/clone; cd ~/work
exec setpriv --reuid=nobody --regid=nogroup --clear-groups npm --prefix ~/clone run --silent test:platform -- "$@"`;

/**
 * Starts new hosts for the current suite.
 * @param prepare runs on the first host
 * @returns a function that runs the command with these login variables as a user without root, requires its success, and returns the row
 */
export function onLab(image: string, hosts: readonly string[], prepare = ':') {
  let home: string;
  before(async () => {
    await lab('down');
    const profile = join(packageRoot, 'spec/hosts/platform-test/profile.yml');
    await lab('up', '--hosts', `${hosts.length}`, '--image', image, '--profile', profile);
    await on(HOST, `set -e; echo 'tmpfs /mnt tmpfs defaults 0 0' >>/etc/fstab; ${prepare}`);
    home = mkdtempSync(join(tmpdir(), 'ts-play-platform-'));
    for (const name of ['clone', 'work']) mkdirSync(join(home, name));
    copyLabKeys(home);
    await command(['chown', '-R', 'nobody:', home]);
  });
  after(async () => {
    await lab('down');
    rmSync(home, { recursive: true });
  });

  return async (vars: object, ...args: readonly string[]): Promise<string> => {
    const all = {
      hosts: Object.fromEntries(hosts.map((host) => [host, null])),
      vars: { ts_play_disposable: true, ...vars },
    };
    writeFileSync(join(home, 'work/hosts.yml'), JSON.stringify({ all }));
    const user = ['env', '-i', `HOME=${home}`, `PATH=${process.env.PATH}`, 'sh', '-ec', AS_USER, packageRoot];
    const enter = ['lab', 'enter', '--name', LAB, '--'];
    const before = await on(HOST, OWN_STATE);
    const { code, stdout, stderr } = await tsPlay([...enter, ...user, '-i', 'hosts.yml', ...args], {
      onLine: (line) => console.log(`    ${line}`),
    });
    assert.equal(code, 0, stderr);
    assert.equal(await on(HOST, OWN_STATE), before);
    return stdout.trim().split('\n').at(-1) ?? '';
  };
}
