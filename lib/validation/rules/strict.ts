import { Cause } from '../../util/cause.ts';
import { inputError, PlayError } from '../../util/errors.ts';
import { AFTER_UPGRADE } from '../../util/shapes/check-options.ts';
import { MISTAKE } from '../mistakes/unknown-keys.ts';
import type { CodedWarn } from './warning.ts';
import {
  type AllowedCode,
  isAllowedCode,
  isStrictCode,
  type StrictCode,
  WARNING_CODES,
} from './warning-codes.ts';

/** What a play, a role, an operation, a gate or a query declares about the warnings that it causes. */
export interface AllowOption {
  /** The rules, and the warnings with a declaration, that do not apply to it or to its parts. They cause neither a warning nor an error. */
  readonly allow?: readonly AllowedCode[] | undefined;
}

/** The error for a rule that the input breaks. */
export function strictError(text: string, code: StrictCode): PlayError {
  const why = `this breaks the rule ${code}`;
  return inputError(text, { why, next: WARNING_CODES[code].declaration, cause: MISTAKE });
}

/** The error for a rule that the state of a host breaks. */
export function strictFailure(text: string, code: StrictCode): PlayError {
  return new PlayError({
    ...strictError(text, code).toTrouble(),
    kind: 'failed',
    cause: new Cause('rule', code),
  });
}

/** Drops the rules and warnings that their owner allows. */
export function unlessAllowed(warn: CodedWarn, { allow }: AllowOption): CodedWarn {
  return (text, code) => {
    if (!allow?.some((allowed) => allowed === code)) warn(text, code);
  };
}

/** Like {@link unlessAllowed}, but the result throws PlayError `input` for a rule. */
export function strictly(warn: CodedWarn, owner: AllowOption): CodedWarn {
  return unlessAllowed((text, code) => {
    if (isStrictCode(code)) throw strictError(text, code);
    warn(text, code);
  }, owner);
}

/** @throws PlayError `input` if `allow` is not a list of codes */
export function checkAllow({ allow = [] }: AllowOption, subject: string): readonly AllowedCode[] {
  if (Array.isArray(allow) && allow.every(isAllowedCode)) return allow;
  const fixed = [allow].flat().find((code: unknown) => isStrictCode(code) && !isAllowedCode(code));
  if (isStrictCode(fixed))
    throw inputError(`allow of ${subject} cannot have the rule ${fixed}`, {
      next: allowAdvice(fixed),
    });
  throw inputError(`allow of ${subject} must be a list of rule codes`, {
    why: `it is ${JSON.stringify(allow)}`,
    next: allowAdvice(String([allow].flat().find((code) => !isAllowedCode(code)))),
  });
}

/** What to do about a word that `allow` cannot have. */
export function allowAdvice(word: string): string {
  if (isStrictCode(word) && !isAllowedCode(word))
    return `remove it from allow; ${WARNING_CODES[word].declaration}`;
  return `the codes are: ${Object.keys(WARNING_CODES).filter(isAllowedCode).join(', ')}; ${AFTER_UPGRADE}`;
}

/** Whether the options of a query allow `incomplete-query`. @throws PlayError `input` for invalid options */
export function isIncompleteAllowed(options: AllowOption = {}): boolean {
  if (Object.keys(options).some((key) => key !== 'allow'))
    throw inputError(`invalid options of a query: ${JSON.stringify(options)}`, { next: 'use only allow' });
  return checkAllow(options, 'a query').includes('incomplete-query');
}
