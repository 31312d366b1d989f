import { type Place, PlayError } from '../../util/errors.ts';
import { Redactor, withoutSecrets } from '../../util/secrets/redact.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { describeShape, type Shape } from '../../util/shapes/shape.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { UnsetValue } from '../../util/unset-value.ts';
import { MISTAKE } from '../mistakes/unknown-keys.ts';
import type { Mismatch } from './convert.ts';

/** Longer texts are not quoted in errors. */
const MAX_SHOWN_LENGTH = 40;

/** A value that is wrong on any host. A run reports it before it contacts one. */
export class ArgumentError extends PlayError {
  constructor(what: string, where: Place | undefined, next: string | undefined) {
    super({ kind: 'input', what, where, next, cause: MISTAKE });
  }
}

/**
 * @param subject as in `task user`
 * @param warnings about unknown keys, which often explain a missing one
 */
export function mismatchError(
  { path, shape, value, isMissing }: Mismatch,
  subject: string,
  where: Place | undefined,
  warnings: readonly string[],
): Error {
  const allowed = describeShape(shape);
  if (isMissing)
    return new ArgumentError(
      [`${subject} needs ${path}`, ...warnings].join('; '),
      where,
      `set ${path} to ${allowed}`,
    );
  const name = path === '' ? `the value for ${subject}` : `${path} of ${subject}`;
  if (path !== '' && (value === undefined || value === null)) return new UnsetValue(name, value);
  return new ArgumentError(
    `${name} must be ${allowed}, not ${shown(value, shape)}`,
    where,
    suggestion(path, value, shape),
  );
}

/** The message without the values of these secrets, also outside a run. */
export function redacted(message: string, secrets: readonly Secret[]): string {
  if (secrets.length === 0) return message;
  const redactor = new Redactor();
  redactor.add(...secrets);
  return redactor.clean(message);
}

function shown(value: unknown, shape: Shape): string {
  if (value instanceof Secret) return 'the value of this secret';
  if (value instanceof Script) return 'a script';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'string') {
    // A command, or a text in place of a map of headers, may contain a password.
    const isPrivate = shape.some((member) =>
      typeof member === 'string' ? member === 'Script' || member === 'Secret' : 'fields' in member,
    );
    return isPrivate || value.length > MAX_SHOWN_LENGTH ? 'a string' : JSON.stringify(withoutSecrets(value));
  }
  if (typeof value !== 'object' || value === null) return String(value);
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return kind === 'Object' ? 'this object' : `a ${kind}`;
}

function suggestion(path: string, value: unknown, shape: Shape): string {
  if (shape.includes('Script')) return `write ${path.split('.').at(-1)}: sh\`…\``;
  const choices = shape.flatMap((member) =>
    typeof member === 'object' && 'literal' in member ? [String(member.literal)] : [],
  );
  return (
    (typeof value === 'string' && didYouMean(value, choices)) ||
    'correct the value, or the variable that sets it'
  );
}
