// Texts that are made of several secrets. Each is put together when a task uses it, because its secrets may have to be read first.

import { stringify } from 'yaml';
import { refuseDeep } from '../limits.ts';
import { checkOptions } from '../shapes/check-options.ts';
import { OPTION_SHAPES } from '../shapes/option-shapes.ts';
import { UnsetValue } from '../unset-value.ts';
import { ComposedSecret, reveal, Secret } from './secret.ts';

/** Joins strings and secrets into one secret. The default separator is the empty string. */
export function secretJoin(parts: readonly (string | number | Secret)[], separator = ''): Secret {
  if (!Array.isArray(parts)) throw new Error('secretJoin takes a list: write secretJoin([a, b], separator)');
  const texts = Array.from(parts, (part, index) => scalar(part, `item ${index} of secretJoin`));
  return new ComposedSecret(texts, () => texts.map(reveal).join(separator));
}

/** Serializes a value that contains secrets as JSON. `indent` is a number of spaces; 0 gives one line. */
export function secretJson(value: unknown, indent = 2): Secret {
  return serialized(value, 'secretJson', (data) => `${JSON.stringify(data, undefined, indent)}\n`);
}

/** Serializes a value that contains secrets as YAML. It has the same meaning in YAML 1.1 and 1.2. */
export function secretYaml(value: unknown): Secret {
  return serialized(value, 'secretYaml', (data) =>
    stringify(data, {
      compat: 'yaml-1.1',
      defaultKeyType: 'PLAIN',
      defaultStringType: 'QUOTE_DOUBLE',
      doubleQuotedAsJSON: true,
      lineWidth: 0,
    }).replaceAll(YAML_CONTROLS, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}

/** Characters that JSON leaves unescaped, but YAML 1.1 rejects or reads as line breaks. */
const YAML_CONTROLS = /[\u007f-\u009f\u2028\u2029\ufffe\uffff]/g;

interface SecretEnvOptions {
  readonly format?: 'shell' | 'docker' | 'compose' | undefined;
}

/**
 * Formats variables as `NAME=value` lines, quoted for a shell and for systemd's `EnvironmentFile`. Undefined values are
 * left out. The format `'docker'` writes no quotes, as `docker run --env-file` requires. The format `'compose'` is
 * for the `.env` and `env_file` of Docker Compose.
 */
export function secretEnv(
  variables: Readonly<Record<string, string | number | boolean | Secret | undefined>>,
  options: SecretEnvOptions = {},
): Secret {
  // `list.map(secretEnv)` passes an index.
  if (typeof options !== 'number') checkOptions(options, 'secretEnv', OPTION_SHAPES.SecretEnvOptions);
  if (kindOf(variables) !== 'Object' || variables instanceof Secret)
    throw new Error('secretEnv takes an object: write secretEnv({ NAME: value })');
  const lines = Object.entries(variables).flatMap(([name, value]) => {
    if (!/^[A-Za-z_]\w*$/.test(name))
      throw new Error(
        `"${name}" in secretEnv is not a variable name: use letters, digits and _, and no digit first`,
      );
    if (value === undefined) return [];
    const text = scalar(value, `${name} in secretEnv`);
    return new ComposedSecret([text], () => `${name}=${envWord(reveal(text), name, options.format)}\n`);
  });
  return secretJoin(lines);
}

const COMPOSE_ESCAPES: Readonly<Record<string, string>> = { $: '$$', '\n': '\\n', '\r': '\\r' };

function envWord(text: string, name: string, format: string | undefined): string {
  const isDocker = format === 'docker';
  if (isDocker && /[\r\n]/.test(text))
    throw new Error(
      `${name} in secretEnv contains a line break, which Docker can't read: encode it, as with base64`,
    );
  if (text.includes('\0'))
    throw new Error(`${name} in secretEnv contains a NUL character: encode it, as with base64`);
  if (isDocker || /^[\w@%+=:,./-]*$/.test(text)) return text;
  if (format === 'compose')
    return `"${text.replaceAll(/["$\\\n\r]/g, (char) => COMPOSE_ESCAPES[char] ?? `\\${char}`)}"`;
  return text.includes("'") ? `"${text.replaceAll(/["$\\`]/g, '\\$&')}"` : `'${text}'`;
}

function serialized(value: unknown, subject: string, write: (data: unknown) => string): Secret {
  const texts: (string | Secret)[] = [];
  const snapshot = copyData(value, subject, (text) => {
    texts.push(text);
    return text;
  });
  return new ComposedSecret(texts, () => write(copyData(snapshot, subject, reveal)));
}

/** A copy with its strings and secrets converted. @throws Error for a value that JSON would change or lose */
function copyData(root: unknown, subject: string, convert: (text: string | Secret) => unknown): unknown {
  const copy = (value: unknown, path: readonly (string | number)[]): unknown => {
    if (typeof value === 'string' || value instanceof Secret) return convert(value);
    if (value === null || typeof value === 'boolean' || Number.isFinite(value)) return value;
    refuseDeep(path.length, `the value of ${subject}`);
    if (Array.isArray(value)) return Array.from(value, (item, index) => copy(item, [...path, index]));
    if (kindOf(value) !== 'Object') throw wrongValue(value, `${path.join('.') || 'the value'} in ${subject}`);
    const entries = Object.entries(Object(value)).filter(([, item]) => item !== undefined);
    return Object.fromEntries(entries.map(([key, item]) => [key, copy(item, [...path, key])]));
  };
  return copy(root, []);
}

function scalar(value: unknown, subject: string): string | Secret {
  if (typeof value === 'string' || value instanceof Secret) return value;
  if (typeof value === 'boolean' || Number.isFinite(value)) return String(value);
  throw wrongValue(value, subject);
}

function wrongValue(value: unknown, subject: string): Error {
  if (value === undefined) return new UnsetValue(subject);
  const found = value === null || typeof value === 'number' ? value : `of type ${kindOf(value)}`;
  return new Error(`${subject} is ${found}: convert it to a string, a number or a secret`);
}

function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
