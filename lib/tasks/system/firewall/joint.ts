// One script for the rules of adjacent tasks. Each plan starts from the rules that the earlier ones leave, so each has passed the
// test for a lockout.

import type { JointApply } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { silent } from '../../support/in-order.ts';
import type { Plan } from './plan.ts';
import { BACKENDS } from './state.ts';

/** Succeeds if the plan was carried out. Undefined if only the probe can tell. */
export function testOf({ before, edits, turns }: Plan): Script | undefined {
  if (turns || edits.some(({ how }) => how === 'policy' || how === 'comment')) return undefined;
  return BACKENDS[before.backend].test(edits, before.isRunning);
}

export function jointPlan(plan: Plan): JointApply | undefined {
  return testOf(plan) && { item: plan, script, minimum: 1, isRequired: true };
}

/** firewalld opens many ports in one call, and their order does not matter. */
function canShareCall({ before, edits }: Plan): boolean {
  return (
    before.backend === 'firewalld' &&
    edits.every(({ how, rule }) => how === 'append' && rule.allows && !rule.isEntry)
  );
}

const script: JointApply['script'] = (items, around) => {
  const plans = items as readonly Plan[];
  const isShared = plans.map(canShareCall);
  const starts = [...plans.keys()].filter((at) => !(isShared[at] && isShared[at - 1]));
  return lines(
    ...starts.flatMap((start, at) => {
      const own = plans.slice(start, starts[at + 1]);
      const edits = own.flatMap((plan) => plan.edits);
      const indexes = own.map((_, i) => start + i);
      return own.slice(0, edits.length > 0 ? 1 : 0).map(({ before: { backend, isRunning } }) => {
        const test = BACKENDS[backend].test(edits, isRunning) ?? sh`false`;
        return lines(around(indexes, silent(BACKENDS[backend].edit(edits, isRunning))), silent(test));
      });
    }),
  );
};
