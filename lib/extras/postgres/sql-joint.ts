// Lets the guards of postgresSql share a psql, and so the changes of adjacent tasks.
import { type Joint, type JointApply, type JointItem, type JointProbe, lines, sh } from '../../index.ts';
import type { Sql } from './sql.ts';
import { inSession, userSessions } from './user-sessions.ts';
import type { Session } from './user-sql.ts';

/** A query that prints one line. */
interface Guard extends Session {
  readonly guard: Sql;
}

interface Item extends Guard {
  /** The guard's line for which the task was planned. */
  readonly found: string;
  /** `left` is the guard's line after the SQL. */
  readonly change?: { readonly sql: Sql; readonly left: string } | undefined;
}

/** The item of a joint probe holds no secret, so it only stands for its guard. */
const GUARDS = new WeakMap<JointItem, Guard>();

const GUARD_PROBE: JointProbe = {
  name: 'PostgreSQL guards',
  isSlow: true,
  script: (items) =>
    lines(
      // Only the script of a single task reports a missing psql.
      sh`command -v psql >/dev/null || exit
show() { printf '>%s\n' "$1"; }`,
      userSessions(
        items.flatMap((item) => GUARDS.get(item) ?? []),
        (each) => sh`${inSession(each, each.guard, 'show')}; echo "$status"`,
      ),
    ),
  split({ stdout }, items) {
    const replies = [];
    const rows: string[] = [];
    for (const line of stdout ? stdout.split('\n') : []) {
      if (line.startsWith('>')) rows.push(line.slice(1));
      else {
        const answer = (line === '0' && rows.pop()) || '';
        replies.push({ code: Number(line), stdout: answer, stderr: rows.splice(0).join('\n') });
      }
    }
    return replies.length === items.length ? replies : undefined;
  },
};

export function jointGuard(guard: Guard): Joint {
  const item = [guard.database];
  GUARDS.set(item, guard);
  return { probe: GUARD_PROBE, item };
}

const DEFINE = sh`keep() { answer=$1; }
show() { printf 'stderr %s %s\n' "$1" "$2"; }`;

const script: JointApply['script'] = (items, around) =>
  lines(
    DEFINE,
    userSessions(items as readonly Item[], (item, index) => {
      const { guard, found, change } = item;
      const require = (line: string) =>
        sh`${inSession(item, guard, 'keep')}; [ "$status" = 0 ] && [ "$answer" = ${line} ] || exit`;
      const report = (phase: string) => sh`echo ${phase} ${index} "$answer"`;
      const start = lines(sh`may_begin || exit`, require(found));
      if (!change) return lines(start, report('found'));
      const run = sh`${inSession(item, change.sql, `show ${index}`)}
echo apply ${index} "$status"; [ "$status" = 0 ] || exit`;
      return lines(start, around(index, lines(report('found'), run)), require(change.left), report('left'));
    }),
  );

export function jointSql(item: Item): JointApply {
  return { item, script, minimum: 1, reportsReplies: true };
}
