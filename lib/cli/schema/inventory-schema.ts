import { inventorySchema } from '../../inventory/yaml/schema.ts';
import type { RoleVars } from '../project/role-vars.ts';
import { connectionVars } from './connection-vars.ts';
import { type JsonSchema, valueSchema } from './value-schema.ts';

const DRAFT = 'http://json-schema.org/draft-07/schema#';

/** What a project uses. */
export interface Used {
  readonly roles: readonly RoleVars[];
  /** Names of groups that its playbooks or its inventory have: editors suggest them. */
  readonly groups: readonly string[];
}

/** The schema of an inventory file: its groups and hosts, with the variables of roles and of connections. */
export function schemaOfInventory({ roles, groups }: Used): JsonSchema {
  const { group } = inventorySchema.definitions;
  const { hosts, vars, children } = group.properties;
  const ofVars = { $ref: '#/definitions/vars' };
  const known = Object.fromEntries(groups.map((name) => [name, { $ref: '#/definitions/group' }]));
  return {
    ...inventorySchema,
    properties: { all: { $ref: '#/definitions/group' }, ...known },
    definitions: {
      group: {
        ...group,
        properties: {
          hosts: { ...hosts, additionalProperties: ofVars },
          vars: { ...ofVars, description: vars.description },
          children: { ...children, properties: known },
        },
      },
      vars: varsSchema(roles),
    },
  };
}

/** The schema of a file in `group_vars` or `host_vars`. */
export function schemaOfVars({ roles }: Used): JsonSchema {
  return { $schema: DRAFT, title: 'ts-play variables', ...varsSchema(roles) };
}

/**
 * Variables can have any name, except those that a run refuses: unknown names with the prefix of a role. Former names are
 * accepted without a suggestion.
 */
function varsSchema(roles: readonly RoleVars[]): JsonSchema {
  const ofRoles = roles.flatMap(({ vars }) => Object.entries(vars.properties));
  const properties = Object.fromEntries(ofRoles.map(([name, schema]) => [name, valueSchema(schema)]));
  const former = ofRoles.flatMap(([, { formerly = [] }]) => formerly);
  const known = [...Object.keys(properties), ...former];
  return {
    description: 'a map of variables',
    type: ['object', 'null'],
    properties: { ...connectionVars(), ...properties },
    patternProperties: Object.fromEntries(
      roles.filter(({ prefix }) => prefix !== '').map((role) => [unknownNames(role, known), false]),
    ),
  };
}

/** A pattern for the names that have a role's prefix, but belong neither to it nor to a role with a longer prefix. */
function unknownNames({ prefix, otherPrefixes = [] }: RoleVars, known: readonly string[]): string {
  const names = known
    .filter((name) => name.startsWith(prefix))
    .map((name) => `${name.slice(prefix.length)}$`);
  const longer = otherPrefixes.map((other) => other.slice(prefix.length));
  const others = [...names, ...longer];
  return others.length === 0 ? `^${prefix}` : `^${prefix}(?!${others.join('|')})`;
}
