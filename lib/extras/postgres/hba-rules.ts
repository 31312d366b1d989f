// Validates the rules of a task, and turns them into lines of pg_hba.conf.
import { isIP } from 'node:net';
import { didYouMean, type Schema, Secret } from '../../index.ts';
import { type Entry, entriesOf, isCovering, isSameLogin, type Name, nameIn } from './hba-match.ts';
import { TEXT } from './server.ts';
import { validateNames } from './sql.ts';

/** A rule of `pg_hba.conf`. With an empty list, it matches nothing and is left out. */
export interface PostgresHbaRule {
  /** The kind of connection: `'local'` for a socket, `'hostssl'` for TCP with TLS, and `'host'` for any TCP. */
  readonly type: 'local' | 'host' | 'hostssl' | 'hostnossl' | 'hostgssenc' | 'hostnogssenc';
  /** Names, `'all'`, `'replication'`, `'sameuser'`, `'samerole'` or `'/regex'`. Put a name that equals a keyword in double quotes. */
  readonly database: string | readonly string[];
  /** Names, `'all'`, `'+group'` or `'/regex'`. Put a name that equals a keyword in double quotes. */
  readonly user: string | readonly string[];
  /** Networks such as `'192.0.2.7/32'`, host names, `'all'`, `'samehost'` or `'samenet'`. Required unless the type is `'local'`. */
  readonly address?: string | readonly string[] | undefined;
  /** The authentication method, such as `'scram-sha-256'`, `'peer'`, `'cert'` or `'reject'`. */
  readonly method: string;
  /** The options of the method, such as `{ map: 'staff' }`. */
  readonly options?: Readonly<Record<string, string | number | Secret>> | undefined;
}

/** A line of the file, and what it means. */
export interface RuleLine {
  readonly text: string;
  readonly entries: readonly Entry[];
}

/** The options of each method, apart from those for client certificates. */
const OPTIONS: Readonly<Record<string, RegExp | undefined>> = {
  ...Object.fromEntries(
    ['trust', 'reject', 'scram-sha-256', 'md5', 'password', 'bsd'].map((each) => [each, /^$/]),
  ),
  ...Object.fromEntries(['peer', 'ident', 'cert'].map((each) => [each, /^map$/])),
  gss: /^(?:map|include_realm|krb_realm)$/,
  ldap: /^ldap\w+$/,
  radius: /^radius\w+$/,
  pam: /^pam\w+$/,
  oauth: /^[\w.]+$/,
};
const SECRET_OPTION = /^(?:ldapbindpasswd|radiussecrets)$/;

const TEXTS: Schema = { anyOf: [TEXT, { type: 'array', items: TEXT }] };
export const RULE: Schema = {
  type: 'object',
  additionalProperties: false,
  required: ['type', 'database', 'user', 'method'],
  properties: {
    type: { type: 'string', enum: ['local', 'host', 'hostssl', 'hostnossl', 'hostgssenc', 'hostnogssenc'] },
    database: TEXTS,
    user: TEXTS,
    address: TEXTS,
    method: TEXT,
    options: { type: 'object' },
  },
};

const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`;
const word = (text: string) => (/^[\w./:-]+$/.test(text) ? text : quoted(text));

function namesOf(rule: PostgresHbaRule, column: 'database' | 'user'): readonly Name[] {
  return [rule[column]].flat().map((given) => {
    const inner = /^"(.*)"$/s.exec(given)?.[1];
    const name = nameIn(column, inner ?? given, inner !== undefined);
    if (/[\0\r\n]/.test(given)) throw new Error(`${column} has a line break or a NUL character: remove it`);
    if (name.text.startsWith('/')) return name;
    validateNames({ [column]: name.text.replace(/^\+/, '') });
    if (inner === undefined && given.includes(','))
      throw new Error(
        `${column} '${given}' has a comma: write a list of names, or '"${given}"' for one name`,
      );
    if (name.kind === 'pattern' && /[\s#"]/.test(given))
      throw new Error(`pg_hba.conf can't name the members of ${given.slice(1)}: list them`);
    return name;
  });
}

function tokenOf({ kind, text }: Name): string {
  if (kind !== 'name') return text.startsWith('/') ? quoted(text) : text;
  return /^(?:all|replication|same(?:user|role|group))$/.test(text) ? quoted(text) : word(text);
}

function validateAddress(address: string): void {
  const [host = '', bits, ...rest] = address.split('/');
  const most = { 4: 32, 6: 128 }[isIP(host)];
  if (most !== undefined && bits === undefined)
    throw new Error(`the address ${address} has no mask: write '${address}/${most}' for this one host`);
  const isValid =
    most === undefined
      ? /^\.?(?:[\w-]+\.)*[\w-]*[a-z][\w-]*$/i.test(address)
      : rest.length === 0 && /^\d+$/.test(bits ?? '') && Number(bits) <= most;
  if (!isValid)
    throw new Error(`'${address}' is not an address: write a network such as '192.0.2.0/24', or a host name`);
}

function validateMethod({ type, method, address, options = {} }: PostgresHbaRule): void {
  const known = Object.hasOwn(OPTIONS, method) ? OPTIONS[method] : undefined;
  if (!known)
    throw new Error(
      `'${method}' is not an authentication method: ${didYouMean(method, Object.keys(OPTIONS)) || "write one such as 'scram-sha-256'"}`,
    );
  if ((type === 'local') !== (address === undefined))
    throw new Error(
      type === 'local' ? "the type 'local' has no address: remove it" : `the type '${type}' needs an address`,
    );
  const needed = { peer: 'local', cert: 'hostssl' }[method] ?? type;
  if (type !== needed) throw new Error(`the method ${method} needs the type '${needed}'`);
  for (const name of Object.keys(options))
    if (/^client(?:cert|name)$/.test(name) ? type !== 'hostssl' : name === '' || !known.test(name))
      throw new Error(`${type} with ${method} has no option '${name}': correct or remove it`);
}

function optionsOf({ options = {} }: PostgresHbaRule): readonly (readonly [string, string])[] {
  return Object.entries(options).map(([name, given]) => {
    const value = given instanceof Secret ? given.reveal() : given;
    if (!['string', 'number'].includes(typeof value) || /[\0\r\n]/.test(String(value)))
      throw new Error(`the option ${name} must be one line of text, a number or a secret`);
    return [name, String(value)];
  });
}

/** @throws Error for an invalid rule */
export function linesOfRule(rule: PostgresHbaRule): readonly RuleLine[] {
  validateMethod(rule);
  const { type, method } = rule;
  const [databases, users, pairs] = [namesOf(rule, 'database'), namesOf(rule, 'user'), optionsOf(rule)];
  const addresses = [rule.address ?? ''].flat();
  if (type !== 'local') addresses.forEach(validateAddress);
  const options = pairs.map((pair) => pair.join('='));
  const names = [databases, users].map((list) => list.map(tokenOf).join());
  const login = [method, ...pairs.map(([name, value]) => `${name}=${word(value)}`)];
  return addresses
    .map((address) => ({
      text: [type, ...names, ...(address ? [address] : []), ...login].join(' '),
      entries: entriesOf({ type, address, method, options }, databases, users),
    }))
    .filter(({ entries }) => entries.length > 0);
}

/** The rule with a mask for each secret, so that none has to be read. */
export function withoutSecrets(rule: PostgresHbaRule): PostgresHbaRule {
  const options = Object.entries(rule.options ?? {}).map(([name, value]) => [
    name,
    value instanceof Secret || SECRET_OPTION.test(name) ? 'hidden' : value,
  ]);
  return { ...rule, options: Object.fromEntries(options) };
}

export function hasSecret({ options = {} }: PostgresHbaRule): boolean {
  return Object.entries(options).some(([name, value]) => value instanceof Secret || SECRET_OPTION.test(name));
}

/** A line for output. Any option of LDAP or RADIUS may be a password, or a part of one. */
export function shown(line: string): string {
  return line.replace(/\b((?:ldap|radius)\w+=).*/s, '$1…').trim();
}

/** @throws Error for an invalid rule, or one that an earlier rule keeps from matching */
export function validateRules(rules: readonly PostgresHbaRule[]): void {
  const earlier: { readonly entry: Entry; readonly at: number }[] = [];
  for (const [at, rule] of rules.entries())
    try {
      for (const entry of linesOfRule(withoutSecrets(rule)).flatMap(({ entries }) => entries)) {
        const first = earlier.find((each) => isCovering(each.entry, entry));
        if (first && !isSameLogin(first.entry, entry))
          throw new Error(
            `rules[${first.at}] matches its connections first: put the more specific rule before the other`,
          );
        earlier.push({ entry, at });
      }
    } catch (cause) {
      throw new Error(`rules[${at}]: ${(cause as Error).message}`, { cause });
    }
}
