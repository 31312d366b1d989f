// Code sees the same values whether or not their file is encrypted. Templates keep the secrets, so that their results are secret, too.

import type { Vars } from '../../inventory/inventory.ts';
import { mappedVars } from '../../inventory/vars/templates.ts';
import { watchLike } from '../../util/absent-reads.ts';
import { perRun } from '../../util/run-scope.ts';
import { hasDecryptedSecrets, isDecrypted, originOf } from '../../util/secrets/decrypted-secret.ts';
import { plainValues, recordPlainValue } from '../../util/secrets/plain-values.ts';
import { Secret, secretsIn } from '../../util/secrets/secret.ts';
import type { CheckedVars } from './schema.ts';
import { mapParts } from './schema-parts.ts';

const originals = new WeakMap<CheckedVars, CheckedVars>();
const views = new WeakMap<CheckedVars, CheckedVars>();
/** Reading a list twice gives the same list, as with a plain file. */
const copies = perRun(() => new WeakMap<object, unknown>());

/** The variables as code sees them. A value is converted when it is read, so the run hides only the values that it uses. */
export function varsForCode(vars: CheckedVars): CheckedVars {
  if (!hasDecryptedSecrets()) return vars;
  plainValues().beforeUse?.();
  const view = views.getOrInsertComputed(vars, () => mappedVars(vars as Vars, hasDecrypted, valueForCode));
  originals.set(view, vars);
  return view;
}

/** The variables that {@link varsForCode} was given. */
export function originalVars(vars: CheckedVars): CheckedVars {
  return originals.get(vars) ?? vars;
}

/** The `toJSON` of a host and of its copies. Serializing a host does not decrypt its variables. */
export function maskedHost(this: { readonly vars?: CheckedVars }): object {
  const fields = Object.entries({ ...this, vars: this.vars && originalVars(this.vars) });
  return Object.fromEntries(fields.filter(([, value]) => typeof value !== 'function'));
}

/** The value with ordinary strings for the strings of encrypted files, at any depth. */
export function valueForCode(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !hasDecryptedSecrets()) return value;
  if (!copies().has(value)) copies().set(value, hasDecrypted(value) ? converted(value) : value);
  return copies().get(value);
}

function converted(value: object): unknown {
  if (!(value instanceof Secret)) return watchLike(value, mapParts(value, valueForCode));
  const text = value.reveal();
  recordPlainValue(text, originOf(value));
  if (text !== '') plainValues().untyped.add(text);
  return text;
}

function hasDecrypted(value: unknown): boolean {
  return secretsIn(value).some(isDecrypted);
}
