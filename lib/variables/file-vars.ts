// The variables of a role with Ansible's files. As there, one that nobody reads may have any value, and templates see a value as it
// is. Only code needs a type, so a value is checked when code reads it.
import { addFacts } from '../inventory/facts/variables.ts';
import { booleanOf } from '../inventory/vars/boolean-words.ts';
import { noteRead } from '../inventory/vars/code-reads.ts';
import { asRefusal, readInTemplate } from '../inventory/vars/evaluation.ts';
import type { RoleSource } from '../model/role-source.ts';
import { WholeFloat } from '../template/values.ts';
import type { PlayError } from '../util/errors.ts';
import { decryptedValue, isDecrypted } from '../util/secrets/decrypted-secret.ts';
import { originalVars } from '../validation/schema/decrypted-vars.ts';
import type { CheckedVars, Schema } from '../validation/schema/schema.ts';
import { mapParts, membersFor, membersOf, partOf } from '../validation/schema/schema-parts.ts';
import { checkValues, type ValueProblem } from '../validation/schema/values.ts';
import { typesInFiles } from './file-types.ts';
import type { RoleScope } from './role-scope.ts';

const declared = new WeakMap<CheckedVars, CheckedVars>();

/** The variables of a role that its schema has. Reading the others may fail. */
export function declaredVars(vars: CheckedVars): CheckedVars {
  const original = originalVars(vars);
  return declared.get(original) ?? original;
}

/** How the variables of one host are read. */
interface Reading {
  readonly host: string;
  readonly source: RoleSource;
  readonly scope: RoleScope;
  /** The value, with text from `-e` or INI as the schema reads it. */
  read(name: string, schema: Schema): unknown;
  /** Makes a valid value report reads of its missing keys. */
  watch(name: string, value: unknown): void;
  refusal(problem: ValueProblem): PlayError;
}

/** The checked variables of a role's schema, with getters for all others and for the facts. */
export function withFileVars(checked: CheckedVars, reading: Reading): CheckedVars {
  const vars = reading.scope.watched({});
  for (const name of Object.keys(reading.scope.vars))
    Object.defineProperty(vars, name, {
      get: () => noteRead(name, typed(name, reading)),
      enumerable: true,
      configurable: true,
    });
  Object.defineProperties(vars, Object.getOwnPropertyDescriptors(checked));
  declared.set(vars, checked);
  return addFacts(reading.host, vars);
}

function typed(name: string, { source, scope, read, watch, refusal }: Reading): unknown {
  const schema = typesInFiles(source).get(name);
  if (schema === undefined || Object.keys(schema).length === 0) return scope.vars[name];
  const isNumber = schema.type === 'number';
  const value = read(name, isNumber ? { anyOf: [schema, { type: 'string' }] } : schema);
  if (value === undefined || value === null) return value;
  const description = `its type comes from the role's files, and a schema in vars can give it another`;
  const properties = { [name]: { ...schema, description } };
  const { values, problems } = checkValues(
    { type: 'object', properties },
    { [name]: converted(value, schema) },
  );
  const [problem] = problems;
  if (problem === undefined) {
    watch(name, values[name]);
    return values[name];
  }
  const isVersion = isNumber && typeof value === 'string' && /^-?\d+\.\d*0$/.test(value);
  throw asRefusal(refusal(isVersion ? { ...problem, ...lostZero(name, value) } : problem));
}

function lostZero(name: string, text: string): Pick<ValueProblem, 'rule' | 'why' | 'next'> {
  return {
    rule: 'would lose a zero',
    why: `it is ${text}, but as a number it is written ${Number(text)}`,
    next: `add to the role's schema: ${name}: { type: ['string', 'number'] } for a version, or { type: 'number' }`,
  };
}

/** A number such as `8.0` as text, if the schema takes one: it may be a version, and JavaScript would write `8`. */
export function withFraction(value: unknown, name: string, schema: Schema, scope: RoleScope): unknown {
  if (!Number.isInteger(value) || !membersOf(schema).some(({ type }) => type === 'string')) return value;
  const seen = readInTemplate(scope.vars, name);
  return seen instanceof WholeFloat ? String(seen) : value;
}

/** Ansible's modules take `2048` for a string, and `"80"` for a number. Only what loses nothing is converted. */
function converted(value: unknown, schema: Schema | undefined): unknown {
  if (schema === undefined) return value;
  if (isDecrypted(value)) {
    const typed = converted(decryptedValue(value), schema);
    return typeof typed === 'string' ? value : typed;
  }
  const [member] = membersFor(schema, value);
  if (typeof value === 'object')
    return mapParts(value, (part, key) => converted(part, member && partOf(member, key)));
  const types = membersOf(schema).map(({ type }) => type);
  if (types.some((type) => type === typeof value)) return value;
  if (types.includes('string') && Number.isInteger(value)) return String(value);
  if (typeof value !== 'string') return value;
  if (types.includes('number') && String(Number(value)) === value) return Number(value);
  const word = /^(?:true|false)$/i.test(value) ? value.toLowerCase() === 'true' : booleanOf(value);
  return types.includes('boolean') ? (word ?? value) : value;
}
