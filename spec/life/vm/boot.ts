import assert from 'node:assert/strict';
import {
  confirmed,
  definePlaybook,
  file,
  mount,
  parseInventory,
  type RunResult,
  reboot,
  reload,
  requireReboot,
  run,
  sh,
  sysctl,
  type Task,
} from '../../../lib/index.ts';
import { assertNoChanges } from '../../../lib/testing/index.ts';
import { HOST } from './image.ts';
import { ask, loginVars, type Machine, PATIENCE } from './machine.ts';

const [SOURCE, POINT] = ['/var/zzdata', '/srv/zz/data'];
const BOOT_ID = sh`cat /proc/sys/kernel/random/boot_id`;

function errorsOf({ tasks }: RunResult): string {
  return JSON.stringify(tasks.flatMap(({ error }) => error ?? []));
}

export function describeBoot(machine: () => Machine): void {
  const play = (tasks: readonly Task[]) =>
    run(definePlaybook({ plays: [{ name: 'boot', hosts: 'all', become: true, tasks }] }), {
      inventory: parseInventory(
        JSON.stringify({ all: { hosts: { [HOST]: loginVars(machine()) } } }),
        'hosts.yml',
      ),
    });

  it('reverts a change that locks the run out', async () => {
    const path = '/etc/ssh/sshd_config.d/00-zz.conf';
    const closed = file({ path, content: 'AllowUsers root\n' }, { notify: reload('ssh') });
    assert.match(errorsOf(await play(confirmed({ within: 300, tasks: [closed] }))), /the host has reverted/);
    const again = await play([file({ path, state: 'absent' })]);
    assert.equal(again.exitCode, 0, errorsOf(again));
    assertNoChanges(again);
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
findmnt -Rnro FSTYPE,VFS-OPTIONS ${POINT}; cat ${POINT}/kept`,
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
    ]);
    assertNoChanges(await play(tasks));
  });
}
