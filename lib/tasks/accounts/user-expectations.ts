// The conditions on the output of a user's probe, for change sequences.
import { isDeepStrictEqual } from 'node:util';
import type { Expectation } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { expiryOf, expiryOption } from './expiry.ts';
import { groupsOf } from './user-fact.ts';
import type { UserState, UserWant } from './user-state.ts';

const ANY = sh`*`;

/** Holds if the task needs no change. Undefined for a group that `id` prints under another name. */
export function expectedUser(want: UserWant, { aliases }: UserState): Expectation | undefined {
  if (want.state === 'absent') return sh`absent`;
  if (aliases?.size || groupsOf(want).some((name) => /^\d+$/.test(name))) return undefined;
  const expiry = expiryOf(want);
  const rest = [
    ...(want.passwordHash === undefined ? [] : ['\npassword same']),
    ...(expiry === undefined ? [] : [`\nexpires ${expiryOption(expiry)[1]}`]),
  ].join('');
  return accountTest(want, want.createHome ? sh`home${rest}` : sh`home${rest} | homeless${rest}`);
}

/** Holds if the account is as it was found, and earlier tasks have created the groups that it lacked. */
export function assumedUser(want: UserWant, state: UserState, found: UserState): Expectation | undefined {
  const { account, aliases, isFormer } = found;
  if (want.state === 'absent' || isFormer || aliases?.size) return undefined;
  const gids = groupsOf(want)
    .filter((name) => !account?.groups.includes(name))
    .reduce((all, name) => sh`${all}${'\ngid '}[0-9]*${` ${name}`}`, sh``);
  if (!account) return state.account ? undefined : sh`absent${gids}`;
  const isPlain = (want.password ?? want.passwordHash ?? want.expires) === undefined;
  if (!isPlain || !isDeepStrictEqual(state.account, account)) return undefined;
  return accountTest({ ...account, onlyGroups: true }, sh`${account.hasHome ? 'home' : 'homeless'}${gids}`);
}

/** @param rest the patterns for the lines after those of `getent` and `id` */
function accountTest(
  { uid, comment, home, shell, group, groups, onlyGroups }: Omit<UserWant, 'name'>,
  rest: Script,
): Expectation {
  const must = (word: Script, pattern: Script) => sh`case ${word} in ${pattern}) ;; *) exit 1 ;; esac`;
  const named = (groups ?? []).map((name) => sh`*${`(${name})`}`);
  const allowed = named.reduce((all, each) => sh`${all} | ${each}`, sh`"$primary"`);
  return {
    test: lines(
      sh`IFS=${'\n'}; set -f
# shellcheck disable=SC2086
set -- $answer
row=$1 ids=\${2#* gid=}; shift 2
ids=\${ids% context=*}; primary=\${ids%% groups=*} ids=\${ids#* groups=}`,
      must(sh`"$row"`, sh`*:*:${uid ?? ANY}:*:${comment ?? ANY}:${home ?? ANY}:${shell ?? ANY}`),
      must(sh`"$*"`, rest),
      group !== undefined && must(sh`"$primary"`, sh`*${`(${group})`}`),
      ...named.map((each) => must(sh`"$ids"`, sh`${each}*`)),
      groups && onlyGroups && sh`IFS=,; for each in $ids; do ${must(sh`"$each"`, allowed)}; done`,
    ),
  };
}
