import { defineHandoff, type StepContext } from '../../../lib/index.ts';

type Context = Pick<StepContext<unknown>, 'received' | 'handOff'>;

const unstarted = defineHandoff<readonly string[]>({
  name: 'unstarted runs of the proof',
  from: 'the operation rabbit-prove',
  scope: 'run',
});

/** The runs that ended before their cleanup. Any record with their name belongs to an earlier proof. */
export function unstartedRuns(context: Context): Promise<readonly string[]> {
  return context.received(unstarted, (): readonly string[] => []);
}

export async function markRun(context: Context, name: string, state: 'unstarted' | 'started'): Promise<void> {
  const others = (await unstartedRuns(context)).filter((each) => each !== name);
  context.handOff(unstarted, state === 'started' ? others : [...others, name]);
}
