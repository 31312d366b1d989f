// Compose reads a `$` in an env file as the start of a variable, so its messages may quote a part of a password.
import { runRedactor } from '../../util/secrets/redact.ts';

/** Compose reports an unset variable only with this warning. */
export const UNSET = 'variable is not set';

/** Removes the warnings about unset variables, and masks the words that follow a `$` in a known secret. */
export function withoutSecretParts(stderr: string): string {
  if (stderr === '') return '';
  const parts = secretParts();
  const kept = stderr.split('\n').filter((line) => !line.includes(UNSET));
  return runRedactor()
    .clean(kept.join('\n'))
    .replaceAll(/\w+/g, (word) => (parts.has(word) ? '***' : word));
}

function secretParts(): ReadonlySet<string> {
  const tails = runRedactor()
    .values()
    .flatMap((value) => value.match(/\$.*/g) ?? []);
  return new Set(tails.flatMap((tail) => tail.match(/\w+/g) ?? []));
}

/**
 * The warnings about unset variables. They name only the variables of the Compose files.
 * @param raw the configuration before interpolation
 */
export function unsetVariables(stderr: string, raw: string, path: string): readonly string[] {
  const names = [...stderr.matchAll(new RegExp(`(\\w+)\\W+${UNSET}`, 'g'))].map(([, name = '']) => name);
  const texts = names.map((name) =>
    new RegExp(`\\$\\{?${name}\\b`).test(raw) && !secretParts().has(name)
      ? `the variable ${name} of the Compose project ${path} is not set, so it is empty: set it in .env, or write \${${name}:-} if it may be empty`
      : `Compose drops a part of a value of the project ${path}, because it reads the text after a $ as an unset variable: write env files with secretEnv(variables, { format: 'compose' }), or set the variable`,
  );
  return [...new Set(texts)].sort();
}
