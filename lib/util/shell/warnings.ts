import type { Traced } from '../caller.ts';
import { warnLater } from '../late-warnings.ts';
import { isInRun } from '../run-scope.ts';
import { secretOrigin } from '../secrets/decrypted-secret.ts';
import type { Secret } from '../secrets/secret.ts';
import { sharedValue } from '../shared.ts';
import { isEngineError, ownLine } from '../stack.ts';
import { isBundled } from '../user-caller.ts';
import { PIPE } from './pipe-checks.ts';
import { secretArguments } from './secret-arguments.ts';

const VISIBLE_SECRET =
  'a secret is an argument of a program, so every user on the host can see it with ps: pass it through stdin or env, if the program can read it from there';

const LAUNCHER = /\b(?:[a-z]{0,2}sh|su|sudo|runuser|sg|flock)\s/;

const lines = new WeakMap<Traced, string | undefined>();

/** By the source of a script that was made outside of any run: why its quoting is wrong. It concerns only the runs that use it. */
export const misquotedScripts = sharedValue('misquoted-scripts.1', () => ({
  hasAny: false,
  found: new WeakMap<object, string>(),
}));

/** By its literals, the line of each template of the user that may have `&>`, or a pipeline for a second shell. */
export const suspectTemplates = sharedValue('suspect-templates.1', () => ({
  hasAny: false,
  found: new WeakMap<object, string>(),
}));

/** Records a new template in {@link suspectTemplates}. Parsing it is left to a run that uses it. */
export function noteTemplate(literals: readonly string[], place: Traced): void {
  const code = literals.join('_');
  const isSuspect = code.includes('&>') || (PIPE.test(code) && LAUNCHER.test(code));
  const line = isSuspect ? userLine(place) : undefined;
  if (line === undefined) return;
  suspectTemplates.hasAny = true;
  suspectTemplates.found.set(literals, line);
}

/** Records wrong quoting in a template of the user. `find` is not called for the templates of ts-play. */
export function checkTemplate(source: { readonly place?: Traced }, find: () => string | undefined): void {
  const line = userLine(source.place);
  const warning = line && find();
  if (!warning) return;
  if (isInRun()) warnLater(`${line}: ${warning}`, 'script-quoting');
  else {
    misquotedScripts.hasAny = true;
    misquotedScripts.found.set(source, `${line}: ${warning}`);
  }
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
