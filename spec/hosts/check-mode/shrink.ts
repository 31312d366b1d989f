import { shrunk, without } from '../../support/shrink.ts';
import type { Case } from './case.ts';

/** The most cases that are tried. */
const MOST = 60;

/** Arguments that their tasks need. */
const NEEDED = new Set(['run', 'probe', 'title', 'that', 'path', 'name', 'names', 'to', 'source', 'value']);

/** The smallest case found that still fails: without tasks, starting states and options that make no difference. */
export function shrink(failing: Case, fails: (smaller: Case) => Promise<boolean>): Promise<Case> {
  return shrunk(failing, smallerCases, fails, MOST);
}

function* smallerCases({ start, tasks, tags, skipTags }: Case): Generator<Case> {
  if (tags ?? skipTags) yield { start, tasks };
  const own = { ...(tags ? { tags } : {}), ...(skipTags ? { skipTags } : {}) };
  for (const left of without(tasks)) yield { ...own, start, tasks: left };
  for (const left of without(start)) yield { ...own, start: left, tasks };
  for (const [index, { type, want, stage, ...options }] of tasks.entries()) {
    const changed = (task: Case['tasks'][number]) => ({ ...own, start, tasks: tasks.with(index, task) });
    if (Object.keys(options).length > 0) yield changed({ type, want, stage });
    if (stage !== 2) yield changed({ type, want, stage: 2, ...options });
    for (const name of Object.keys(want).filter((each) => !NEEDED.has(each))) {
      const { [name]: _, ...rest } = want;
      yield changed({ type, want: rest, stage, ...options });
    }
  }
}
