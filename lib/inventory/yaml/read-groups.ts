import { inputError, PlayError } from '../../util/errors.ts';
import { addChild, type Definition, type Draft, type DraftGroup, define, setPriority } from '../draft.ts';
import type { Entry, Value } from '../inventory.ts';
import { expandHosts, type NamedHosts } from '../sources/ranges.ts';
import { isTemplate } from '../vars/templates.ts';
import type { YamlFile } from './yaml-file.ts';

/** Adds the groups and hosts of a file to the draft and returns the mistakes; values of the wrong shape are skipped. */
export function readGroups(yaml: YamlFile, draft: Draft): PlayError[] {
  const reader = new GroupReader(yaml, draft);
  for (const entry of yaml.entries(yaml.data)) reader.group(entry);
  return reader.mistakes;
}

class GroupReader {
  readonly mistakes: PlayError[] = [];
  readonly #yaml: YamlFile;
  readonly #draft: Draft;

  constructor(yaml: YamlFile, draft: Draft) {
    this.#yaml = yaml;
    this.#draft = draft;
  }

  /** Sections are read in the order of the file: a later value replaces an earlier one. */
  group(entry: Entry): DraftGroup {
    this.#requireString(entry, 'the group name');
    const group = this.#draft.group(entry.key, entry.place);
    for (const section of this.#yaml.entries(entry.value)) {
      if (section.key === 'vars') this.#groupVars(section, group);
      if (section.key === 'hosts' && isEmptyObject(section.value)) group.isEmpty = true;
      for (const member of this.#members(section)) {
        if (section.key === 'hosts') this.#hosts(member, group);
        if (section.key === 'children') this.#note(addChild(this.#draft, group, this.group(member)), member);
      }
    }
    return group;
  }

  /** A plain string is one name with nothing below it. */
  #members(section: Entry): readonly Entry[] {
    if (typeof section.value !== 'string') return this.#yaml.entries(section.value);
    return [{ key: section.value, isString: true, value: null, place: section.place }];
  }

  #groupVars(section: Entry, group: DraftGroup): void {
    for (const entry of this.#yaml.entries(section.value)) {
      if (entry.key === 'ansible_group_priority') this.#note(setPriority(group, entry.value), entry);
      else this.#variable(entry, group.vars);
    }
  }

  #note(mistake: PlayError | undefined, { place }: Entry): void {
    if (mistake !== undefined) this.mistakes.push(mistake.at(place));
  }

  #hosts(entry: Entry, group: DraftGroup): void {
    this.#requireString(entry, 'the host name');
    const { names, port } = this.#expand(entry);
    for (const name of names) {
      const host = this.#draft.host(name, group, entry.place, port);
      for (const variable of this.#yaml.entries(entry.value)) this.#variable(variable, host.vars);
    }
  }

  #expand(entry: Entry): NamedHosts {
    try {
      return expandHosts(entry.key);
    } catch (error) {
      if (!(error instanceof PlayError)) throw error;
      this.mistakes.push(error.at(entry.place));
      return { names: [], port: undefined };
    }
  }

  #variable(entry: Entry, vars: Map<string, Definition>): void {
    this.#requireString(entry, 'the variable name');
    const { key, value, place, template, words } = entry;
    define(vars, key, { value, place, template, words });
  }

  #requireString({ key, isString, place }: Entry, subject: string): void {
    if (isTemplate(key)) {
      this.mistakes.push(
        inputError(`${subject} contains a template, but only values can have one`, {
          where: place,
          next: 'write a literal name',
        }),
      );
    }
    if (isString) return;
    // The variables of a range are visited once for each of its hosts, but are one mistake.
    if (this.mistakes.some(({ where }) => where.line === place.line && where.column === place.column)) return;
    this.mistakes.push(
      inputError(key === '' ? `${subject} is missing` : `${subject} ${key} is not a string`, {
        where: place,
        next: key === '' ? undefined : `quote it: "${key}"`,
      }),
    );
  }
}

function isEmptyObject(value: Value): boolean {
  return typeof value === 'object' && value !== null && Object.keys(value).length === 0;
}
