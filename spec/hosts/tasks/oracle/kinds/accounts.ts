import { group, lines, type Script, sh, user } from '../../../../../lib/index.ts';
import { chance, pick, type Random, some } from '../../../../oracle/random.ts';
import { resetAccounts } from '../../system.ts';
import { ROOT } from '../../world.ts';
import type { Kind } from '../kind.ts';
import { maybe, refusal } from '../paths.ts';

const GROUPS = ['zza', 'zzb', 'zzc'];
const HOME = `${ROOT}/home`;
const accounts = {
  reset: resetAccounts,
  shows: sh`grep -h ^zz /etc/passwd /etc/group /etc/gshadow; grep ^zz /etc/shadow | cut -d: -f2,4-`,
};

function startingAccounts(random: Random, hasUser: boolean): Script {
  const options = some(random, [['-m'], ['-g', 'zza'], ['-c', 'Z,,,'], ['-p', '$6$a$b']], 0.5).flat();
  return lines(
    sh`printf '%s:x:%s:\n' zza 4701 zzb 4702 zzc 4703 >>/etc/group; printf '%s:!::\n' ${GROUPS} >>/etc/gshadow`,
    hasUser
      ? sh`useradd -d ${HOME} ${options} -G ${some(random, GROUPS, 0.4).join()} zzu`
      : maybe(random, [sh`groupadd zzu`, sh`mkdir home`], 0.3),
  );
}

export const userKind: Kind = {
  name: 'user',
  weight: 10,
  ...accounts,
  make(random) {
    const hasUser = chance(random, 0.65);
    const given = startingAccounts(random, hasUser);
    if (chance(random, 0.15)) {
      const [same, remove] = [{ name: 'zzu', state: 'absent' } as const, chance(random, 0.5)];
      return {
        given,
        ansible: { module: 'user', args: { ...same, remove } },
        tasks: () => user({ ...same, removeHome: remove }),
      };
    }
    const same = {
      name: 'zzu',
      uid: maybe(random, [4711, 4711, 4701, 1], 0.25),
      group: maybe(random, [...GROUPS, '4702', 'zzgone']),
      groups: maybe(random, [some(random, GROUPS, 0.5)], 0.6),
      home: maybe(random, [HOME, `${HOME}/`, `${ROOT}/new/home`], hasUser ? 0.3 : 1),
      shell: maybe(random, ['/bin/bash', '/usr/sbin/nologin']),
      comment: maybe(random, ['', 'Z,,,', "Zoë O'Z"]),
      system: chance(random, 0.2),
    };
    const append = same.groups !== undefined && chance(random, 0.5);
    const [createHome, password] = [chance(random, 0.5), maybe(random, ['$6$a$b', '$6$c$d', '!', '*'])];
    return {
      given,
      ansible: { module: 'user', args: { ...same, append, password, create_home: createHome } },
      tasks: () => user({ ...same, onlyGroups: same.groups && !append, passwordHash: password, createHome }),
    };
  },
  deliberate: {
    'a new user gets an existing group with the same name': ({ key, ours, ansible }) =>
      key !== 'status' && ours.state[key] === ansible.state[key]?.replace(/:100\b/, ':4704'),
    'the primary group counts as one of `groups`': ({ key, ours, ansible }) => {
      const primary = GROUPS[Number(ours.state['shows']?.split(':')[3]) - 4701];
      const [own, other] = [ours, ansible].map(({ state }) =>
        state['shows']?.replace(new RegExp(`^(${primary}:.*)zzu$`, 'gm'), '$1'),
      );
      return key === 'shows' && own === other;
    },
    "a user that can't be created gets no home": (each) =>
      each.ansible.status === 'failed' && refusal(/useradd/)(each),
  },
};

export const groupKind: Kind = {
  name: 'group',
  weight: 4,
  ...accounts,
  make(random) {
    const args = {
      name: pick(random, [...GROUPS, 'zzu', 'zznew']),
      gid: maybe(random, [4701, 4711, 4712, 0]),
      system: chance(random, 0.3),
      state: maybe(random, ['absent'], 0.3),
    };
    return {
      given: startingAccounts(random, chance(random, 0.7)),
      ansible: { module: 'group', args },
      tasks: () => group(args),
    };
  },
};
