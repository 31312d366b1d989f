import { defineTask } from '../../model/define-task.ts';
import type { Change, GivenTaskOptions, Pending, Task, TaskType } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { lines, sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { newPath } from '../support/new-path.ts';
import { leftText } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { requireParent, willExist } from '../support/pending.ts';
import { permissionsType } from './permissions.ts';
import {
  type Attributes,
  attributeChanges,
  setAttributes,
  setChanged,
  validateAttributes,
  withOctalMode,
} from './support/attributes.ts';
import { textContent } from './support/content.ts';
import { type Entry, exists } from './support/entry.ts';
import { jointWrite, removeStages } from './support/write-many.ts';

/** A new file is empty and has mode 0644. */
export interface TouchWant extends Attributes {
  /** Absolute path; a symbolic link is followed. */
  readonly path: string;
  /** Also update the timestamps. The task then reports a change on every run. */
  readonly updateTimes?: boolean | undefined;
}

const touchType: TaskType<TouchWant, Entry> = {
  ...permissionsType,
  name: 'touch',
  argumentShape: SHAPES.TouchWant,
  title: ({ path }) => `touch ${path}`,
  leaves: (entry, want) => (exists(entry) ? [] : [leftText(want, entry, '', false)]),
  validate(want) {
    hostPath(want.path);
    validateAttributes(want);
  },
  diff,
  apply(want, changes, entry) {
    const path = sh`${hostPath(want.path)}`;
    const made = entry.kind === 'dangling' ? sh`"$(readlink -f -- ${path})"` : path;
    if (exists(entry))
      return lines(setChanged(path, want, changes), want.updateTimes && sh`touch -- ${path}`);
    const script =
      want.mode === undefined
        ? lines(newPath(made, sh`(umask 022; touch -- ${path})`), setAttributes(path, want))
        : lines(
            newPath(made, sh`(umask 077; touch -- ${path})`),
            setAttributes(path, withOctalMode(want, 0o644)),
          );
    if (want.updateTimes) return script;
    const joint = jointWrite(hostPath(want.path), textContent(''), want, { entry });
    return { script: lines(removeStages([hostPath(want.path)]), script), joint };
  },
};

const once = defineTask(touchType);
const everyTime = defineTask<TouchWant, Entry>({ ...touchType, always: true });

/**
 * Creates an empty file if the path does not exist.
 * @example
 * touch({ path: '/var/log/app.log', owner: 'app', mode: '0640' })
 */
export function touch(want: TouchWant, options?: GivenTaskOptions): Task {
  const { value } = checkTaskArguments(want, touchType);
  return (value.updateTimes ? everyTime : once)(want, options);
}

function diff(entry: Entry, want: TouchWant, pending: readonly Pending[]): readonly Change[] {
  const path = hostPath(want.path);
  requireParent(entry, path, pending);
  if (!willExist(pending, path, exists(entry))) return [{ what: 'file', from: 'absent', to: 'present' }];
  if (!exists(entry)) throw new Error(`${path} doesn't exist yet`);
  return [...attributeChanges(entry, want), ...(want.updateTimes ? [{ what: 'times', to: 'now' }] : [])];
}
