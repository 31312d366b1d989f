import { messageOf, PlayError } from './errors.ts';
import { releasePatches } from './run-patch.ts';
import { inNewScope } from './run-scope.ts';
import { maskedMessage } from './secrets/redact.ts';

/** Calls `work` with secrets, caches and vault passwords of its own. The error that it throws has none of its secrets. */
export function asRun<T>(work: () => Promise<T>): Promise<T> {
  return inNewScope(() =>
    work()
      .catch((thrown: unknown) => {
        throw thrown instanceof PlayError ? cleaned(thrown) : cleanedCause(thrown);
      })
      .finally(releasePatches),
  );
}

function cleaned(error: PlayError): PlayError {
  const { what, why, next, others, cause } = error;
  return new PlayError({
    ...error.toTrouble(),
    what: maskedMessage(what),
    why: why && maskedMessage(why),
    next: next && maskedMessage(next),
    others: others?.map(cleaned),
    cause: cleanedCause(cause),
  });
}

function cleanedCause(cause: unknown): unknown {
  const message = maskedMessage(messageOf(cause));
  return message === messageOf(cause) ? cause : new Error(message);
}
