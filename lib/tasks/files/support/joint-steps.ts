// Joint changes that need no preparation.
import type { Apply, JointApply } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { type Attributes, withAttributes } from './attributes.ts';
import type { Existing } from './entry.ts';

export interface Step {
  /** A shell condition. */
  readonly isAsFound: Script;
  readonly change: Script;
}

/** The part of a step in a joint change. */
export function jointStep(item: Step): JointApply {
  return { item, script: runSteps };
}

/** Makes the changes in order, and stops at the first whose path is no longer as it was found. */
export function runSteps(
  items: readonly unknown[],
  around: (index: number, change: Script) => Script,
): Script {
  return lines(
    ...(items as readonly Step[]).flatMap(({ isAsFound, change }, i) => [
      sh`${isAsFound} || exit 1`,
      around(i, change),
    ]),
  );
}

/** A change of only the attributes of a path. */
export function attributesApply(path: string, now: Existing, want: Attributes, change: Script): Apply {
  const has = (format: string, value: string) => sh`[ "$(stat -L -c ${format} -- ${path})" = ${value} ]`;
  const verify = want.mode !== undefined && has('%a', withAttributes(now, want).mode.toString(8));
  const isAsFound = has('%a:%u:%g', `${now.mode.toString(8)}:${now.uid}:${now.gid}`);
  return { script: change, joint: jointStep({ isAsFound, change: lines(change, verify) }) };
}

/** Removes a file or a link. In a joint change, it must still be one. */
export function removeFile(path: string, isAsFound = sh`[ -L ${path} ] || [ -f ${path} ]`): Apply {
  const change = sh`rm -f -- ${path}`;
  return { script: change, joint: jointStep({ isAsFound, change }) };
}
