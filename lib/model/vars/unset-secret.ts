// The default `secret('')` marks a variable as secret. It is rarely meant as the variable's value.

import type { Place } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { Secret, secretsIn } from '../../util/secrets/secret.ts';
import { deferUnsetRead } from '../../util/secrets/unset-reads.ts';
import { type AllowOption, strictError } from '../results/strict.ts';
import { withDeclaration } from '../results/warning-codes.ts';
import { mapParts } from './schema-parts.ts';

/** Whether the current run is strict, whether it has unset secrets, and for each of its warnings, whether it was reported. */
const unsetSecrets = perRun(() => ({ isStrict: false, exist: false, warnings: new Map<string, boolean>() }));

/** The empty default of a secret variable. Reading its value causes the warning `unset-secret`. */
export class UnsetSecret extends Secret {
  readonly #run = unsetSecrets();
  readonly #path: string;
  readonly #place: Place;

  /** @param place where the default is defined */
  constructor(path: string, place: Place) {
    super('');
    this.#path = path;
    this.#place = place;
    this.#run.exist = true;
  }

  override reveal(): string {
    if (deferUnsetRead(this)) return '';
    const text = `the secret variable ${this.#path} is used, but not set, so its value is empty`;
    if (this.#run.isStrict) throw strictError(text, 'unset-secret').at(this.#place);
    if (!this.#run.warnings.has(text)) this.#run.warnings.set(text, false);
    return '';
  }
}

/** Whether a variable of the current run has an {@link UnsetSecret}. */
export function hasUnsetSecrets(): boolean {
  return unsetSecrets().exist;
}

/** The default of a role's variable, with an {@link UnsetSecret} for each empty secret in it. */
export function withUnsetSecrets(
  value: unknown,
  path: string,
  role: AllowOption & { readonly source?: { readonly place: Place } | undefined },
): unknown {
  if (role.allow?.includes('unset-secret') || secretsIn(value).length === 0) return value;
  const place = { file: 'the playbook', ...role.source?.place };
  if (value instanceof Secret) return value.reveal() === '' ? new UnsetSecret(path, place) : value;
  return mapParts(value, (part, key) => withUnsetSecrets(part, `${path}.${key}`, role));
}

/** Begins an execution of a playbook. `apply` executes a playbook twice, and shows only the second execution. */
export function watchUnsetSecrets(isStrict: boolean): void {
  unsetSecrets().isStrict = isStrict;
  unsetSecrets().warnings.clear();
}

/** The warnings that the run has not reported yet. */
export function unsetSecretWarnings(): readonly string[] {
  const { warnings } = unsetSecrets();
  const texts = [...warnings].flatMap(([text, isReported]) => (isReported ? [] : text));
  for (const text of texts) warnings.set(text, true);
  return texts.map((text) => withDeclaration(text, 'unset-secret'));
}
