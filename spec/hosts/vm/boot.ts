import assert from 'node:assert/strict';
import {
  confirmed,
  file,
  mount,
  reboot,
  reload,
  requireReboot,
  sh,
  sysctl,
  type Task,
} from '../../../lib/index.ts';
import { assertNoChanges } from '../../../lib/testing/index.ts';
import { ask, type Machine, PATIENCE } from './machine.ts';
import { errorsOf, playOn } from './play.ts';

const [SOURCE, POINT] = ['/var/zzdata', '/srv/zz/data'];
const BOOT_ID = sh`cat /proc/sys/kernel/random/boot_id`;

export function describeBoot(machine: () => Machine): void {
  const play = (tasks: readonly Task[]) => playOn(machine(), tasks);

  it('reverts a change that locks the run out', async () => {
    const path = '/etc/ssh/sshd_config.d/00-zz.conf';
    const closed = file({ path, content: 'AllowUsers root\n' }, { notify: reload('ssh') });
    assert.match(errorsOf(await play(confirmed({ within: 300, tasks: [closed] }))), /the host has reverted/);
    const again = await play([file({ path, state: 'absent' })]);
    assert.equal(again.exitCode, 0, errorsOf(again));
    assertNoChanges(again);
  });

  it('gets no line for a mount that the policy would deny at the next boot', async () => {
    const [source, path] = ['/var/zz$image', '/srv/zz/image'];
    await ask(machine(), sh`truncate -s 8M ${source}; mke2fs -q ${source}`);
    const tasks = [mount({ path, source, type: 'ext2', options: 'loop,ro' })];
    assert.match(errorsOf(await play(tasks)), /failed to setup loop device.*SELinux.*mount_loopback_t/);
    assert.equal(await ask(machine(), sh`findmnt ${path} || grep zz /etc/fstab || :`), '');
    await ask(machine(), sh`chcon -t mount_loopback_t ${source}`);
    const played = await play(tasks);
    assert.equal(played.exitCode, 0, errorsOf(played));
  });

  it('keeps the password of a failed mount out of the journal', async () => {
    const options = 'size=1m,password=Zz4711';
    assert.match(
      errorsOf(await play([mount({ path: '/srv/zz/no', source: 'tmpfs', type: 'tmpfs', options })])),
      /not mounted/,
    );
    assert.equal(
      await ask(machine(), sh`journalctl --sync; journalctl -o export | grep -ac Zz4711 || :`),
      '0',
    );
  });

  it('has its mounts and kernel settings again after a reboot', async () => {
    const first = await ask(machine(), sh`mkdir ${SOURCE}; ${BOOT_ID}`);
    const tasks = [
      mount({ path: POINT, source: SOURCE, type: 'none', options: 'bind,nodev' }),
      mount({ path: `${POINT}/memory`, source: 'tmpfs', type: 'tmpfs', options: 'noexec,size=1m' }),
      file({ path: `${POINT}/kept`, content: 'on the disk' }),
      sysctl({ name: 'net.ipv4.tcp_keepalive_time', value: 321 }),
      // The hosts of a lab can't set this one.
      sysctl({ name: 'vm.swappiness', value: 7 }, { notify: requireReboot }),
      reboot({ within: PATIENCE }),
    ];
    const played = await play(tasks);
    assert.equal(played.exitCode, 0, errorsOf(played));
    const [id, ...state] = (
      await ask(
        machine(),
        sh`${BOOT_ID}; getenforce; sysctl -n vm.swappiness net.ipv4.tcp_keepalive_time
findmnt -Rnro FSTYPE,VFS-OPTIONS ${POINT}; cat ${POINT}/kept; echo; findmnt -nro FSTYPE /srv/zz/image`,
      )
    ).split('\n');
    assert.notEqual(id, first);
    assert.deepEqual(state, [
      'Enforcing',
      '7',
      '321',
      'ext4 rw,nodev,relatime',
      'tmpfs rw,noexec,relatime',
      'on the disk',
      'ext2',
    ]);
    assertNoChanges(await play(tasks));
  });
}
