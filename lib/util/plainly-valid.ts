// Ajv compiles a schema to code, which costs more than all other validation of a small inventory. Most values are valid and have
// simple schemas, so they are accepted here. Only Ajv rejects a value, explains why, and adds defaults.

/** The keywords that are understood here. */
interface SimpleSchema {
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly uniqueItems?: boolean;
  readonly items?: unknown;
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly additionalProperties?: unknown;
  readonly $ref?: string;
  readonly definitions?: Readonly<Record<string, unknown>>;
}

const KEYWORDS = new Set([
  ...['type', 'enum', 'pattern', 'minLength', 'maxLength', 'minimum', 'maximum', 'minItems', 'maxItems'],
  ...['uniqueItems', 'items', 'properties', 'additionalProperties', '$ref', 'definitions'],
  ...['$schema', 'title', 'description', 'examples', 'default', 'format', 'formerly', 'replaces'],
]);

/** True only if Ajv, without checks of formats, would accept the value and add no default. False decides nothing. */
export function isPlainlyValid(value: unknown, given: unknown, root: unknown = given): boolean {
  if (typeof given !== 'object' || given === null) return given === undefined || given === true;
  if (!Object.keys(given).every((key) => KEYWORDS.has(key))) return false;
  const schema: SimpleSchema = given;
  const { type, $ref, pattern, items, properties = {} } = schema;
  if ($ref !== undefined && !isPlainlyValid(value, definitionOf($ref, Object(root)), root)) return false;
  if (type !== undefined && ![type].flat().some((name) => hasType(value, name))) return false;
  if (schema.enum?.includes(value) === false) return false;
  if (typeof value === 'number') return isWithin(value, schema.minimum, schema.maximum);
  if (typeof value === 'string')
    return (
      isWithin([...value].length, schema.minLength, schema.maxLength) &&
      (!pattern || new RegExp(pattern, 'u').test(value))
    );
  if (Array.isArray(value))
    return (
      !Array.isArray(items) &&
      (!schema.uniqueItems || value.length < 2) &&
      isWithin(value.length, schema.minItems, schema.maxItems) &&
      [...value].every((item) => isPlainlyValid(item, items, root))
    );
  if (typeof value !== 'object' || value === null) return true;
  if (Object.values(properties).some((part) => 'default' in Object(part))) return false;
  return Object.entries(value).every(([key, part]) =>
    isPlainlyValid(
      part,
      Object.hasOwn(properties, key) ? properties[key] : schema.additionalProperties,
      root,
    ),
  );
}

function definitionOf(reference: string, { definitions }: SimpleSchema): unknown {
  return definitions?.[reference.replace('#/definitions/', '')] ?? false;
}

function hasType(value: unknown, type: string): boolean {
  if (type === 'integer') return Number.isInteger(value);
  return type === (value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value);
}

function isWithin(value: number, minimum = value, maximum = value): boolean {
  return value >= minimum && value <= maximum;
}
