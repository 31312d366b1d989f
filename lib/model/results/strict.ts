import { Cause } from '../../util/cause.ts';
import { inputError, PlayError } from '../../util/errors.ts';
import { MISTAKE, refuseNearMiss } from '../mistakes/unknown-keys.ts';
import type { CodedWarn } from './warning.ts';
import {
  type AllowedCode,
  isAllowedCode,
  isFatal,
  isStrictCode,
  reportedCode,
  type StrictCode,
  type Strictness,
  WARNING_CODES,
} from './warning-codes.ts';

/** What a play, a role, an operation, a gate or a query declares about the warnings that it causes. */
export interface AllowOption {
  /** The rules of strict mode, and the warnings with a declaration, that do not apply to it or to its parts. They cause neither a warning nor an error. */
  readonly allow?: readonly AllowedCode[] | undefined;
}

/** The error that replaces a warning. */
export function strictError(text: string, code: StrictCode): PlayError {
  const { level, declaration } = WARNING_CODES[code];
  const why = `with strict${level === 1 ? '' : ` level ${level}`}, ${code} is an error`;
  return inputError(text, { why, next: declaration, cause: MISTAKE });
}

/** The error that replaces a warning about the state of a host. */
export function strictFailure(text: string, code: StrictCode): PlayError {
  return new PlayError({
    ...strictError(text, code).toTrouble(),
    kind: 'failed',
    cause: new Cause('rule', code),
  });
}

/** Applies `strict` and `allow` to warnings. The result throws PlayError `input` instead of a warning that is an error. */
export function strictly(
  warn: CodedWarn,
  strict: Strictness | undefined,
  { allow }: AllowOption = {},
): CodedWarn {
  return (text, code) => {
    refuseNearMiss(text, strict);
    if (isAllowedCode(code) && allow?.includes(code)) return;
    if (!isStrictCode(code)) return warn(text, code);
    if (isFatal(code, strict)) throw strictError(text, code);
    warn(text, reportedCode(code));
  };
}

/** @throws PlayError `input` if `allow` is not a list of codes */
export function checkAllow({ allow = [] }: AllowOption, subject: string): readonly AllowedCode[] {
  if (Array.isArray(allow) && allow.every(isAllowedCode)) return allow;
  throw inputError(`allow of ${subject} must be a list of rules of strict mode`, {
    why: `it is ${JSON.stringify(allow)}`,
    next: `the codes are: ${Object.keys(WARNING_CODES).filter(isAllowedCode).join(', ')}`,
  });
}

/** Whether the options of a query allow `incomplete-query`. @throws PlayError `input` for invalid options */
export function isIncompleteAllowed(options: AllowOption = {}): boolean {
  if (Object.keys(options).some((key) => key !== 'allow'))
    throw inputError(`invalid options of a query: ${JSON.stringify(options)}`, { next: 'use only allow' });
  return checkAllow(options, 'a query').includes('incomplete-query');
}
