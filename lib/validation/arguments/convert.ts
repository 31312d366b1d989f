// Converts a value to its shape. A value that needs no conversion keeps its identity, and no input is modified.
import { announce, Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { SCALARS } from '../../util/shapes/scalars.ts';
import { isObjectShape, type Member, type ObjectShape, type Shape } from '../../util/shapes/shape.ts';
import { isPlainObject } from '../mistakes/unknown-keys.ts';

/** A value that can't be converted. */
export interface Mismatch {
  /** As in `files[0].sha256`; empty for the whole value. */
  readonly path: string;
  readonly shape: Shape;
  readonly value: unknown;
  /** The key is required, and the object does not have it. */
  readonly isMissing?: boolean;
}

/** What a conversion reports besides the value. */
export interface Findings {
  readonly mismatches: Mismatch[];
  /** The secrets that were replaced with their values. */
  readonly revealed: Secret[];
  /** The file modes that were given as numbers. */
  readonly modes: [path: string, value: number][];
  hasUnknownKeys: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

const TRUE = /^(?:true|yes|on|y|t|1)$/i;
const FALSE = /^(?:false|no|off|n|f|0)$/i;
const DECIMAL = /^[-+]?(?:\d+(?:_\d+)*(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;
export function noFindings(): Findings {
  return { mismatches: [], revealed: [], modes: [], hasUnknownKeys: false };
}

/** The result has the shape unless a mismatch was added to `findings`. */
export function convert(value: unknown, shape: Shape, path: string, findings: Findings): unknown {
  if (shape.some((member) => isExactly(value, member))) return value;
  const converted =
    Array.isArray(value) || value instanceof Set
      ? convertList(value, shape, path, findings)
      : hasFields(value)
        ? convertObject(value, shape, path, findings)
        : convertScalar(value, shape, path, findings);
  if (converted === undefined) findings.mismatches.push({ path, shape, value });
  return converted;
}

/** The boolean that Ansible reads from a text. */
export function parseBoolean(text: string): boolean | undefined {
  return TRUE.test(text) || (FALSE.test(text) ? false : undefined);
}

function isExactly(value: unknown, member: Member): boolean {
  if (typeof member === 'string') return SCALARS[member].accepts(value);
  return 'literal' in member && member.literal === value;
}

/** False for a Map, a promise and other objects whose content is not in their properties. */
function hasFields(value: unknown): value is Fields {
  const isOpaque = value instanceof Secret || value instanceof Script;
  return !isOpaque && Object.prototype.toString.call(value) === '[object Object]';
}

function convertScalar(given: unknown, shape: Shape, path: string, findings: Findings): unknown {
  const value = given instanceof Secret ? given.reveal() : given;
  if (given instanceof Secret) {
    findings.revealed.push(given);
    // `reveal` does not hide a text of several lines.
    announce(String(value));
  }
  for (const member of shape)
    if (typeof member === 'object' && 'literal' in member && member.synonyms?.includes(value))
      return member.literal;
  const isText = typeof value === 'string' || value instanceof URL;
  if (!isText && typeof value !== 'bigint' && !Number.isFinite(value)) return undefined;
  const text = String(value);
  const word = text.trim();
  const number = DECIMAL.test(word) ? Number(word.replaceAll('_', '')) : undefined;
  const readings = [text, number, parseBoolean(word), new Secret(text)];
  const reading = readings.find((each) => shape.some((member) => isExactly(each, member)));
  if (typeof value === 'number' && /mode$/i.test(path)) findings.modes.push([path, value]);
  // Ansible splits a text at commas, and a shell at spaces, so only a single word is unambiguous as a list.
  if (reading !== undefined || shape.length > 1 || /[\s,]/.test(text)) return reading;
  return convertList(text === '' ? [] : [given], shape, path, findings);
}

function convertList(list: Iterable<unknown>, shape: Shape, path: string, findings: Findings): unknown {
  const members = shape.filter((member) => typeof member === 'object' && 'items' in member);
  return firstMatch(members, findings, (member, own) => {
    // `sh` flattens nested lists of words, so a list of texts may be nested, too.
    const flat = member.items.every((each) => each === 'string') ? [...list].flat() : [...list];
    const items = flat.map((item, index) => convert(item, member.items, `${path}[${index}]`, own));
    return Array.isArray(list) &&
      list.length === items.length &&
      items.every((item, index) => item === list[index])
      ? list
      : items;
  });
}

function convertObject(value: Fields, shape: Shape, path: string, findings: Findings): unknown {
  const all = shape.filter(isObjectShape);
  const members =
    all.length > 1 ? all.filter(({ required = [] }) => required.every((key) => key in value)) : all;
  return firstMatch(members, findings, (member, own) =>
    convertFields(value, member, path && `${path}.`, own),
  );
}

/** Converts to the first member without a mismatch, or else reports the mismatches of the first member. */
function firstMatch<M>(
  members: readonly M[],
  findings: Findings,
  attempt: (member: M, findings: Findings) => unknown,
): unknown {
  const isMatch = (member: M): boolean => {
    const trial = noFindings();
    attempt(member, trial);
    return trial.mismatches.length === 0;
  };
  const chosen = (members.length > 1 && members.find(isMatch)) || members[0];
  return chosen && attempt(chosen, findings);
}

function convertFields(value: Fields, member: ObjectShape, prefix: string, findings: Findings): Fields {
  const { fields, required = [], rest } = member;
  for (const key of required)
    if (!(key in value))
      findings.mismatches.push({
        path: prefix + key,
        shape: fields[key] ?? [],
        value: undefined,
        isMissing: true,
      });
  const isPlain = isPlainObject(value);
  // An instance of a class may inherit its fields.
  const keys = isPlain || rest ? Object.keys(value) : Object.keys(fields).filter((key) => key in value);
  const changes: [string, unknown][] = [];
  for (const key of keys) {
    const isField = Object.hasOwn(fields, key);
    const shape = isField ? fields[key] : rest;
    if (shape === undefined) {
      findings.hasUnknownKeys = true;
      continue;
    }
    const given = value[key];
    const isOmitted = isField && !required.includes(key) && meansUnset(given, shape);
    // The key stays: some task types reject an unset value where omitting the key is allowed, as for a checksum.
    const converted = isOmitted ? undefined : convert(given, shape, prefix + key, findings);
    if (converted !== given) changes.push([key, converted]);
  }
  if (changes.length === 0) return value;
  const inherited = isPlain ? [] : keys.map((key) => [key, value[key]] as const);
  return { ...value, ...Object.fromEntries([...inherited, ...changes]) };
}

/** True for null, as from an empty YAML value; for `[]` as a map; and for a falsy `condition && …` as code or a map. */
function meansUnset(value: unknown, shape: Shape): boolean {
  if (value === undefined) return true;
  if (value === null) return !shape.some((member) => isExactly(null, member));
  const isMapType = (member: Member): boolean => member === 'object' || isObjectShape(member);
  if (Array.isArray(value)) return value.length === 0 && shape.every(isMapType);
  return !value && shape.every((member) => member === 'function' || member === 'Script' || isMapType(member));
}
