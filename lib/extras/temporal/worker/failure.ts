import { exitCodeOf } from '../../../model/results/exit-code.ts';
import { lastEvents } from '../../../run/emit.ts';
import { asPlayError, causeOf, PlayError } from '../../../util/errors.ts';
import { OtherCode } from '../fingerprint.ts';
import type { Failure } from '../protocol.ts';
import { seal } from '../sealed.ts';
import type { Ending, Work } from './process/messages.ts';

/** How an error ends the work of an activity. Only the process of the run knows its secrets. */
export function endingOf(thrown: unknown, { kind, key }: Pick<Work, 'kind' | 'key'>, worker: string): Ending {
  const cause = thrown instanceof OtherCode ? thrown.error : asPlayError(thrown, 'failed');
  if (cause.kind === 'aborted') return { is: 'handedOver' };
  const name = causeOf(cause)?.name === 'worker' ? '' : ` (on the worker ${worker})`;
  const error = new PlayError({ ...cause.toTrouble(), what: cause.what + name });
  const events = lastEvents(error).slice(0, -1);
  const [first] = events.flatMap((event) => (event.type === 'error' ? event.error : []));
  const { what = 'the run has stopped', next, where, why } = first ?? {};
  // The message of an unexpected error may quote anything. But the caller of `runPlaybook` has no key.
  const plain =
    error.cause === undefined || causeOf(error) ? { what, next } : { what: 'an error has stopped the run' };
  const failure: Failure = {
    exitCode: exitCodeOf(error),
    error: {
      kind: error.kind,
      code: error.code,
      ...(kind === 'request' ? { what, next, where, why } : plain),
    },
    chunk: { part: 0, attempt: 0, sequence: 0, ...seal(events, key) },
  };
  return thrown instanceof OtherCode
    ? { is: 'otherCode', failure, isLoaded: thrown.isLoaded }
    : { is: 'failed', failure };
}
