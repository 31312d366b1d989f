import { join } from 'node:path';
import { distance } from 'fastest-levenshtein';
import type { RoleUse } from '../model/role.ts';
import type { RoleSource } from '../model/role-source.ts';
import { filePlace, inputError, type Place } from '../util/errors.ts';
import { hasWord } from '../util/has-word.ts';
import { isAnagram } from '../util/text/nearest.ts';

/** Whether two names differ in one letter, or in the order of two. `web_host` is no typo of `web_port`, nor is `web_port2`. */
export function isNear(name: string, meant: string): boolean {
  const words = (text: string) => text.replaceAll(/\d|^_+/g, '');
  if (name.length < 5 || Math.abs(name.length - meant.length) > 1 || words(name) === words(meant))
    return false;
  const edits = distance(name, meant);
  return edits === 1 || (edits === 2 && isAnagram(name, meant));
}

/** Short names must have the same letters, and a plural is a different variable. */
export function isTypo(name: string, meant: string): boolean {
  const plain = (text: string) => text.toLowerCase().replaceAll(/[_-]/g, '');
  if (plain(name) === plain(meant)) return true;
  if (
    name === `${meant}s` ||
    meant === `${name}s` ||
    name.replaceAll('https', 'http') === meant.replaceAll('https', 'http')
  )
    return false;
  return name.length < 5 ? name.length > 2 && isAnagram(name, meant) : isNear(name, meant);
}

/** Suggests the shortest name with all words of a shortened one, unless that is only a typo of another name. */
export function withSameWords(name: string, known: Iterable<string>): string | undefined {
  const names = [...known].sort((a, b) => a.length - b.length);
  const meant = names.find((each) => name.split('_').every((word) => each.split('_').includes(word)));
  return meant && !names.some((each) => isNear(name, each)) ? `did you mean "${meant}"?` : undefined;
}

/**
 * Refuses a variable that is almost one of a role without a prefix. For a role with Ansible's files a play can allow it: its
 * templates may use more variables than its files have.
 * @param known the roles, by the names of their variables
 * @param isSet whether the user sets a variable, and so knows how it is spelt
 * @param isExternal whether a role or play of another program may read a variable
 * @throws PlayError `input`
 */
export function refuseTypo(
  name: string,
  place: () => Place,
  known: ReadonlyMap<string, RoleUse>,
  isSet: (name: string) => boolean,
  warn: (text: string) => void,
  isExternal: (name: string) => boolean,
): void {
  const [meant, role] = [...known].find(([each]) => isNear(name, each) && !isSet(each)) ?? [];
  if (role === undefined || isExternal(name)) return;
  const what = `unknown variable ${name} for role ${role.name}`;
  if (role.source?.files === undefined)
    throw inputError(what, {
      where: place(),
      why: "if it is a variable of your own, give the role prefix: ''",
      next: `did you mean "${meant}"?`,
    });
  if (!isUsedBy(role.source, name)) warn(`${what} (${filePlace(place())}): did you mean "${meant}"?`);
}

/** Whether the code, a template or a file of variables of the role mentions the name, as for an optional variable. */
function isUsedBy({ folder, place }: RoleSource, name: string): boolean {
  const folders = ['templates', 'defaults', 'vars'].map((part) => join(folder, part));
  return hasWord(folders, name) || hasWord([place.file ?? ''], name, /(?<=\.|\[['"])\w+/g);
}
