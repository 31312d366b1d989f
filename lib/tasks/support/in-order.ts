import type { JointApply } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';

interface Item {
  readonly change: Script;
  readonly test: Script;
}

/**
 * The part in a joint script of a change that runs its own script there.
 * @param change fails if the state is no longer as it was found
 * @param test succeeds in the wanted state
 */
export function inOrder(change: Script, test: Script): JointApply {
  return { item: { change, test } satisfies Item, script, minimum: 1 };
}

const script: JointApply['script'] = (items, around) =>
  lines(
    ...(items as readonly Item[]).flatMap(({ change, test }, at) => [
      around(at, silent(change)),
      silent(test),
    ]),
  );

/** A subshell that leaves stdout to the joint script. */
export function silent(script: Script): Script {
  return lines(sh`(`, script, sh`) >&2`);
}
