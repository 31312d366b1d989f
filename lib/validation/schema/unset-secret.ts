// The default `secret('')` marks a variable as secret. It is rarely meant as the variable's value.

import type { Place } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { Secret, secretsIn } from '../../util/secrets/secret.ts';
import { deferUnsetRead } from '../../util/secrets/unset-reads.ts';
import { ruleOnRead } from '../rules/read-rules.ts';
import type { AllowOption } from '../rules/strict.ts';
import { mapParts } from './schema-parts.ts';

const unsetSecrets = perRun(() => ({ exist: false }));

/** The empty default of a secret variable. Reading its value breaks the rule `unset-secret`. */
export class UnsetSecret extends Secret {
  readonly #raise = ruleOnRead('unset-secret');
  readonly #path: string;
  readonly #place: Place;

  /** @param place where the default is defined */
  constructor(path: string, place: Place) {
    super('');
    this.#path = path;
    this.#place = place;
    unsetSecrets().exist = true;
  }

  override reveal(): string {
    if (deferUnsetRead(this)) return '';
    const text = `the secret variable ${this.#path} is used, but not set, so its value is empty`;
    this.#raise(text, () => this.#place);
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
