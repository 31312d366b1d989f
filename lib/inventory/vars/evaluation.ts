// Evaluates the templates of a variable, once in each run.

import { budgeted } from '../../template/budget.ts';
import { withPlace } from '../../template/errors.ts';
import { inheritUntyped } from '../../template/false-text.ts';
import type { Scope } from '../../template/scope.ts';
import { evaluateTemplate, templateIn } from '../../template/template.ts';
import {
  isMap,
  keysOf,
  LazyMap,
  mapFrom,
  mapOf,
  pairsOf,
  simplified,
  valueAt,
} from '../../template/values.ts';
import { inputError, type Place, PlayError } from '../../util/errors.ts';
import { refuseDeep } from '../../util/limits.ts';
import { perRun } from '../../util/run-scope.ts';
import { decryptedSecret, isDecrypted, originOf } from '../../util/secrets/decrypted-secret.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { factBook } from '../facts/book.ts';
import type { Value, Vars } from '../inventory.ts';
import { recordCredentials, withCredentialSecrets } from './credentials.ts';
import { withDecryptedStrings } from './decrypted-strings.ts';
import { specialNumber } from './special-numbers.ts';
import { type HostScope, orUndefined, scopeOf } from './template-scope.ts';

/** The errors of templates. */
const failures = new WeakSet<PlayError>();
/** The host whose variables these are. */
export const hosts = new WeakMap<object, HostScope>();
/** What the getter of a variable evaluates. */
export const getters = new WeakMap<object, { readonly raw: Value; readonly where: Place }>();
/** Values that were evaluated already, by name. */
const known = perRun(() => new WeakMap<object, Map<string, Evaluated>>());
/** For each list and map that was read from a file: the places of the templates directly in it. */
export const templatesIn = new WeakMap<object, ReadonlyMap<string | number, Place>>();

/** The names of the maps that can't be evaluated whole, with the version of the facts. */
const broken = perRun(() => new WeakMap<object, Map<string, number>>());

interface Evaluated {
  readonly value: Value;
  /** The value as other templates see it: `2.0` keeps its fraction. */
  readonly inTemplates: unknown;
  /** If it uses facts: their version. */
  readonly version: number | undefined;
}

/** Whether an error was thrown by reading a variable that contains a template. */
export function isTemplateRefusal(thrown: unknown): thrown is PlayError {
  return thrown instanceof PlayError && failures.has(thrown);
}

/** Marks the error of a template. */
export function asRefusal(error: PlayError): PlayError {
  failures.add(error);
  return error;
}

/** The names that a template file can use. @param vars an object that only this file uses */
export function scopeWith(vars: Vars, host: HostScope): (where: Place) => Scope {
  hosts.set(vars, host);
  return scopeOf(vars, host, (own, name) => withCredentialSecrets(name, readInTemplate(own, name)));
}

/** The variables that are being evaluated, the outermost first. */
const open: { readonly vars: Vars; readonly name: string }[] = [];

/** The variable whose value is being evaluated, if any. */
export function outermostVariable(): string | undefined {
  return open[0]?.name;
}

export function read(vars: Vars, name: string, raw: unknown, where: Place): Evaluated {
  const values = known().get(vars) ?? new Map<string, Evaluated>();
  known().set(vars, values);
  const before = values.get(name);
  const facts = factBook();
  const { reads, version } = facts;
  if (before !== undefined && (before.version ?? version) === version) {
    if (before.version !== undefined) facts.reads += 1;
    return before;
  }
  const scope = hosts.get(vars);
  try {
    refuseCycle(vars, name);
    refuseDeep(open.length + 1, 'the chain of variables that use each other');
    open.push({ vars, name });
    try {
      const inTemplates = budgeted(() => evaluated(raw, where, scopeOf(vars, scope, readInTemplate)));
      const result = {
        value: simplified(inTemplates) as Value,
        inTemplates,
        version: facts.reads > reads ? version : undefined,
      };
      values.set(name, result);
      recordCredentials(name, result.value);
      return result;
    } finally {
      open.pop();
    }
  } catch (thrown) {
    // The error of another variable's template names that variable.
    if (!(thrown instanceof PlayError) || failures.has(thrown)) throw thrown;
    const what = `the variable ${name} can't be evaluated: ${thrown.what}`;
    throw asRefusal(withPlace(thrown, { host: scope?.host.name, ...where }, what));
  }
}

/** A variable as templates see it. */
export function readInTemplate(vars: Vars, name: string): unknown {
  const { get, value } = settled(Object.getOwnPropertyDescriptor(vars, name)) ?? {};
  const source = get && getters.get(get);
  const result = source ? readPart(vars, name, source.raw, source.where) : get ? get.call(vars) : value;
  inheritUntyped(open.at(-1)?.name, name);
  return result;
}

/** One variable: its value, or the getter that evaluates it. */
export type Slot = PropertyDescriptor;

const switches = new WeakMap<object, () => Slot | undefined>();

/** A variable whose definition is chosen when it is read. It is undefined if there is none. */
export function switching(choose: () => Slot | undefined): Slot {
  function get(this: Vars): unknown {
    const slot = settled(choose());
    return slot?.get ? slot.get.call(this) : slot?.value;
  }
  switches.set(get, choose);
  return { get, enumerable: true, configurable: true };
}

/** The definition that counts, after all choices of {@link switching}. */
export function settled(slot: Slot | undefined): Slot | undefined {
  const choose = slot?.get && switches.get(slot.get);
  return choose ? settled(choose()) : slot;
}

/** A map that can't be evaluated whole gives each of its values by itself: `map.a` does not depend on `map.b`. */
function readPart(vars: Vars, name: string, raw: unknown, where: Place): unknown {
  if (!isMap(raw)) return read(vars, name, raw, where).inTemplates;
  const { version } = factBook();
  try {
    if (broken().get(vars)?.get(name) !== version) return read(vars, name, raw, where).inTemplates;
  } catch (thrown) {
    if (!isTemplateRefusal(thrown)) throw thrown;
    broken().set(vars, (broken().get(vars) ?? new Map()).set(name, version));
  }
  const places = templatesOf(raw, where);
  return new LazyMap(
    () => keysOf(raw),
    (key) => {
      const [item, place] = [valueAt(raw, key), places.get(key)];
      return place === undefined ? item : orUndefined(() => readPart(vars, `${name}.${key}`, item, place));
    },
  );
}

function refuseCycle(vars: Vars, name: string): void {
  const start = open.findIndex((each) => each.vars === vars && each.name === name);
  if (start < 0) return;
  const names = [...open.slice(start), { vars, name }].map((each) => {
    const host = each.vars === vars ? undefined : hosts.get(each.vars)?.host.name;
    return host === undefined ? each.name : `hostvars['${host}'].${each.name}`;
  });
  throw inputError(`it refers to itself: ${names.join(' → ')}`, {
    next: 'give one of them a value that does not depend on the others',
  });
}

/** A value in which all templates are evaluated. */
function evaluated(value: unknown, where: Place, scopeAt: (where: Place) => Scope): unknown {
  try {
    if (value instanceof Secret) return secretTemplate(value, scopeAt(where));
    if (typeof value === 'string') return evaluateTemplate(value, scopeAt(where));
    if (typeof value === 'number') return specialNumber(value, where);
  } catch (thrown) {
    throw thrown instanceof PlayError && !failures.has(thrown) ? withPlace(thrown, where) : thrown;
  }
  if (typeof value !== 'object' || value === null) return value;
  const places = templatesOf(value, where);
  const item = (key: string | number, each: unknown) => {
    const place = places.get(key);
    return place === undefined ? each : evaluated(each, place, scopeAt);
  };
  if (Array.isArray(value)) return value.map((each, i) => item(i, each));
  return mapFrom(pairsOf(mapOf(value)).map(([key, each]) => [key, item(String(key), each)]));
}

/**
 * The places of the templates directly in a list or a map. If it was not read from a file, every text in it can be a template.
 * @param where its first template
 */
export function templatesOf(value: object, where: Place): ReadonlyMap<string | number, Place> {
  const marked = templatesIn.get(value);
  if (marked !== undefined) return marked;
  const entries: [string | number, unknown][] = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(value);
  return new Map(entries.flatMap(([key, item]) => (templateIn(item) ? [[key, where] as const] : [])));
}

/** A template in an encrypted file: its value is a secret, and so is the text of its expressions. */
function secretTemplate(template: Secret, scope: Scope): unknown {
  try {
    const value = evaluateTemplate(template.reveal(), scope);
    const origin = originOf(template);
    if (origin.isCredential && value instanceof Secret && isDecrypted(value))
      return decryptedSecret(value.reveal(), origin);
    if (isDecrypted(template)) return withDecryptedStrings(value as Value, () => origin);
    return typeof value === 'string' || typeof value === 'number' ? new Secret(String(value)) : value;
  } catch (thrown) {
    if (!(thrown instanceof PlayError) || failures.has(thrown)) throw thrown;
    throw inputError('its template is invalid', {
      why: 'the details are not shown, because the value is secret',
    });
  }
}
