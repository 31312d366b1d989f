import { inputError, type PlayError } from '../util/errors.ts';
import { didYouMean } from '../util/text/nearest.ts';

const ON_THE_HOST = 'read it in a step of a role, as a fact';
const COMPUTE = 'write a literal value, or compute it in an inventory in TypeScript';

/** Why well-known filters, tests, functions and lookups of Ansible are not supported, and what to do instead. */
const REASONS = [
  {
    names:
      /^(?:ip(?:addr|v4|v6|subnet|wrap|math|4_hex)|cidr_merge|nthhost|(?:next|previous)_nth_usable|network_in_\w+|reduce_on_network|slaac|hwaddr|macaddr|in_network)$/,
    why: 'it needs a Python library for IP addresses',
    next: COMPUTE,
  },
  {
    names: /^password_hash$/,
    why: 'it needs the crypt algorithms, which Node.js does not provide',
    next: 'write the hash itself, marked with !secret; "openssl passwd -6" prints one',
  },
  {
    names: /^(?:password|random_string)$/,
    why: 'it would write a new password to a file on the controller',
    next: 'create the password once, and read it with !secret-file or !secret-command',
  },
  {
    names: /^(?:pipe|hashi_vault|vault_\w+|passwordstore|onepassword|bitwarden|aws_secret|unvault|vault)$/,
    why: 'templates cannot run commands',
    next: 'for a secret, write !secret-command and the command that prints it; for another value, use -e',
  },
  {
    names: /^(?:now|strftime|to_datetime)$/,
    why: 'each run would get a different value, and change the host again',
    next: 'write a fixed time, or set it with -e',
  },
  { names: /^json_query$/, why: 'it needs a Python library', next: 'use selectattr and map, or a loop' },
  { names: /^(?:first_found|fileglob|url|dig)$/, why: 'only text files can be read', next: COMPUTE },
  {
    names:
      /^(?:changed|change|failed|failure|succeeded|success|successful|skipped|skip|finished|started|reachable|unreachable)$/,
    why: 'it tests the result of a task, and an inventory has none',
    next: 'test it in a step of a role',
  },
  {
    names:
      /^(?:exists|file|directory|link|link_exists|mount|same_file|is_(?:dir|file|link|mount|same_file))$/,
    why: 'it tests a file on the controller',
    next: ON_THE_HOST,
  },
];

/** The error for an unknown name: its reason if Ansible has it, else the most similar name or all supported ones. */
export function unsupported(what: string, name: string, known: readonly string[]): PlayError {
  const short = name.replace(/^.*\./, '');
  const reason = REASONS.find(({ names }) => names.test(short));
  return inputError(`the ${what} "${name}" is not supported`, {
    why: reason?.why,
    next: reason?.next ?? didYouMean(name, known) ?? `the supported ones are: ${known.join(', ')}`,
  });
}
