import type { HostFacts } from '../model/fact-types.ts';

/** What a host has answered. */
export interface Output {
  readonly typed: HostFacts;
  /** The lines after `@NAME`. */
  part(name: string): readonly string[];
  /** The lines of a file; none if it can't be read. */
  file(path: string): readonly string[];
}

/** Facts by Ansible's names. */
export type Facts = Readonly<Record<string, unknown>>;

/** The facts that have a value. */
export function present(facts: Facts): Facts {
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined));
}

/** The values of the lines `NAME: VALUE`. */
export function valuesOf(lines: readonly string[], name: string): readonly string[] {
  return lines
    .filter((line) => line.split(':', 1)[0]?.trim() === name)
    .map((line) => line.replace(/^.*?:/, '').trim());
}
