// Reads the objects that tasks must transfer. The tasks of a database share one query.
import { type Fact, type JointItem, type JointProbe, sh } from '../../index.ts';
import { type DatabaseCatalog, databaseFact } from './catalog.ts';
import { type OwnedGroup, ownedGroups } from './owner-sql.ts';
import type { Ownership } from './ownership.ts';
import type { PostgresServer } from './server.ts';

type OwnedCatalog = DatabaseCatalog & { readonly owned?: readonly OwnedGroup[] };

/** Matches the output of {@link ownedFact} if nothing is left to transfer. */
export const NOTHING_OWNED = sh`*${'{"owned": []}'}`;

/** Prints a line for each task. */
const queryOf = (tasks: readonly Ownership[]) => [
  `SELECT to_jsonb(each) FROM (${ownedGroups(...tasks)}) each;`,
];

function ownershipOf([owner = '', schema, from]: JointItem): Ownership {
  return { owner, schema: schema || undefined, from: from || undefined };
}

function jointProbe(server: PostgresServer | undefined, database: string): JointProbe {
  return {
    name: `PostgreSQL owners ${JSON.stringify([database, { ...server, password: undefined }])}`,
    script: (items) => databaseFact(server, database, () => {}, queryOf(items.map(ownershipOf))).script,
    split(reply, items) {
      // Only the script of a single task reports a missing psql.
      if (reply.code === 127) return undefined;
      const { own = [], shared = [] } = Object.groupBy(reply.stdout.split('\n'), (line) =>
        line.startsWith('{"owned":') ? 'own' : 'shared',
      );
      return items.map((_, at) => ({ ...reply, stdout: [...shared, ...own.slice(at, at + 1)].join('\n') }));
    },
  };
}

/** As `databaseFact`, with the objects that still have another owner. */
export function ownedFact<State>(
  server: PostgresServer | undefined,
  database: string,
  ownership: Ownership,
  select: (catalog: OwnedCatalog) => State,
): Fact<State> {
  const { owner, schema = '', from = '' } = ownership;
  return {
    ...databaseFact(server, database, select, queryOf([ownership])),
    joint: { probe: jointProbe(server, database), item: [owner, schema, from] },
  };
}
