import { compose } from '../../util/compose.ts';
import { lines } from '../../util/sh.ts';
import type { StepHooks, TaskHooks } from './step.ts';

/** Earlier hooks are called first, and wrap the later ones. */
export function combineHooks(all: readonly TaskHooks[]): StepHooks {
  return {
    list: compose(all, 'list'),
    entry: compose(all, 'entry'),
    task: compose(all, 'task'),
    turn: compose(all, 'turn'),
    followUp: compose(all, 'followUp'),
    check(...given) {
      for (const each of all) each.check?.(...given);
    },
    async approve(...given) {
      for (const each of all) {
        const answer = each.approve?.(...given) ?? true;
        if (!(typeof answer === 'boolean' ? answer : await answer)) return false;
      }
      return true;
    },
    mayJoin: (...given) => all.every((each) => each.mayJoin?.(...given) ?? true),
    change(...given) {
      for (const each of all) each.change?.(...given);
    },
    prelude(...given) {
      const scripts = all.flatMap((each) => each.prelude?.(...given) ?? []);
      return scripts.length > 1 ? lines(...scripts) : scripts[0];
    },
    payload: (plain, payload, step) =>
      all.reduce((options, each) => each.payload?.(options, payload, step) ?? options, plain),
    done(...given) {
      for (const each of all) each.done?.(...given);
    },
  } satisfies Record<keyof TaskHooks, unknown> & StepHooks;
}
