// A hosting box: each customer has an account, a key, a sudo rule, a crontab, a directory and a service.
import assert from 'node:assert/strict';
import {
  authorizedKey,
  command,
  cron,
  definePlay,
  directory,
  file,
  loadInventory,
  type Playbook,
  pruned,
  type RunEvent,
  type RunOptions,
  restart,
  run,
  service,
  sh,
  type TaskList,
  unpruned,
  user,
} from '../../../lib/index.ts';
import { saidIn } from '../../features/undo/world.ts';
import { LAB, on } from '../support/lab.ts';

const HOST = 'hadoop001';
export const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC';

export const host = (script: string) => on(HOST, script);

/** All names of the specs begin with `zz`. */
export const reset = () =>
  host(`systemctl stop 'zz*'; rm -f /etc/systemd/system/zz* /etc/systemd/system/*/zz*; systemctl daemon-reload
for name in $(grep -o '^zz[^:]*' /etc/passwd); do userdel -f "$name"; done
for name in $(grep -o '^zz[^:]*' /etc/group); do groupdel "$name"; done
sed -i /^zz/d /etc/subuid /etc/subgid
rm -rf /home/zz* /srv/zz* /etc/sudoers.d/zz* /var/spool/cron/crontabs/zz* /var/lib/ts-play /var/lib/ts-play-pruned`);

export const accountOf = (name: string, options = {}): TaskList => [
  user({ name, shell: '/bin/sh' }, options),
  authorizedKey({ user: name, key: `${KEY} ${name}` }, options),
  file(
    { path: `/etc/sudoers.d/${name.replace('.', '+')}`, content: `${name} ALL=(ALL) ALL\n`, mode: '0440' },
    options,
  ),
  cron({ name: 'report', user: name, schedule: '@daily', run: 'true' }, options),
];

export const serviceOf = (name: string, options = {}): TaskList => [
  directory({ path: `/srv/${name}`, owner: name, mode: '0700' }, options),
  unpruned(command({ run: sh`echo data >/srv/${name}/db`, creates: `/srv/${name}/db` }, options)),
  file(
    {
      path: `/etc/systemd/system/${name}.service`,
      content: `[Service]\nUser=${name}\nExecStart=/bin/sleep 9999\n[Install]\nWantedBy=multi-user.target\n`,
    },
    { ...options, notify: restart(name) },
  ),
  service({ name, state: 'started', enabled: true }, options),
];

export const block = (name: string, people: readonly string[], of: (name: string) => TaskList, more = {}) =>
  pruned({ name, tasks: people.map((each) => of(each)), ...more });

export async function perform(playbook: Playbook, options: Partial<RunOptions> = {}) {
  const events: RunEvent[] = [];
  const login = { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' };
  const inventory = await loadInventory({ all: { hosts: { [HOST]: login } } });
  const onEvent = (event: RunEvent) => void events.push(event);
  const { exitCode } = await run(playbook, { inventory, undo: true, onEvent, ...options });
  return { exitCode, events, said: saidIn(events) };
}

export const play = (tasks: TaskList, options?: Partial<RunOptions>) =>
  perform({ name: 'box', plays: [definePlay({ name: 'box', hosts: 'all', tasks })] }, options);

export async function succeeds(running: ReturnType<typeof perform>): ReturnType<typeof perform> {
  const played = await running;
  assert.equal(played.exitCode, 0, played.said);
  return played;
}

/** The names that have an account, a sudo rule, a key or a running service, in this order. */
export const access = () =>
  host(`echo $(grep -o '^zz[^:]*' /etc/passwd | sort); echo $(ls /etc/sudoers.d | grep ^zz)
echo $(cat /home/zz*/.ssh/authorized_keys 2>/dev/null | cut -d' ' -f3 | sort)
echo $(systemctl list-units --state=active --plain --no-legend 'zz*' | cut -d. -f1 | sort); echo end`);

/** All that a removal must be able to restore. */
export const accounts = () =>
  host(`cd /etc; grep -h zz passwd shadow group subuid subgid | sort; cat /home/zz*/.ssh/authorized_keys
grep -hv '^# ' /var/spool/cron/crontabs/zz*; systemctl is-enabled zza zzb; systemctl is-active zza zzb; :`);
