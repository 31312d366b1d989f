import { builtinConnections } from '../../connection/builtin.ts';
import { NAMES } from '../../connection/known-vars.ts';
import { inventorySchema } from '../../inventory/yaml/schema.ts';
import type { RoleVars } from '../project/role-vars.ts';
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

const whole = (maximum: number): JsonSchema => ({ type: 'integer', minimum: 1, maximum });
const flag: JsonSchema = { type: 'boolean' };

/** What editors show for connection variables. All others are strings without a description. */
const KNOWN: Readonly<Record<string, JsonSchema>> = {
  ansible_connection: {
    description: 'How to reach the host.',
    type: 'string',
    examples: builtinConnections.map(({ names }) => names[0]),
  },
  ansible_host: { description: 'The address to connect to, if it is not the name of the host.' },
  ansible_port: { description: 'The port of the SSH server.', ...whole(65_535) },
  ansible_user: { description: 'The user to log in as.' },
  ansible_password: { description: 'The password to log in with.' },
  ansible_ssh_private_key_file: { description: 'The private key to log in with, on the controller.' },
  ansible_ssh_private_key_passphrase: { description: 'The passphrase of the private key.' },
  ansible_host_key_checking: { description: 'Whether unknown host keys are rejected.', ...flag },
  ansible_ssh_host_key_checking: { description: 'Whether unknown host keys are rejected.', ...flag },
  ansible_ssh_common_args: { description: 'Options of ssh, such as -o ConnectTimeout=5.' },
  ansible_timeout: { description: 'The connection timeout, in seconds.', ...whole(86_400) },
  ansible_ssh_retries: { description: 'How often to retry the first login.', type: 'integer', minimum: 0 },
  ansible_become: { description: 'Whether tasks run as another user.', ...flag },
  ansible_become_user: { description: 'The user that runs the tasks; default root.' },
  ansible_become_method: { description: 'The program that changes the user.' },
  ansible_become_password: { description: 'The password for become.' },
  ansible_group_priority: {
    description:
      'Among groups of the same depth, the variables of the group with the highest priority count.',
    type: 'integer',
  },
};

/** The schemas of all supported connection variables, by name. */
function connectionVars(): Readonly<Record<string, JsonSchema>> {
  return Object.fromEntries(
    Object.values(NAMES)
      .flat()
      .map((name) => [name, KNOWN[name] ?? { description: 'A connection variable, as in Ansible.' }]),
  );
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
