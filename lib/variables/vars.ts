import { factBook } from '../inventory/facts/book.ts';
import type { InventoryHost, Value, Vars } from '../inventory/inventory.ts';
import { withDecryptedStrings } from '../inventory/vars/decrypted-strings.ts';
import { type ExtraVars, extraVarPlace } from '../inventory/vars/extra-vars.ts';
import { overridden } from '../inventory/vars/merge.ts';
import { placeOfPart } from '../inventory/vars/part-places.ts';
import { hasTemplates, writtenVar } from '../inventory/vars/templates.ts';
import type { RoleUse } from '../model/role.ts';
import { filePlace, inputError, type Place, type PlayError } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';
import { isInRun, perRun } from '../util/run-scope.ts';
import { decryptedValue, isDecrypted, originOf } from '../util/secrets/decrypted-secret.ts';
import { didYouMean, isTypo } from '../util/text/nearest.ts';
import { fromText } from '../validation/schema/from-text.ts';
import { watchMissingKeys } from '../validation/schema/missing-keys.ts';
import type { CheckedVars, Schema, VarsSchema } from '../validation/schema/schema.ts';
import { withUnsetSecrets } from '../validation/schema/unset-secret.ts';
import {
  checkValues,
  type Property,
  type ValidLists,
  type ValueProblem,
} from '../validation/schema/values.ts';
import { withFileVars, withFraction } from './file-vars.ts';
import { namesInFiles, roleFiles } from './role-files.ts';
import type { RoleScope } from './role-scope.ts';
import { isNear, refuseTypo, withSameWords } from './typos.ts';
import { varsWithWords, withWordText } from './word-text.ts';

const validLists = perRun((): ValidLists => new WeakMap());

/**
 * One host's variables for one role. The first source that has a value counts: `-e`, the playbook, the role's files of variables,
 * the inventory, the default. A variable that needs facts is checked when it is read.
 * @throws PlayError `input` with the place of an invalid value
 */
export function roleVars(reading: Reading, defaults: CheckedVars = {}): CheckedVars {
  const { role, host, scope } = reading;
  const mistakes = new Mistakes();
  const given: Record<string, unknown> = {};
  const late: PropertyDescriptorMap = {};
  const unset: string[] = [];
  const facts = factBook();
  for (const [name, schema] of Object.entries(role.schema.properties)) {
    const read = () => givenValue(name, schema, reading);
    const get = () => {
      const { missing } = factBook().attempt(read);
      return missing ? factBook().miss(missing, name).fail() : roleVar(reading, name, defaults);
    };
    mistakes.attempt(() => {
      const { value, missing } = facts.attempt(read);
      if (missing) late[name] = { get, enumerable: true, configurable: true };
      else given[name] = value === undefined ? defaults[name] : value;
      if (!missing && value === undefined) unset.push(name);
    });
  }
  const { values = {}, problems = [] } =
    mistakes.attempt(() => checkValues(role.schema, given, isInRun() ? validLists() : undefined)) ?? {};
  // A variable whose template has failed is not missing.
  const isUnread = (name: string) => name in role.schema.properties && !(name in given);
  for (const problem of problems) if (!isUnread(problem.name)) mistakes.add(variableError(reading, problem));
  mistakes.refuse();
  for (const name of unset)
    if (typeof values[name] === 'object')
      Object.assign(values, { [name]: withUnsetSecrets(values[name], name, role) });
  const watch = (name: string, value: unknown) => {
    if (role.allow?.includes('missing-key') || typeof value !== 'object') return;
    const inFiles = roleFiles(role.source).defaults.flatMap(({ candidates }) => candidates);
    const own = [defaults[name], ...inFiles.map(({ entries }) => entries.get(name)?.value)].filter(Boolean);
    const part = { path: name, schema: role.schema.properties[name], defaults: own };
    watchMissingKeys(value, part, () => ({ host: host.name, ...placeOf({ name }, reading) }));
  };
  for (const [name, value] of Object.entries(values)) if (!unset.includes(name)) watch(name, value);
  const checked = Object.defineProperties(values, late);
  if (!(role.source?.files || (role.source?.isOpen && !role.selfContained))) return scope.watched(checked);
  return withFileVars(checked, {
    host: host.name,
    source: role.source,
    scope,
    watch,
    read: (name, schema) => givenValue(name, schema, reading),
    refusal: (problem) => variableError(reading, problem),
  });
}

/** Where the variables of a role come from on one host. */
interface Reading {
  readonly role: RoleUse;
  readonly host: InventoryHost;
  readonly extra: ExtraVars;
  readonly scope: RoleScope;
}

/**
 * One of a host's variables for a role; undefined if it is not set. The others are not checked.
 * @throws PlayError `input` with the place of an invalid value
 */
export function roleVar({ role, ...rest }: Reading, name: string, defaults?: CheckedVars): unknown {
  const { [name]: property } = role.schema.properties;
  const schema = { type: 'object', properties: property === undefined ? {} : { [name]: property } } as const;
  return roleVars({ ...rest, role: { ...role, schema } }, defaults)[name];
}

/**
 * Refuses unknown variables that have the prefix of a role, and variables that were replaced by a parameter of an operation.
 * @param taken those that the playbook has taken as parameters, or that another check refuses
 * @throws PlayError `input`
 */
export function refuseUnknownVars(
  roles: readonly RoleUse[],
  hosts: readonly InventoryHost[],
  extra: ExtraVars,
  taken: readonly string[],
  warn: (text: string) => void,
  isExternal: (name: string) => boolean,
): void {
  const known = new Set(roles.flatMap(namesOf));
  const former = new Set(roles.flatMap(({ schema }) => formerNames(schema)));
  const unprefixed = new Map(
    roles.flatMap((role) =>
      role.source?.hasPrefix === false ? namesOf(role).map((name) => [name, role]) : [],
    ),
  );
  // Most hosts have the same variables, so each name is checked once, at its first place.
  const places = new Map(Object.keys(extra.vars).map((name) => [name, () => extraVarPlace(extra, name)]));
  for (const host of hosts)
    for (const name of Object.keys(host.vars))
      if (!places.has(name)) places.set(name, () => ({ host: host.name, ...host.place(name) }));
  const isSet = (name: string) => places.has(name);
  const mistakes = new Mistakes();
  const refuseUnknown = (name: string, place: () => Place) => {
    const parameter = roles.flatMap((role) => parameterOf(role, name) ?? [])[0];
    if (parameter !== undefined) {
      throw inputError(`${name} is no longer a variable: it was replaced by ${parameter}`, {
        where: place(),
        next: 'set the parameter in the playbook, or as an option on the command line if the playbook has it: see --help',
      });
    }
    if (known.has(name) || former.has(name)) return;
    const owner = roles.find((role) => isOwn(role, name)) ?? roles.find((role) => isMisspelt(name, role));
    if (owner === undefined) return refuseTypo(name, place, unprefixed, isSet, warn, isExternal);
    throw inputError(`unknown variable ${name} for role ${owner.name}`, {
      where: place(),
      next:
        withSameWords(name, known) ??
        didYouMean(name, known) ??
        didYouMean(name, former) ??
        `the role's variables are: ${namesOf(owner).join(', ')}`,
    });
  };
  for (const [name, place] of places)
    if (!taken.includes(name)) mistakes.attempt(() => refuseUnknown(name, place));
  for (const role of roles) {
    for (const name of Object.keys(role.given)) {
      if (acceptedNames(role.schema).includes(name) || Object.hasOwn(role.removedVars ?? {}, name)) continue;
      const names = namesOf(role);
      // The templates of a role with files may use variables that no file has.
      if (role.source?.files && (names.includes(name) || !names.some((each) => isNear(name, each)))) continue;
      mistakes.add(
        inputError(`unknown variable ${name} for role ${role.name}`, {
          where: { file: 'the playbook' },
          next: didYouMean(name, names),
        }),
      );
    }
  }
  mistakes.refuse();
}

/** The variables that a role knows. */
export function namesOf({ schema, source }: RoleUse): readonly string[] {
  return [...Object.keys(schema.properties), ...namesInFiles(source)];
}

/** The parameter of this operation that replaced a variable, for messages. */
function parameterOf({ name: operation, params }: RoleUse, name: string): string | undefined {
  const [parameter] =
    Object.entries(params?.properties ?? {}).find(
      ([, { formerly, replaces }]) => formerly?.includes(name) || replaces?.includes(name),
    ) ?? [];
  return parameter && `the parameter ${parameter} of the operation ${operation}`;
}

/** Whether the name has the role's prefix, but not a longer prefix that belongs to another role. */
function isOwn({ prefix, otherPrefixes = [] }: RoleUse, name: string): boolean {
  return prefix !== '' && name.startsWith(prefix) && !otherPrefixes.some((longer) => name.startsWith(longer));
}

/** Whether the name is probably a misspelt former name of a variable. Former names may not have the role's prefix. */
function isMisspelt(name: string, { schema }: RoleUse): boolean {
  return formerNames(schema).some((former) => isTypo(name, former));
}

/** The current and former names of all variables. */
export function acceptedNames(schema: VarsSchema): readonly string[] {
  return [...Object.keys(schema.properties), ...formerNames(schema)];
}

function formerNames({ properties }: VarsSchema): readonly string[] {
  const names: string[] = [];
  for (const { formerly } of Object.values(properties)) if (formerly) names.push(...formerly);
  return names;
}

/** A warning for each variable that is set by a former name, with its place. */
export function renamedVars(
  roles: readonly RoleUse[],
  hosts: readonly InventoryHost[],
  extra: ExtraVars,
): readonly string[] {
  const schemas = [...new Set(roles.map(({ schema }) => schema))];
  const texts = schemas.flatMap(({ properties }) =>
    Object.entries(properties).flatMap(([name, { formerly = [] }]) =>
      formerly.flatMap((former) => {
        const places = [
          ...(Object.hasOwn(extra.vars, former) ? [extraVarPlace(extra, former)] : []),
          ...(roles.some(({ given }) => given[former] !== undefined) ? [{ file: 'the playbook' }] : []),
          ...hosts.flatMap((host) => (Object.hasOwn(host.vars, former) ? [host.place(former)] : [])),
        ];
        const written = [...new Set(places.map((place) => filePlace(place)))].filter(Boolean).join(', ');
        return places.length === 0
          ? []
          : [`${former} is now called ${name}${written && ` (${written})`}: rename it`];
      }),
    ),
  );
  return [...new Set(texts)];
}

/**
 * The value of a variable in `-e`, by its name or a former name; undefined if it is not set there.
 * @param host whose variables a template in the value can use
 */
export function extraVar(
  extra: ExtraVars,
  name: string,
  schema: Property,
  host?: InventoryHost,
): Value | undefined {
  const written = writtenName(extra.vars, name, schema);
  if (written === undefined) return undefined;
  const vars =
    host && (hasTemplates(extra.vars) || host.hashBehaviour === 'merge')
      ? overridden(host, extra.vars)
      : extra.vars;
  const { [written]: value } = vars;
  return extra.loose.has(written) && typeof value === 'string'
    ? fromText(value, schema)
    : withWordText(value, schema, () => varsWithWords(host, extra)[written]);
}

function givenValue(name: string, schema: Schema, reading: Reading): unknown {
  const value = firstValue(name, schema, reading);
  return reading.role.source?.files ? withFraction(value, name, schema, reading.scope) : value;
}

function firstValue(name: string, schema: Property, { role, host, extra, scope }: Reading): unknown {
  // Only a template needs the variables of the roles.
  const seen = (vars: Vars, written: string) =>
    writtenVar(vars, written).template === undefined ? host : { ...host, vars: scope.vars };
  // The maps of a self-contained role are complete settings, which replace their defaults.
  if (!role.selfContained && scope.isMerged(name)) return scope.vars[name];
  const inExtra = writtenName(extra.vars, name, schema);
  if (inExtra !== undefined) return extraVar(extra, name, schema, seen(extra.vars, inExtra));
  if (role.given[name] !== undefined) return role.given[name];
  if (role.source?.files ? scope.entryOf(name) : scope.hasPlayFiles && scope.isFromPlayFiles(name))
    return scope.vars[name];
  if (scope.hasPlayFiles && scope.isFromExternalRole(name, 'default' in schema)) return scope.vars[name];
  const own = writtenName(host.vars, name, schema);
  return own === undefined ? undefined : hostVar(seen(host.vars, own), extra, own, schema);
}

/** A variable as its schema reads it. A value from INI has no type of its own: `true` is a string there, and `3.10` a number. */
export function hostVar(
  host: InventoryHost,
  extra: ExtraVars,
  name: string,
  schema: Schema,
): Value | undefined {
  const value = withWordText(host.vars[name], schema, () => varsWithWords(host, extra)[name]);
  const text = host.textOf?.(name);
  if (text === undefined) return value;
  const written = decryptedValue(value);
  if (typeof written === 'string') {
    const typed = fromText(written, schema);
    return isDecrypted(value) ? withDecryptedStrings(typed, () => originOf(value)) : typed;
  }
  return schema.type === 'string' && typeof value !== 'object' ? text : value;
}

/** The name under which a variable is set: its own or a former one. */
function writtenName(vars: Vars, name: string, schema: Property): string | undefined {
  return Object.hasOwn(vars, name) ? name : schema.formerly?.find((each) => Object.hasOwn(vars, each));
}

function variableError(reading: Reading, problem: ValueProblem): PlayError {
  const { role, host } = reading;
  const { name, missing } = problem;
  const kind = role.kind ?? 'role';
  if (missing) {
    return inputError(`${kind} ${role.name} needs the variable ${name}`, {
      where: { host: host.name },
      why: role.schema.properties[name]?.description,
      next: `set ${name} in the inventory${role.kind === 'play' ? '' : ', in the playbook'} or with -e ${name}=…`,
    });
  }
  return inputError(`variable ${problem.path} of ${kind} ${reportingRole(reading, name)} ${problem.rule}`, {
    where: { host: host.name, ...placeOf(problem, reading) },
    why: problem.why || undefined,
    next: problem.next,
  });
}

/** By host and by the schema of a variable: the first role that has rejected its value. */
const reporters = perRun(() => new WeakMap<InventoryHost, Map<Schema, string>>());

/** Roles that share a variable report a wrong inventory value under the name of the first one, so that it is one error. */
function reportingRole({ role, host }: Reading, name: string): string {
  const schema = role.schema.properties[name];
  if (schema === undefined || role.given[name] !== undefined || role.source?.files) return role.name;
  const known = reporters().getOrInsertComputed(host, () => new Map());
  return known.getOrInsertComputed(schema, () => role.name);
}

/** The place of the wrong part of a value. */
function placeOf(
  { name, keys = [] }: Pick<ValueProblem, 'name' | 'keys'>,
  { role, host, extra, scope }: Reading,
): Place {
  const schema = role.schema.properties[name] ?? {};
  const written = writtenName(extra.vars, name, schema);
  if (written !== undefined) {
    const place = extraVarPlace(extra, written);
    return (place.line && placeOfPart(writtenVar(extra.vars, written).value, keys)) || place;
  }
  if (role.given[name] !== undefined) return { file: 'the playbook' };
  const entry = (role.source?.files || scope.isFromPlayFiles(name)) && scope.entryOf(name);
  if (entry) return placeOfPart(entry.value, keys) ?? entry.place;
  const own = writtenName(host.vars, name, schema) ?? name;
  return placeOfPart(writtenVar(host.vars, own).value, keys) ?? host.place(own);
}
