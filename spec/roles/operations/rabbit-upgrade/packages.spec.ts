import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { packageTransaction } from '../../../../lib/index.ts';
import { install } from '../../../../roles/operations/rabbit-upgrade/packages.ts';
import { inEveryShell } from '../../../support/sandbox.ts';

inEveryShell('the installation of packages', (box) => {
  const COOKIE = '/var/lib/rabbitmq/.erlang.cookie';
  const POLICY = '/usr/sbin/policy-rc.d';

  it('keeps the cookie that the package replaces, and lets the package start no broker', async () => {
    box().rebase('/var/lib/rabbitmq', '/usr/sbin/');
    for (const path of [COOKIE, POLICY]) mkdirSync(dirname(box().path(path)), { recursive: true });
    writeFileSync(box().path(COOKIE), 'ABCDEFGHIJKLMNOPQRST');
    for (const name of ['dpkg', 'systemctl', 'chown']) box().standIn(name);
    box().standIn('apt-mark', '[ "$1" != showhold ] || echo rabbitmq-server');
    // As Debian's package does.
    box().standIn(
      'apt-get',
      `sh @ROOT@${POLICY} rabbitmq-server restart; echo "$?" >@ROOT@/verdict
sh @ROOT@${POLICY} cron restart; echo "$?" >>@ROOT@/verdict
rm -f @ROOT@${COOKIE}; echo new >@ROOT@${COOKIE}`,
    );
    const { code, stderr } = await box().run(install(['rabbitmq-server=4.1.0-1']), { setE: true });
    assert.equal(code, 0, stderr);
    assert.equal(readFileSync(box().path('verdict'), 'utf8'), '101\n0\n');
    assert.equal(readFileSync(box().path(COOKIE), 'utf8'), 'ABCDEFGHIJKLMNOPQRST');
    assert.ok(!existsSync(box().path(POLICY)));
    assert.deepEqual(
      box()
        .calls()
        .filter(([name]) => name === 'apt-mark')
        .at(-1),
      ['apt-mark', 'hold', 'rabbitmq-server'],
    );
  });

  it("waits for dpkg's lock, and suspends needrestart", async () => {
    for (const name of ['dpkg', 'apt-mark', 'sleep']) box().standIn(name);
    box().standIn(
      'apt-get',
      `[ -e @ROOT@/tried ] || { : >@ROOT@/tried; echo 'E: Could not get lock' >&2; exit 100; }
echo "suspended=$NEEDRESTART_SUSPEND"`,
    );
    const { code, stdout } = await box().run(packageTransaction.install(['erlang-base']), { setE: true });
    assert.deepEqual([code, stdout], [0, 'suspended=1']);
  });

  it('is possible with dnf 4 and 5, after a download', async () => {
    box().standIn('systemctl');
    // Like dnf 5, which accepts these options only after the command.
    box().standIn(
      'dnf',
      `for each; do
  case $each in
  install | upgrade) break ;;
  --downloadonly) echo "unknown argument $each" >&2; exit 2 ;;
  esac
done`,
    );
    for (const script of [
      packageTransaction.download(['rabbitmq-server=4.1.0-1']),
      install(['/srv/x-1-1.noarch.rpm']),
    ]) {
      const { code, stderr } = await box().run(script, { setE: true });
      assert.equal(code, 0, stderr);
    }
    const words = box()
      .calls()
      .filter(([name]) => name === 'dnf')
      .map((call) => call.filter((word) => !/^(dnf|-y|--setopt)/.test(word)).join(' '));
    assert.deepEqual(words, [
      'upgrade --downloadonly rabbitmq-server-4.1.0-1',
      'install /srv/x-1-1.noarch.rpm',
    ]);
  });
});
