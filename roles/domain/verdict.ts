import { check, sh, type Task, type TaskOptions } from '../../lib/index.ts';

type Texts = Pick<Parameters<typeof check>[0], 'that' | 'next'>;

/** A check of facts that were read before. It fails if there are problems. */
export function verdict(texts: Texts, problems: readonly string[], options?: TaskOptions): Task {
  return check(
    { ...texts, probe: sh`:`, holds: () => problems.length === 0 || problems.join('\n') },
    options,
  );
}
