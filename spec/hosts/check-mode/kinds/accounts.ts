import { chance, oneOf, pick, type Random, some } from '../../../oracle/random.ts';
import type { Bare } from '../make-case.ts';
import { GROUPS, ROOT, USERS } from '../world.ts';
import { maybe } from './files.ts';

const HOMES = [`${ROOT}/home1`, `${ROOT}/home2`, '/nonexistent'];
const SHELLS = ['/bin/sh', '/bin/bash', '/usr/sbin/nologin'];

/** A task about a user or a group. */
export function accounts(random: Random): Bare {
  const name = pick(random, USERS);
  return oneOf<Bare>(random, [
    () => ({
      type: 'group',
      want: {
        name: pick(random, [...GROUPS, 'case1']),
        ...maybe<unknown>(random, { gid: () => pick(random, [4001, 4002]), system: () => true }),
      },
    }),
    () => ({ type: 'group', want: { name: pick(random, GROUPS), state: 'absent' } }),
    () => ({ type: 'user', want: { name, state: 'absent', ...maybe(random, { removeHome: () => true }) } }),
    () => user(random, name),
    () => user(random, name),
    () => user(random, name),
  ]);
}

function user(random: Random, name: string): Bare {
  return {
    type: 'user',
    want: {
      name,
      ...maybe<unknown>(random, {
        uid: () => pick(random, [4001, 4002]),
        group: () => pick(random, [...GROUPS, 'nogroup']),
        groups: () => some(random, [...GROUPS, 'games', 'audio'], 0.4),
        home: () => pick(random, HOMES),
        createHome: () => chance(random, 0.5),
        shell: () => pick(random, SHELLS),
        comment: () => pick(random, ['', 'A case', 'Änne']),
        system: () => true,
        onlyGroups: () => true,
      }),
    },
  };
}

/** A command that creates a user or a group. */
export function accountStart(random: Random): string {
  const user = pick(random, USERS);
  const group = pick(random, GROUPS);
  return oneOf(random, [
    () => `groupadd -g ${pick(random, [4001, 4002])} ${group}`,
    () => `groupadd ${group}`,
    () => `useradd -M -d ${pick(random, HOMES)} -s ${pick(random, SHELLS)} ${user}`,
    () => `useradd -m -d ${pick(random, HOMES)} -u ${pick(random, [4001, 4002])} ${user}`,
    () => `usermod -a -G ${pick(random, [...GROUPS, 'games'])} ${user}`,
  ]);
}
