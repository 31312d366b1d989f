import { builtinConnections } from '../../connection/builtin.ts';
import { NAMES } from '../../connection/known-vars.ts';
import type { JsonSchema } from './value-schema.ts';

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
export function connectionVars(): Readonly<Record<string, JsonSchema>> {
  return Object.fromEntries(
    Object.values(NAMES)
      .flat()
      .map((name) => [name, KNOWN[name] ?? { description: 'A connection variable, as in Ansible.' }]),
  );
}
