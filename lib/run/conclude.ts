import type { ExternalResult } from '../model/external.ts';
import type { Listener } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { TagBook } from './prepare/steps/tag-book.ts';

/** What a run has found that was not interrupted. */
export interface Findings {
  /** From the results of hosts and gates. */
  readonly exitCode: number;
  /** Only in a run that looks for drift. */
  readonly hasDrift: boolean;
  /** Set if another program has run the whole playbook. */
  readonly foreign?: ExternalResult | undefined;
  readonly tags: TagBook;
  /** Why the task to start at was not found. */
  readonly mistake: string | undefined;
}

/** Warns about selections that have matched no task. @returns the exit code of the run */
export function conclude(
  { exitCode, hasDrift, tags, mistake, foreign: external }: Findings,
  emit: Listener,
): number {
  for (const { option, what, next } of tags.hasSeenTasks ? tags.unknownTags : [])
    emit({ type: 'warning', code: 'unknown-tag', text: `${option}: ${what}; ${next}` });
  if (mistake !== undefined) emit({ type: 'warning', code: 'unknown-start-task', text: mistake });
  if (external) return external.isSuccess ? (hasDrift ? EXIT.failed : EXIT.ok) : exitCode || EXIT.failed;
  if (exitCode !== EXIT.ok) return exitCode;
  if (tags.isWithoutMatch || mistake !== undefined) return EXIT.input;
  return hasDrift ? EXIT.failed : EXIT.ok;
}
