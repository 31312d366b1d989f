import type { Fact } from '../../model/fact.ts';
import { sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { passwordProbe, plainPassword, plainPasswordProbe, removalProbe } from './account.ts';
import { expiryProbe, parseExpiry } from './expiry.ts';
import { formerUserProbe } from './former-users.ts';
import type { UserState, UserWant } from './user-state.ts';

/** The account, and what else the task needs to know for its arguments. */
export function userFact(want: UserWant): Fact<UserState> {
  const { name } = want;
  const home = (want.state === 'absent' ? undefined : want.home) ?? sh`"\${h##*:}"`;
  const password = plainPassword(want);
  const plain = password ? plainPasswordProbe(name, password) : sh`:`;
  return {
    name: `user ${name}`,
    script: sh`ids=
if u=$(getent passwd ${name}); then
  printf '%s\n' "$u"
  ids=$(id ${name})
  printf '%s\n' "$ids"
  h=\${u%:*}
  if [ -d ${home} ]; then echo home; else echo homeless; fi
  ${want.state === 'absent' && want.removeHome ? removalProbe(name, sh`${home}`) : sh`:`}
  ${want.passwordHash === undefined ? plain : passwordProbe(name, want.passwordHash)}
  ${want.expires === undefined || want.state === 'absent' ? sh`:` : expiryProbe(name)}
else echo absent; ${want.state === 'absent' ? sh`:` : formerUserProbe(name)}; fi
for g in ${groupsOf(want)}; do
  case $ids in *"($g)"*) ;; *) 
    if row=$(getent group "$g"); then row=\${row%:*}; printf 'gid %s %s\n' "\${row##*:}" "$g"
    else printf 'missing %s\n' "$g"; fi ;;
  esac
done`,
    parse: (reply) => parse(reply, name),
  };
}

/** The groups that must exist. */
export function groupsOf({ group, groups = [], state }: UserWant): readonly string[] {
  return state === 'absent' ? [] : [...groups, ...(group === undefined ? [] : [group])];
}

function parse({ stdout }: Reply, name: string): UserState {
  const rows = stdout.split('\n');
  const missing = rows.flatMap((line) => /^missing (.+)$/.exec(line)?.[1] ?? []);
  const [passwd = '', id = '', home = ''] = rows;
  if (passwd === 'absent')
    return { missing, isFormer: rows.includes('former'), hasLostPassword: rows.includes('password lost') };
  if (rows.includes('password unreadable'))
    throw new Error(`can't read the password of ${name}: that needs root and a local user`);
  if (rows.includes('password incomparable'))
    throw new Error(`can't compare the password of ${name}: install perl or python3, or use passwordHash`);
  const fields = passwd.split(':');
  const groups = [...id.replace(/^.*? groups=/, '').matchAll(/\d+\(([^)]*)\)/g)].map(
    ([, group = '']) => group,
  );
  const primary = / gid=\d+\(([^)]*)\)/.exec(id)?.[1];
  if (fields.length !== 7 || !/^home(less)?$/.test(home)) {
    throw new Error(`unexpected output for user ${name}: '${stdout}'`);
  }
  const [, , uid = '', gid = '', comment = '', dir = '', shell = ''] = fields;
  const names = new Map(
    [...id.replace(/^.*? gid=/, '').matchAll(/(\d+)\(([^)]*)\)/g)].map(([, number, group]) => [
      number,
      group,
    ]),
  );
  const aliases = new Map(
    [...stdout.matchAll(/^gid (\d+) (.+)$/gm)].flatMap(([, number, wanted = '']) => {
      const printed = names.get(number);
      return printed === undefined ? [] : [[wanted, printed] as const];
    }),
  );
  const hasHome = home === 'home';
  const expires = parseExpiry(stdout, name);
  return {
    account: { uid: Number(uid), comment, home: dir, shell, group: primary ?? gid, groups, hasHome, expires },
    missing,
    aliases,
    mounts: rows.filter((row) => row.startsWith('.')),
    hasForeignHome: rows.includes('foreign home'),
    hasOtherPassword: rows.includes('password other'),
    isLocked: rows.includes('password locked'),
  };
}
