// Lets adjacent changes share a round trip and a psql. The server tests the state before and after each.
import { type JointApply, lines, type Script, sh, type TaskType } from '../../index.ts';
import { psql } from './server.ts';
import { ask, type Connection, sessions } from './session.ts';
import { BEGIN, literal, type Sql } from './sql.ts';

/** A superuser's change. Its conditions may be stricter than the task, which then runs its own script. */
export interface SqlChange extends Connection {
  /** A condition under which the task needs exactly this change, and has no reason to refuse it. */
  readonly found: string;
  readonly sql: Sql;
  /** A condition that holds only in the wanted state. */
  readonly left: string;
  /** Whether the SQL ends its transaction, so that a wrong result can't be rolled back. */
  readonly commits?: boolean;
  /** A pattern for the output of the task's fact that says as much as `left`. It saves a psql. */
  readonly answer?: Script;
  /** Whether it shares a script only with its like, because it and other changes may alter each other's results. */
  readonly isApart?: boolean;
}

type Item = Omit<SqlChange, 'sql'> & Partial<Pick<SqlChange, 'sql'>>;

const CAN_CHANGE = "current_setting('is_superuser')::bool AND NOT pg_is_in_recovery()";

/** A condition that holds if a query has exactly these rows, in any order. They need values that are no lists or objects. */
export function hasRows(query: string, rows: readonly object[]): string {
  const given = `${literal(JSON.stringify(rows))}::jsonb`;
  return `(SELECT count(*) = ${rows.length} AND coalesce(jsonb_agg(each), '[]') @> ${given} FROM (${query}) each)`;
}

function quitUnless(condition: string): Sql {
  return [`SELECT (${condition}) IS NOT TRUE AS differs \\gset`, '\\if :differs', '\\quit', '\\endif'];
}

function test({ server, database }: Connection, condition: string): Script {
  return sh`[ "$(${psql(server, [`SELECT ${condition};`], database)})" = t ]`;
}

/** Each change has its own transaction, which is committed only if it has the wanted result. */
const script: JointApply['script'] = (items, around) =>
  sessions(items as readonly Item[], ({ found, sql, left, commits }, index, connect) => {
    const start = [...connect, BEGIN, ...quitUnless(`${CAN_CHANGE} AND ${found}`)];
    if (!sql) return ask([...start, 'COMMIT;']);
    if (!commits) return lines(ask([...start, ...sql, ...quitUnless(left)]), around(index, ask(['COMMIT;'])));
    return lines(ask(start), around(index, ask(sql)), ask([...quitUnless(left), 'COMMIT;']));
  });

/** Only items with the same function are joined. */
const scriptApart: JointApply['script'] = (items, around) => script(items, around);

const jointOf = (item: Item): JointApply => ({
  item,
  script: item.isApart ? scriptApart : script,
  minimum: 1,
});

/** @param changeOf returns undefined for a change that is sent alone. It also gets states that need no change. */
export function withJointChanges<Want, State>(
  type: TaskType<Want, State>,
  changeOf: (want: Want, state: State) => SqlChange | undefined,
): TaskType<Want, State> {
  return {
    ...type,
    expects: (want) => (state) => {
      const change = changeOf(want, state);
      return change && (change.answer ?? { test: test(change, change.left) });
    },
    assumes(want, state) {
      const change = changeOf(want, state);
      if (!change) return undefined;
      const { sql: _, ...item } = change;
      return { test: test(item, `${CAN_CHANGE} AND ${item.found}`), joint: jointOf(item) };
    },
    apply(want, changes, state) {
      const [own, change] = [type.apply(want, changes, state), changeOf(want, state)];
      return { ...('script' in own ? own : { script: own }), joint: change && jointOf(change) };
    },
  };
}
