import { defineTask } from '../../model/define-task.ts';
import type { Change, TaskType } from '../../model/task.ts';
import { sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { assumedEntry, expectedEntry } from '../support/expected.ts';
import { pathAfter, pathResource } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  setChanged,
  validateAttributes,
} from './support/attributes.ts';
import { type Entry, entryProbe, exists, parseEntry } from './support/entry.ts';
import { jointEntry } from './support/joint-paths.ts';
import { attributesApply } from './support/joint-steps.ts';
import { withOwnerAliases } from './support/owner-aliases.ts';

/** The path must exist. To set permissions recursively, use the `directory` task with `recurse`. */
export interface PermissionsWant extends Attributes {
  /** Absolute path; a symbolic link is followed. */
  readonly path: string;
}

export const permissionsType: TaskType<PermissionsWant, Entry> = {
  name: 'permissions',
  argumentShape: SHAPES.PermissionsWant,
  title: ({ path }) => `permissions of ${path}`,
  resources: (want) => [pathResource(want.path, { exists: true }, want)],
  predict: (entry, { path }, pending) => pathAfter(pending, path, { entry }).entry,
  validate(want) {
    hostPath(want.path);
    validateAttributes(want);
    if ((want.owner ?? want.group ?? want.mode) === undefined)
      throw new Error(`permissions of ${want.path} needs owner, group or mode`);
  },
  fact: (want) =>
    withOwnerAliases(want, {
      name: `permissions of ${want.path}`,
      script: entryProbe(hostPath(want.path)),
      joint: jointEntry(hostPath(want.path)),
      guess: 'absent',
      parse: ({ stdout }) => parseEntry(stdout, want.path),
    }),
  accounts: accountsOf,
  diff,
  expects: (want) => (entry) => expectedEntry(entry.kind, entry, want),
  assumes: (want, entry, found) => assumedEntry(entry, found, want),
  apply(want, changes, entry) {
    const path = hostPath(want.path);
    const script = setChanged(sh`${path}`, want, changes);
    return exists(entry) ? attributesApply(path, entry, want, script) : script;
  },
};

/**
 * Sets the owner, group and mode of a path.
 * @example
 * permissions({ path: '/etc/crontab', owner: 'root', mode: 'go=' })
 */
export const permissions = defineTask(permissionsType);

function diff(entry: Entry, want: PermissionsWant): readonly Change[] {
  if (!exists(entry))
    throw new Error(`${want.path} doesn't exist: create it with file(), touch() or directory()`);
  return attributeChanges(entry, want);
}
