// How the tasks that set owners in one database relate to each other.
import type { Resource } from '../../index.ts';
import { locationOf, type PostgresServer } from './server.ts';

const KIND = 'PostgreSQL owners';

/** What one task wants. */
export type Ownership = {
  readonly owner: string;
  readonly schema?: string | undefined;
  readonly from?: string | undefined;
  /** The objects in the schema keep their owners. */
  readonly isSchemaOnly?: true | undefined;
};

interface Place {
  readonly database: string;
  readonly server?: PostgresServer | undefined;
}

const idOf = ({ database, server }: Place) => `in ${database}${locationOf(server)}`;

/** Whether the task would take an object of this owner in this schema. */
export function takes(
  { owner: wanted, schema, from }: Ownership,
  place: string | undefined,
  owner: string,
): boolean {
  return owner !== wanted && (from ?? owner) === owner && (schema ?? place) === (place ?? schema);
}

export function ownershipResource(place: Place, own: Ownership): Resource {
  return {
    kind: KIND,
    id: idOf(place),
    state: own,
    tolerates(_, state) {
      const other = state as Ownership;
      return !(takes(own, other.schema, other.owner) && takes(other, own.schema, own.owner));
    },
    repair: 'give both tasks the same owner, or limit postgresOwner with schema or from',
  };
}

/** What a resource says about the owners in this database. */
export function ownershipIn({ kind, id, state }: Resource, place: Place): Ownership | undefined {
  return kind === KIND && id === idOf(place) ? (state as Ownership) : undefined;
}
