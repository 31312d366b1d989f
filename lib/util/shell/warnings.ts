import type { Traced } from '../caller.ts';
import { warnLater } from '../late-warnings.ts';
import { secretOrigin } from '../secrets/decrypted-secret.ts';
import type { Secret } from '../secrets/secret.ts';
import { isEngineError, ownLine } from '../stack.ts';
import { isBundled } from '../user-caller.ts';
import { secretArguments } from './secret-arguments.ts';

const VISIBLE_SECRET =
  'a secret is an argument of a program, so every user on the host can see it with ps: pass it through stdin or env, if the program can read it from there';

const lines = new WeakMap<Traced, string | undefined>();

/** Records a warning for a template of the user. `find` is not called for the templates of ts-play. */
export function checkTemplate(place: Traced | undefined, find: () => string | undefined): void {
  const line = userLine(place);
  const warning = line && find();
  if (warning) warnLater(`${line}: ${warning}`, 'script-quoting');
}

/**
 * Records a template of the user in which a secret is an argument of a program. A value that is only in an encrypted file, such as
 * a domain name, gets a warning.
 * @throws PlayError `input` if the current run refuses it
 */
export function checkSecretArgument(
  source: { readonly place?: Traced },
  secrets: readonly Secret[],
  isArgument: () => boolean,
): void {
  const line = userLine(source.place);
  if (line === undefined || !isArgument()) return;
  const text = `${line}: ${VISIBLE_SECRET}`;
  const isCertain = secrets
    .map(secretOrigin)
    .some(({ isCredential, isUncertain }) => isCredential && !isUncertain);
  if (!isCertain) {
    warnLater(text, 'arguments');
    return;
  }
  secretArguments.hasAny = true;
  secretArguments.found.set(source, text);
  secretArguments.ofRun().refuse?.(text);
}

function userLine(place: Traced | undefined): string | undefined {
  if (place === undefined || isBundled) return undefined;
  if (!lines.has(place)) {
    const own = isEngineError(place) ? undefined : ownLine(place);
    lines.set(place, own && `${own.file}:${own.line}`);
  }
  return lines.get(place);
}
