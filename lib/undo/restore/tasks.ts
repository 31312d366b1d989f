import { defineTask } from '../../model/define-task.ts';
import { defineFact } from '../../model/fact.ts';
import type { Task } from '../../model/task.ts';
import { flushHandlers } from '../../tasks/commands/flush-handlers.ts';
import { PlayError } from '../../util/errors.ts';
import { lines, sh } from '../../util/sh.ts';
import { type Part, type Plan, planOf } from './plan.ts';
import { type Now, nowFact, type Recorded } from './read.ts';
import { definePutBack, reloadUnits } from './scripts.ts';

const nothing = defineFact({ name: 'nothing', script: sh`:`, parse: () => undefined });

const putBack = (part: Part, { isRolling }: Recorded) =>
  defineTask<object, undefined>({
    name: 'undo',
    always: true,
    title: () => part.title,
    fact: () => nothing,
    diff: () => [...part.paths, ...part.values].map(({ change }) => change),
    apply: () =>
      lines(
        definePutBack,
        ...part.paths.map(({ script }) => script),
        reloadUnits,
        ...part.values.map(({ script }) => script),
      ),
  })(
    {},
    {
      notify: part.handlers.map(({ name, script, timeLimit, oneAtATime = isRolling ? name : undefined }) => ({
        name,
        script: sh`eval ${script}`,
        ...(timeLimit !== undefined && { timeLimit }),
        ...(oneAtATime !== undefined && { oneAtATime }),
      })),
    },
  );

/** Fails if something is not back, or was refused. */
const verify = (recorded: Recorded, { refused }: Plan) =>
  defineTask<object, Now>({
    name: 'undo',
    title: () => 'compare with the state before the run',
    fact: () => nowFact(recorded),
    diff(now) {
      const left = planOf(recorded, now).parts.flatMap(({ paths, values }) => [...paths, ...values]);
      if (left.length > 0)
        throw new PlayError({
          kind: 'failed',
          what: 'undo ran without error, but the host still differs',
          why: left.map(({ change }) => change.what).join('\n'),
        });
      if (refused.length === 0) return [];
      throw new PlayError({
        kind: 'failed',
        what: `undo has refused ${refused.length === 1 ? 'one change' : `${refused.length} changes`}, and has taken back the others`,
        why: refused.join('\n'),
        next: `compare by hand: the old files are in ${recorded.folder}`,
      });
    },
    apply: () => sh`:`,
  })({});

/** The tasks that carry out a plan. A part without actions stays if it has handlers: an earlier undo may have left them pending. */
export function tasksOf(recorded: Recorded, plan: Plan, check: boolean): readonly Task[] {
  const parts = plan.parts.filter(
    ({ paths, values, handlers }) => [...paths, ...values, ...handlers].length > 0,
  );
  return [
    ...parts.map((part) => putBack(part, recorded)),
    ...(check ? [] : [flushHandlers(), verify(recorded, plan)]),
  ];
}
