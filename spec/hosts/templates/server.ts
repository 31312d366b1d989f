import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { itExcludesTheClusterFromUpdates } from '../support/automatic-updates.ts';
import { on, tasksWith } from '../support/lab.ts';
import { target } from '../support/target.ts';
import type { Workstation } from './workstation.ts';

const [HOST, NEIGHBOR] = ['hadoop001', 'hadoop002'];
export const SETTINGS = 'group_vars/servers.yml';

/** An HTTP proxy that answers every request from the host's own package repository. */
const PROXY = `from http.server import *
from urllib.parse import urlsplit
class Proxy(SimpleHTTPRequestHandler):
    def translate_path(self, url): return super().translate_path(urlsplit(url).path)
HTTPServer(("", 3128), Proxy).serve_forever()`;

const isOpenToNeighbor = async () =>
  (await on(NEIGHBOR, `curl -so /dev/null --connect-timeout 1 ${HOST}:8080; echo $?`)) === '0';

/** Sets up a host that reaches its package repository only through a proxy. */
export function describeServer(workstation: Workstation): void {
  describe('server', () => {
    before(async () => {
      await on(NEIGHBOR, `systemd-run --working-directory=/srv/ts-play-repo python3 -c '${PROXY}'`);
      await on(
        HOST,
        `echo 'deb [trusted=yes] http://mirror.invalid ./' >/etc/apt/sources.list.d/ts-play.list
systemd-run python3 -m http.server -d /srv 8080`,
      );
      await workstation.init('server', `servers: { hosts: { ${HOST}: { ansible_user: root } } }\n`);
      await workstation.ok(`echo 'proxy_url: http://${NEIGHBOR}:3128' >>${SETTINGS}`);
    });

    itSetsUpAServer(workstation, isOpenToNeighbor);
    itExcludesTheClusterFromUpdates(HOST);

    it('removes the proxy when its variable is unset', async () => {
      await workstation.ok(`sed -i 's,ssh/other,ssh/id_ed25519,; /^proxy_url/d' ${SETTINGS}`);
      await workstation.tsPlay('site.ts');
      assert.doesNotMatch(await on(HOST, 'apt-config dump'), new RegExp(NEIGHBOR));
    });
  });
}

/**
 * Adds the tests that `npm run test:platform` also runs, on a user's server.
 * @param isPortOpen whether the host's port 8080 answers from outside
 */
export function itSetsUpAServer(workstation: Workstation, isPortOpen: () => Promise<boolean>): void {
  const { host: HOST, on } = target;
  const assertAdminAccess = async () => {
    const ssh = `ssh -F ${workstation.sshConfig} -o BatchMode=yes -o UserKnownHostsFile=$HOME/.ssh/known_hosts -i ~/.ssh/id_ed25519`;
    assert.equal((await workstation.ok(`${ssh} sysadmin@${HOST} sudo -n whoami`)).stdout, 'root\n');
  };

  it('changes nothing in a dry run on a fresh host', async () => {
    const played = await workstation.tsPlay('site.ts --check --diff');
    assert.ok(tasksWith('changed', played).includes(`${HOST} | tasks | user sysadmin`));
    await on(HOST, '! id sysadmin && test ! -e /usr/sbin/ufw');
  });

  it('sets up the administrator, sshd, the firewall and unattended upgrades @ci', async () => {
    await workstation.tsPlay('site.ts');
    await assertAdminAccess();
    assert.match(await on(HOST, 'sshd -T'), /^x11forwarding no$/m);
    assert.match(
      await on(HOST, 'test -x /usr/bin/unattended-upgrade && apt-config dump'),
      /Unattended-Upgrade "1"/,
    );
    assert.equal(await isPortOpen(), false);
    await workstation.assertConverged();
  });

  it('removes the access of a person who leaves the team @ci', async () => {
    await on(HOST, 'groupadd shifts-the-gids');
    await workstation.ok(`echo "team: { dev.one: [$(cat ~/.ssh/id_ed25519.pub)] }" >team.yml`);
    await workstation.tsPlay('site.ts -e @team.yml');
    assert.equal(await on(HOST, 'runuser -u dev.one -- sudo -n whoami'), 'root');
    const { code, stdout } = await workstation.shell('ts-play drift site.ts');
    assert.deepEqual([code, /REMOVE: +user dev.one/.test(stdout)], [2, true]);
    await workstation.tsPlay('site.ts');
    const left =
      'id dev.one 2>/dev/null; grep -rl dev.one /etc/sudoers.d; wc -l </home/dev.one/.ssh/authorized_keys';
    assert.equal(await on(HOST, `set +e; ${left}`), '0');
    await workstation.ok("sed 's/{ dev.one\\(.*\\) }/{ dev.two\\1, dev.one\\1 }/' -i team.yml");
    // useradd warns that the home of the returning person exists.
    assert.equal((await workstation.shell('ts-play site.ts -e @team.yml')).code, 0);
    assert.equal(await on(HOST, 'stat -c %U:%G /home/dev.*'), 'dev.one:dev.one\ndev.two:dev.two');
    assert.match((await workstation.ok('ts-play site.ts 2>&1', 2)).stdout, /--confirm-removal team/);
    await workstation.tsPlay('site.ts --confirm-removal team');
  });

  it('reports and repairs drift', async () => {
    await on(HOST, 'ufw disable');
    assert.match((await workstation.ok('ts-play drift site.ts', 2)).stdout, /firewall/);
    await workstation.tsPlay('site.ts');
    assert.equal(await isPortOpen(), false);
  });

  it('opens a port through plan and apply, and closes it with undo', async () => {
    await workstation.ok(`sed -i 's/443/443, 8080/' ${SETTINGS}; ts-play plan site.ts -o plan.json`);
    await workstation.tsPlay('apply plan.json');
    await until(isPortOpen, Boolean, 30);
    await workstation.tsPlay('undo --yes');
    assert.equal(await isPortOpen(), false);
  });

  it('closes a port that leaves the list, also through a plan', async () => {
    await workstation.tsPlay('site.ts');
    await until(isPortOpen, Boolean, 30);
    await workstation.ok(`sed -i 's/, 8080//' ${SETTINGS}; ts-play plan site.ts -o plan.json`);
    await workstation.tsPlay('apply plan.json');
    assert.equal(await isPortOpen(), false);
    await workstation.assertConverged();
  });

  it('rolls back a key that would lock the administrator out', async () => {
    await workstation.ok(`ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/other; sed -i s/id_ed25519/other/ ${SETTINGS}
sed -i 's/within: 60/within: 10/' site.ts`);
    const { code, stdout } = await workstation.shell('ts-play site.ts 2>&1');
    assert.equal(code, 2, stdout);
    assert.match(stdout, /key of sysadmin.*the host has reverted the changes/s);
    await assertAdminAccess();
  });
}
