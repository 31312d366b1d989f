// Reads the values that `undo` restores. Changes that share a psql also share a record, which is read before the first of them.
import { type JointRead, type Pending, predicted, type Restorable } from '../../index.ts';
import { resourceOf } from './catalog.ts';
import { type PostgresServer, psql } from './server.ts';
import { ask, type Connection, connectTo, sessions } from './session.ts';
import { BEGIN, literal, outsideTransaction, type Sql } from './sql.ts';

type Read = Pick<Restorable, 'read' | 'joint'>;

interface Item extends Connection {
  readonly sql: Sql;
  readonly moves: boolean;
}

const script: JointRead['script'] = (items, record) =>
  sessions(items as readonly Item[], ({ sql }, index, connect) =>
    record(index, ask([...connect, BEGIN, ...sql, 'COMMIT;'])),
  );

/** @param moves whether the SQL connects to another database */
export function readOf({ server, database }: Connection, sql: Sql, moves = false): Read {
  const item: Item = { server, database, sql, moves };
  return { read: psql(server, sql, database), joint: { item, script } };
}

/** The template of a database that an earlier task creates. */
export function templateOf(
  { server, database }: { readonly server?: PostgresServer | undefined; readonly database: string },
  pending: readonly Pending[],
): string | undefined {
  const { kind, id } = resourceOf('database', database, server);
  return predicted(pending, kind, id)?.['source'] as string | undefined;
}

/** Runs the first SQL if the database exists, and otherwise the second. */
export function ifDatabase(database: string, then: Sql, otherwise: Sql): Sql {
  const exists = `SELECT EXISTS (SELECT FROM pg_database WHERE datname = ${literal(database)}) AS has_database \\gset`;
  return [exists, '\\if :has_database', ...then, '\\else', ...otherwise, '\\endif'];
}

/**
 * As {@link readOf}, but until an earlier task has created the database, its template answers.
 * @param template undefined if the database exists
 * @param inTemplate0 prints the answer of the template that permits no connection
 */
export function readIn(
  { server, database }: Connection & { readonly database: string },
  template: string | undefined,
  sql: Sql,
  inTemplate0: Sql = [],
): Read {
  if (template === undefined) return readOf({ server, database }, sql);
  const at = (name: string) => [...outsideTransaction(...connectTo(name)), ...sql];
  return readOf(
    { server },
    ifDatabase(database, at(database), template === 'template0' ? inTemplate0 : at(template)),
    true,
  );
}
