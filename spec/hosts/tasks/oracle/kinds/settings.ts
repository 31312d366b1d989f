import { authorizedKey, cron, hostname, lines, mount, sh, timezone } from '../../../../../lib/index.ts';
import { chance, pick } from '../../../../oracle/random.ts';
import { publicKey } from '../../../../support/local-contract.ts';
import { resetSettings } from '../../everyday/settings.ts';
import { RESET, ROOT } from '../../world.ts';
import type { Kind } from '../kind.ts';
import { maybe } from '../paths.ts';

export const cronKind: Kind = {
  name: 'cron',
  weight: 5,
  reset: resetSettings,
  shows: sh`for user in root games; do crontab -u $user -l 2>&1 || :; done; cat /etc/cron.d/zz 2>&1 || :`,
  make(random) {
    const [user, file] = [pick(random, ['root', 'games']), maybe(random, ['zz'])];
    const time = `0 2 31 2 * ${file ? `${user} ` : ''}`;
    const text = [
      'a=old\n',
      '# note\n',
      `#Ansible: a\n${time}true\n`,
      `#Ansible: a b\n#${time}true\n`,
      `${time}true \\%\n`,
    ]
      .filter(() => chance(random, 0.5))
      .join('');
    const same = { name: 'a', user, state: maybe(random, ['absent'], 0.3) };
    const [run, minute, disabled] = [
      pick(random, ['true', 'true \\%']),
      pick(random, ['0', '0', '*/5']),
      chance(random, 0.2),
    ];
    const env = chance(random, 0.2);
    return {
      given: lines(
        text !== '' && sh`printf %s ${text} ${file ? sh`>/etc/cron.d/zz` : sh`| crontab -u ${user} -`}`,
      ),
      ansible: {
        module: 'cron',
        args: { ...same, cron_file: file, job: run, env, minute, hour: '2', day: '31', month: '2', disabled },
      },
      tasks: () =>
        cron({
          ...same,
          file,
          ...(env ? { value: run } : { schedule: `${minute} 2 31 2 *`, run, disabled }),
        }),
    };
  },
  deliberate: {
    '`cron` keeps an unrelated command below its marker if the managed command is on another line': ({
      args,
      before,
    }) =>
      args['job'] === 'true \\%' &&
      !args['env'] &&
      /#Ansible: a\n.* true\n[\s\S]* true \\%/.test(before['shows'] ?? ''),
  },
};

export const authorizedKeyKind: Kind = {
  name: 'authorizedKey',
  weight: 4,
  reset: sh`rm -rf ~games/.ssh`,
  // The order of keys has no meaning.
  shows: sh`if [ -s ~games/.ssh/authorized_keys ]; then cd ~games/.ssh; stat -c '%U:%G %a' . *; sort authorized_keys; fi`,
  make(random) {
    const keys = () =>
      [1, 2, 3]
        .filter(() => chance(random, 0.5))
        .map(
          (number) =>
            `${pick(random, ['', '', 'no-pty '])}${publicKey(number)} ${pick(random, ['a', 'b c'])}`,
        )
        .join('\n');
    const [old, state, options] = [
      keys(),
      maybe(random, ['absent'], 0.3),
      maybe(random, ['restrict,command="a, b"']),
    ];
    const same = {
      user: 'games',
      key: keys() || `${publicKey(4)} d`,
      state,
      exclusive: !state && chance(random, 0.3),
      comment: maybe(random, ['new'], 0.2),
    };
    return {
      given: lines(
        old !== '' &&
          sh`cd ~games; umask 077; mkdir .ssh; echo ${old} >.ssh/authorized_keys; chown -R games: .ssh`,
      ),
      ansible: { module: 'ansible.posix.authorized_key', args: { ...same, key_options: options } },
      tasks: () => authorizedKey({ ...same, options }),
    };
  },
};

export const mountKind: Kind = {
  name: 'mount',
  weight: 2,
  reset: lines(resetSettings, RESET),
  shows: sh`cat /etc/fstab; findmnt -nro FSTYPE,OPTIONS -M ${ROOT}/m || :`,
  make(random) {
    const path = `${ROOT}/m`;
    const line = sh`printf '# a\ntmpfs\t%s tmpfs size=1m 0 0\n# z\n' ${path} >/etc/fstab; mkdir m`;
    const state = pick(random, ['mounted', 'mounted', 'present', 'unmounted', 'absent'] as const);
    const options = pick(random, ['size=1m', 'size=2m,noexec', 'ro,size=1m']);
    return {
      given: pick(random, [sh`:`, line, sh`${line}; mount ${path}`]),
      ansible: {
        module: 'ansible.posix.mount',
        args: { path, state, src: 'tmpfs', fstype: 'tmpfs', opts: options },
      },
      tasks: () => mount({ path, state, source: 'tmpfs', type: 'tmpfs', options }),
    };
  },
};

export const hostnameKind: Kind = {
  name: 'hostname',
  weight: 1,
  reset: resetSettings,
  shows: sh`uname -n; cat /etc/hostname`,
  make(random) {
    const any = () => pick(random, ['zz1', 'zz-2.example.org']);
    const name = any();
    return {
      given: sh`hostname ${any()}; echo ${any()} >/etc/hostname`,
      ansible: { module: 'hostname', args: { name } },
      tasks: () => hostname({ name }),
    };
  },
};

export const timezoneKind: Kind = {
  name: 'timezone',
  weight: 1,
  reset: sh`${resetSettings}; systemctl stop systemd-timedated; systemctl reset-failed`,
  shows: sh`readlink -f /etc/localtime`,
  make(random) {
    const name = pick(random, ['Etc/UTC', 'Europe/Berlin', 'Etc/GMT+3', 'Europe/Nowhere']);
    return {
      given: sh`:`,
      ansible: { module: 'community.general.timezone', args: { name } },
      tasks: () => timezone({ name }),
    };
  },
};
