import { defineHandoff, type HandoffContext, type Step, step } from '../../../../lib/index.ts';

const areMoved = defineHandoff<boolean>({
  name: 'whether restarts have moved queue leaders',
  from: 'a rolling operation',
  scope: 'run',
});

/** Tells {@link balanceSteps} whether brokers stop, or a new one leads too little. One such call is enough. */
export async function noteRestarts({ handOff, received }: HandoffContext, hasAny: boolean): Promise<void> {
  handOff(areMoved, hasAny || (await received(areMoved, () => false)));
}

/**
 * The end of a rolling operation: the broker that restarted last leads no queue. Without restarts, these steps read and load nothing.
 * @param byDefault whether brokers have restarted if no step has called {@link noteRestarts}
 */
export function balanceSteps<V>(byDefault: boolean): readonly Step<V>[] {
  return [
    step('balance the queue leaders', async (context) => {
      if (!(await context.received(areMoved, () => byDefault))) return;
      return (await import('./balance.ts')).balance(context);
    }),
    step('look at the queue leaders', async (context) => {
      if (!(await context.received(areMoved, () => byDefault))) return;
      context.handOff(areMoved, false);
      if (!context.check) await (await import('./balance.ts')).warnOfImbalance(context);
    }),
  ];
}
