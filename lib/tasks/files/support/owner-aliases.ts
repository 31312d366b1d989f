import type { Fact } from '../../../model/fact.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { type Attributes, accountsOf } from './attributes.ts';

/** The rows of {@link idProbe}, each with the newline before it. */
export const ID_ROWS = /\nid (\d+) (user|group) (.+)/g;

/**
 * Prints the id of an account, as in `user app`, unless `stat` has printed that name in `$s`. So it starts no process for a
 * path that is right or missing.
 */
export function idProbe(account: string): Script {
  const name = account.replace(/^\w+ /, '');
  const [database, end] = account.startsWith('user') ? ['passwd', ':'] : ['group', '\n'];
  return sh`case "$s
" in *${`:${name}${end}`}*) ;; *:*)
  if row=$(getent ${database} ${name} 2>/dev/null); then row=\${row#*:*:}; printf 'id %s %s\n' "\${row%%:*}" ${account}; fi ;;
esac`;
}

/**
 * Makes a fact that uses `entryProbe` call the owner and group as the task does. `stat` prints one name for an id, but two
 * accounts may share it, and a directory accepts several spellings.
 */
export function withOwnerAliases<T>(want: Attributes, fact: Fact<T>): Fact<T> {
  const accounts = accountsOf(want);
  if (accounts.length === 0) return fact;
  return {
    ...fact,
    script: lines(sh`s=`, fact.script, ...accounts.map(idProbe)),
    joint: fact.joint && { ...fact.joint, item: [...fact.joint.item, ...accounts] },
    parse(reply) {
      const ids = new Map(
        [...reply.stdout.matchAll(ID_ROWS)].map(([, id, kind, name]) => [`${kind} ${name}`, id]),
      );
      const stdout = reply.stdout
        .replace(ID_ROWS, '')
        .replace(/^(\d+:\w+:(\d+):(\d+)):(.*):(.*)$/gm, (_, ...[numbers, uid, gid, user, group]: string[]) =>
          [
            numbers,
            ids.get(`user ${want.owner}`) === uid ? want.owner : user,
            ids.get(`group ${want.group}`) === gid ? want.group : group,
          ].join(':'),
        );
      return fact.parse({ ...reply, stdout });
    },
  };
}
