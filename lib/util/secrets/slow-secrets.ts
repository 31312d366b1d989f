// `reveal` is synchronous. While it waits for a command, the process does nothing else, and sees no signal. So code that may use such
// a secret is attempted without it, and again when it was read.
import { reveal, type Secret } from './secret.ts';

interface Loadable {
  load(): Promise<void>;
}

/** With `missing` secrets, there is a value only if the code could do without them for now. */
interface Attempt<T> {
  readonly missing: ReadonlySet<Loadable>;
  readonly value?: T;
}

/** Code that names another command each time would be attempted for ever. */
const MOST_ATTEMPTS = 50;

let missing: Set<Loadable> | undefined;

/** Ends an attempt. */
export class NotRead extends Error {}

/** For a secret that is about to block the process. @throws NotRead during an attempt */
export function refuseToWait(secret: Loadable): void {
  if (missing === undefined) return;
  missing.add(secret);
  throw new NotRead();
}

/** Whether the current attempt lacks a secret, and so will be repeated. */
export function isSecretMissing(): boolean {
  return Boolean(missing?.size);
}

/** Calls the code, up to the first secret that would block the process. @throws the error of code that had all its secrets */
export function withoutWaiting<T>(code: () => T): Attempt<T> {
  const outer = missing;
  const own = new Set<Loadable>();
  missing = own;
  try {
    return { missing: own, value: code() };
  } catch (thrown) {
    if (own.size === 0) throw thrown;
    return { missing: own };
  } finally {
    missing = outer;
    for (const secret of own) outer?.add(secret);
  }
}

/** The result of the code when the secrets that it uses were read. It may be called several times. */
export async function withSecrets<T>(code: () => T): Promise<T> {
  for (let attempts = 0; attempts < MOST_ATTEMPTS; attempts += 1) {
    const attempt = withoutWaiting(code);
    if (attempt.missing.size === 0) return attempt.value as T;
    await Promise.all([...attempt.missing].map((secret) => secret.load()));
  }
  return code();
}

/** Reads the secrets that these functions use, all at the same time. Errors come again where the values are needed. */
export async function loadSecretsOf(uses: readonly (() => unknown)[]): Promise<void> {
  await Promise.allSettled(uses.map((use) => withSecrets(use)));
}

/** The same for values. */
export function loadSecrets(values: readonly (string | Secret | undefined)[]): Promise<void> {
  return loadSecretsOf(values.map((value) => () => value && reveal(value)));
}
