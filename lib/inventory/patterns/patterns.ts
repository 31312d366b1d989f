import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Cause } from '../../util/cause.ts';
import { inputError, messageOf, type PlayError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { plural } from '../../util/text/plural.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import type { Inventory } from '../inventory.ts';
import { hostNames } from '../missing-hosts.ts';
import { isTemplate } from '../vars/templates.ts';
import { isWild, nameTest } from './names.ts';
import { parseTerms, splitTerms, type Term, unbracketed } from './terms.ts';

/** Receives a warning: the run continues, but the input is probably not what the user meant. */
export type Warn = (text: string) => void;

/**
 * Returns the hosts that match a pattern. The result is the union of the plain terms in their order, intersected with
 * every `&` term, without the hosts of the `!` terms. Without a plain term it starts from all hosts.
 * @param warn is called for each plain term, such as `db*`, that matches nothing.
 * @throws PlayError of kind `input` for a name that is neither a host nor a group, for a `!` or `&` term that matches
 * nothing, and for a malformed term.
 */
export function selectHosts(pattern: string, inventory: Inventory, warn: Warn = () => {}): string[] {
  refuseTemplate(pattern);
  const terms = parseTerms(pattern);
  if (terms.length === 0) {
    throw inputError('the host pattern is empty', { next: 'name hosts or groups, or "all"' });
  }
  return select(terms, inventory, warn);
}

/** Names of the controller. In a limit they are no mistake if the inventory doesn't have them. */
const CONTROLLER: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1']);

/**
 * The play's hosts that a limit selects, in the play's order. `@file` in a limit is replaced with the file's lines,
 * one pattern each; empty lines and lines that begin with `#` are ignored. A limit that names only the controller selects
 * no host; plays on `localhost` run with any limit.
 * @param cwd the directory that a relative `@file` starts from.
 * @throws PlayError of kind `input` for a limit that selects no host of the inventory.
 */
export function limitHosts(
  playHosts: readonly string[],
  limit: string,
  inventory: Inventory,
  cwd = workingDirectory(),
  warn: Warn = () => {},
): string[] {
  const terms = limitParts(limit, cwd)
    .flatMap((part) => (part.startsWith('@') ? readLines(part.slice(1), cwd) : [part]))
    .flatMap(parseTerms);
  const isController = ({ role, text }: Term) =>
    role === 'add' && CONTROLLER.has(text) && !inventory.hosts.has(text) && !inventory.groups.has(text);
  const others = terms.filter((term) => !isController(term));
  if (others.length < terms.length && !others.some(({ role }) => role === 'add')) return [];
  const unmatched: string[] = [];
  const chosen = new Set(
    others.length === 0 ? [] : select(others, inventory, (text) => unmatched.push(text)),
  );
  if (chosen.size === 0) {
    throw inputError(`the limit "${limit}" matches no host of the inventory`, {
      why: unmatched.length === 0 ? undefined : unmatched.join('\n'),
      next: nearLimit(others, inventory) ?? 'list the hosts with --list-hosts, or run without --limit',
    });
  }
  for (const text of unmatched) warn(text);
  return playHosts.filter((host) => chosen.has(host));
}

/** The parts of a limit. The path of an existing `@file` may contain spaces, brackets, colons and commas. */
export function limitParts(limit: string, cwd = workingDirectory()): readonly string[] {
  const [, before = '', rest = ''] = /^(|.*?[,:\s])@(.*)$/s.exec(limit) ?? [];
  const path = [...rest.matchAll(/[,:]|$/g)]
    .map(({ index }) => rest.slice(0, index))
    .findLast((each) => each !== '' && existsSync(resolve(cwd, each)));
  if (path === undefined) return splitTerms(limit);
  return [...splitTerms(before), `@${path}`, ...limitParts(rest.slice(path.length + 1), cwd)];
}

/** A similar name for a term that matches nothing. */
function nearLimit(terms: readonly Term[], { groups, hosts }: Inventory): string | undefined {
  const words = terms.filter(({ role }) => role === 'add').map(({ text }) => withoutWildcards(text));
  const names = [...groups.keys(), ...hosts.keys()];
  return words.flatMap((word) => (names.includes(word) ? [] : (didYouMean(word, names) ?? [])))[0];
}

function withoutWildcards(text: string): string {
  return text.replace(/[^\w.-]/g, '');
}

function select(terms: readonly Term[], inventory: Inventory, warn: Warn): string[] {
  const of = (role: Term['role']) => terms.filter((term) => term.role === role);
  const plain = of('add');
  const start = plain.length === 0 ? [{ role: 'add', text: 'all' } as const] : plain;
  let hosts = [...new Set(start.flatMap((term) => hostsOf(term, inventory, warn)))];
  for (const term of [...of('keep'), ...of('drop')]) {
    const named = new Set(hostsOf(term, inventory, warn));
    hosts = hosts.filter((host) => (term.role === 'keep' ? named.has(host) : !named.has(host)));
  }
  return hosts;
}

function hostsOf(term: Term, inventory: Inventory, warn: Warn): readonly string[] {
  const { role, text: written } = term;
  const text = unbracketed(written);
  // As in Ansible, only a plain term prefers the host to a group of the same name.
  if (role === 'add' && inventory.hosts.has(text)) return [text];
  const { name, slice } = splitSlice(text);
  const hosts = matching(name, inventory);
  if (hosts === undefined)
    return matchesNothing(term, 'it matches no name of a host or group', inventory, warn);
  if (slice === undefined || hosts.length === 0) return hosts;
  const part = slice(hosts);
  if (part.length > 0) return part;
  return matchesNothing(
    term,
    `"${name}" has ${plural(hosts.length, 'host')}, numbered from 0`,
    inventory,
    warn,
  );
}

/** A `!` or `&` term that matches nothing is probably misspelt, and the play would run on hosts that the user excluded. */
function matchesNothing(
  { role, text }: Term,
  why: string,
  inventory: Inventory,
  warn: Warn,
): readonly string[] {
  if (role === 'add') {
    warn(`"${text}" in a host pattern matches nothing: ${why}`);
    return [];
  }
  const sign = role === 'drop' ? '!' : '&';
  throw inputError(`"${sign}${text}" in a host pattern matches nothing`, {
    why,
    next: nearName(withoutWildcards(text), inventory),
  });
}

/**
 * The hosts of the groups that match. Names of hosts count too when the name is a wildcard, contains a dot, or matches
 * no group.
 * @returns undefined when neither a host nor a group matches; an empty list for a group without hosts
 */
function matching(name: string, inventory: Inventory): readonly string[] | undefined {
  const matches = nameTest(name);
  const groups = [...inventory.groups].filter(([group]) => matches(group));
  const found = new Set(groups.flatMap(([, hosts]) => hosts));
  if (groups.length === 0 || isWild(name) || name.includes('.')) {
    for (const host of hostNames(inventory)) if (matches(host)) found.add(host);
  }
  if (groups.length > 0 || found.size > 0) return [...found];
  if (isWild(name)) return undefined;
  throw unknownName(name, inventory);
}

interface Sliced {
  readonly name: string;
  readonly slice: ((hosts: readonly string[]) => readonly string[]) | undefined;
}

/** `web[0]`, `web[-1]`, `web[0:2]` (both ends included) and `web[2:]`; a regex has no slice. */
function splitSlice(text: string): Sliced {
  const found = text.startsWith('~') ? null : /^(.+)\[(?:(-?\d+)|(\d+):(\d*)|(-?\d*[-:]-?\d*))\]$/.exec(text);
  if (found === null) return { name: text, slice: undefined };
  const [, name = '', index, from, to, malformed] = found;
  if (malformed !== undefined) {
    throw inputError(`"[${malformed}]" in the host pattern "${text}" is not a valid slice`, {
      next: `write ${name}[0:2] for the first three hosts, or ~${name}[1-3]$ for a range of characters`,
    });
  }
  if (index === undefined) {
    return { name, slice: (hosts) => hosts.slice(Number(from), to === '' ? undefined : Number(to) + 1) };
  }
  return {
    name,
    slice: (hosts) => {
      const host = hosts.at(Number(index));
      if (host !== undefined) return [host];
      throw inputError(`no host ${text}`, {
        why: `"${name}" has ${plural(hosts.length, 'host')}, numbered from 0`,
        next: `write a smaller number; ${name}[-1] is the last host`,
      });
    },
  };
}

function unknownName(name: string, inventory: Inventory): PlayError {
  const cause = new Cause('unknown-name', name);
  return inputError(`no host or group is called "${name}"`, { next: nearName(name, inventory), cause });
}

function nearName(name: string, inventory: Inventory): string {
  const groups = [...inventory.groups.keys()];
  const near = didYouMean(name, [...groups, ...inventory.hosts.keys()]);
  if (near !== undefined) return near;
  if (name === 'localhost') return 'add it to the inventory: localhost: { ansible_connection: local }';
  return `the groups are ${groups.slice(0, 10).join(', ')}${groups.length > 10 ? ', …' : ''}`;
}

/** In Ansible's playbooks, `hosts` is often a template. */
function refuseTemplate(pattern: string): void {
  if (!isTemplate(pattern)) return;
  throw inputError(`the host pattern "${pattern}" contains a template`, {
    next: 'write literal host or group names; if the hosts depend on a parameter, use defineParametricPlaybook({ … })',
  });
}

function readLines(file: string, cwd: string): string[] {
  try {
    return readFileSync(resolve(cwd, file), 'utf8')
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== '' && !line.startsWith('#'));
  } catch (error) {
    throw inputError(`the limit file "${file}" can't be read`, {
      where: { file },
      why: messageOf(error),
      next: 'correct the path after the @',
      cause: error,
    });
  }
}
