import { templateIn } from '../../template/template.ts';
import { inputError, type Place, PlayError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { wasEncrypted } from '../../vault/current.ts';
import { addChild, type Definition, type Draft, type DraftGroup, define, setPriority } from '../draft.ts';
import { atPlace } from '../mistakes.ts';
import { noBreakSpace } from '../sources/pasted-text.ts';
import { expandHosts } from '../sources/ranges.ts';
import { decryptedScalar, mapScalars } from '../vars/decrypted-strings.ts';
import { isSpecialNumber, markNumber, TRAILING_ZERO } from '../vars/special-numbers.ts';
import { pythonLiteral } from './python-literal.ts';
import { type ShellWord, shellWords } from './shell-words.ts';

const KINDS = ['hosts', 'vars', 'children'];

/**
 * Adds the groups and hosts of an inventory in Ansible's INI format to the draft: `[group]`, `[group:vars]`,
 * `[group:children]`, and hosts with `name=value`. @returns the mistakes; a line with a mistake is skipped
 */
export function readIni(text: string, file: string, draft: Draft): readonly PlayError[] {
  const reader = new IniReader(file, draft, wasEncrypted(text));
  for (const [index, line] of text.split(/\r\n|[\n\r]/).entries()) reader.line(line, index + 1);
  return reader.finish();
}

interface Child {
  readonly parent: DraftGroup;
  readonly place: Place;
}

class IniReader {
  readonly #file: string;
  readonly #draft: Draft;
  /** The file was encrypted: its strings are secrets. */
  readonly #isSecret: boolean;
  readonly #mistakes: PlayError[] = [];
  /** Groups that only a `[group:vars]` section names so far. */
  readonly #undeclared = new Map<string, Place>();
  /** Children that are not declared yet. As in Ansible, a declaration adds the group to its parents. */
  readonly #pending = new Map<string, Child[]>();
  #group: DraftGroup;
  /** Empty after a malformed section: its lines would only cause more errors. */
  #kind = 'hosts';
  /** The line that is being read, and its number. */
  #text = '';
  #number = 0;

  constructor(file: string, draft: Draft, isSecret: boolean) {
    this.#file = file;
    this.#isSecret = isSecret;
    this.#draft = draft;
    this.#group = draft.ungrouped;
  }

  line(text: string, number: number): void {
    this.#text = text;
    this.#number = number;
    const trimmed = text.trim();
    if (trimmed === '' || /^[#;]/.test(trimmed)) return;
    try {
      if (this.#section(trimmed) || this.#kind === '') return;
      if (this.#kind === 'vars') this.#groupVar(trimmed);
      else if (this.#kind === 'children') this.#child(trimmed);
      else this.#hostLine(text.trimEnd());
    } catch (error) {
      if (!(error instanceof PlayError) || this.#draft.hasTooManyHosts) throw error;
      this.#mistakes.push(error.at(this.#place()));
    }
  }

  /** Checks what may be declared later in the file. */
  finish(): readonly PlayError[] {
    for (const [name, children] of this.#pending) {
      if (this.#draft.groups.has(name)) this.#declare(name);
      else for (const { place } of children) this.#undefinedGroup(name, place);
    }
    for (const [name, place] of this.#undeclared) this.#undefinedGroup(name, place);
    return this.#mistakes;
  }

  /** Adds a group to the parents that named it before it was declared. */
  #declare(name: string): void {
    for (const child of this.#pending.get(name) ?? []) this.#add(name, child);
    this.#pending.delete(name);
  }

  #add(name: string, { parent, place }: Child): void {
    const wrong = addChild(this.#draft, parent, this.#draft.group(name));
    if (wrong !== undefined) this.#mistakes.push(wrong.at(place));
  }

  #undefinedGroup(name: string, where: Place): void {
    const known = [...this.#draft.groups.keys()].filter((each) => !this.#undeclared.has(each));
    const next = this.#draft.hosts.has(name)
      ? 'it is a host: write hosts in the section of the group itself, without :children'
      : (didYouMean(name, known) ?? `declare it, even if it has no hosts: [${name}]`);
    this.#mistakes.push(inputError(`there is no group "${name}"`, { where, next }));
  }

  #section(line: string): boolean {
    const [, name, kind = 'hosts'] = /^\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?$/.exec(line) ?? [];
    if (name === undefined) {
      if (!/^\[(?:.*\]|[\w.:-]+)$/.test(line)) return false;
      this.#kind = '';
      throw inputError(`the section ${line} is malformed`, {
        next: 'write [group], [group:vars] or [group:children], without spaces',
      });
    }
    if (!KINDS.includes(kind)) {
      this.#kind = '';
      throw inputError(`the section [${name}:${kind}] has an unknown type`, {
        next: didYouMean(kind, KINDS) ?? 'write [group], [group:vars] or [group:children]',
      });
    }
    const isNew = !this.#draft.groups.has(name);
    this.#group = this.#draft.group(name, this.#place());
    this.#kind = kind;
    if (kind !== 'vars') {
      this.#undeclared.delete(name);
      this.#declare(name);
    } else if (isNew) this.#undeclared.set(name, this.#place());
    return true;
  }

  #hostLine(line: string): void {
    // Unlike one in a value, such a space would join two words.
    const [joined] = /^[^"'#=]*?\u00a0|^[^"'#]*?\u00a0(?=\w+=)/.exec(line) ?? [];
    if (joined !== undefined) throw noBreakSpace(this.#place(joined.length - 1));
    const [first, ...others] = shellWords(line);
    if (first === undefined) return;
    const place = this.#place(first.column);
    if (first.text.endsWith(':') || first.text === '---') {
      throw inputError(`"${first.text}" is not a host name`, {
        where: place,
        why: 'the file is read as INI, but this line looks like YAML',
        next: 'use one format for the whole file',
      });
    }
    const { names, port } = expandHosts(first.text);
    const vars = others.map((word) => this.#hostVar(word));
    for (const name of names) {
      const host = this.#draft.host(name, this.#group, place, port);
      for (const [variable, definition] of vars) define(host.vars, variable, definition);
    }
  }

  #hostVar({ text, column }: ShellWord): readonly [string, Definition] {
    const at = text.indexOf('=');
    if (at > 0) return [text.slice(0, at), this.#definition(text.slice(0, at), text.slice(at + 1), column)];
    throw inputError(`"${text}" is not a variable`, {
      where: this.#place(column),
      why: 'only variables can follow a host on its line',
      next: /\s=/.test(this.#text)
        ? 'write name=value without spaces around ='
        : 'write name=value, with quotes around a value that contains spaces, and each host on a separate line',
    });
  }

  #groupVar(line: string): void {
    const at = line.indexOf('=');
    const name = line.slice(0, at).trim();
    if (at < 0 || name === '') {
      throw inputError(`[${this.#group.name}:vars] contains a line without name=value`, {
        next: `begin a new section before hosts: [${this.#group.name}]`,
      });
    }
    const value = line.slice(at + 1).trim();
    const definition = this.#definition(name, value);
    if (name === 'ansible_group_priority') {
      const wrong = setPriority(this.#group, definition.value);
      if (wrong !== undefined) throw wrong;
      return;
    }
    if (typeof definition.value === 'string' && /^[^'"].*\s#/.test(value)) {
      this.#draft.doubt(
        'variable-value',
        `the value of ${name} (${this.#file}:${this.#number}) includes the text after #: in [group:vars], comments need a separate line, and a text with # needs quotes`,
        name,
      );
    }
    define(this.#group.vars, name, definition);
  }

  #child(line: string): void {
    const [, child] = /^([^:\]\s]+)\s*(?:#.*)?$/.exec(line) ?? [];
    if (child === undefined) {
      throw inputError(`[${this.#group.name}:children] contains a line that is not the name of a group`, {
        next: 'write one group on each line, without variables',
      });
    }
    const entry = { parent: this.#group, place: this.#place() };
    if (this.#draft.groups.has(child)) this.#add(child, entry);
    else this.#pending.getOrInsert(child, []).push(entry);
  }

  #definition(name: string, text: string, column?: number): Definition {
    const place = this.#place(column);
    const literal = atPlace(place, () => pythonLiteral(text));
    const value = literal === undefined ? text : literal;
    // A float such as `2.0` keeps its fraction in templates.
    const isSpecial = typeof value === 'number' && isSpecialNumber(value, text, false);
    const source = TRAILING_ZERO.exec(text)?.[0];
    const template = isSpecial ? markNumber(place, source) : templateIn(value) ? place : undefined;
    if (!this.#isSecret) return { value, place, template, text };
    // The templates in a list or a map are found by their text.
    const hidden = mapScalars(value, [name], (item, keys) =>
      item !== value && templateIn(item) ? item : decryptedScalar(item, keys),
    );
    return { value: hidden, place, template, text };
  }

  /** @param column from 0; by default that of the first word */
  #place(column = this.#text.search(/\S/)): Place {
    return { file: this.#file, line: this.#number, column: column + 1 };
  }
}
