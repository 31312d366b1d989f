import { inputError, type PlayError } from '../../util/errors.ts';
import { SLIP } from '../slips/unknown-keys.ts';
import type { CodedWarn } from './warning.ts';

/** The warnings that are errors with the option `strict`, by code, and how to declare that the situation is intended. */
const DECLARATIONS = {
  'incomplete-query': "if hosts may be missing, give the role or gate allow: ['incomplete-query']",
  'unknown-group': "if the group is optional, give the role or gate allow: ['unknown-group']",
  'unset-secret':
    "if the secret may be empty, set the variable to '', or give the role allow: ['unset-secret']",
  'failed-once': 'if the other hosts do not depend on the task, give it ignoreFailure: true',
  'unused-extra-var': 'to pass a variable that may be unused, put it in a file: -e @vars.yml',
  'misspelled-variable': 'if they are different variables, set both in the inventory',
  'missing-source': "if such a task creates the source, give the role allow: ['missing-source']",
  'early-error':
    "if earlier code sets a value that the step reads, use a handoff, or give the role allow: ['early-error']",
  'temporal-values':
    "pass a value such as a version or a timestamp with -e; if it may differ, give the role allow: ['temporal-values']",
} as const;

/** The code of a warning that is an error with the option `strict`. */
export type StrictCode = keyof typeof DECLARATIONS;

/** What a role, an operation or a gate declares about the warnings that it causes. */
export interface AllowOption {
  /** The codes of situations that it expects and handles. They cause neither a warning nor, with `strict`, an error. */
  readonly allow?: readonly StrictCode[] | undefined;
}

/** Whether a warning with this code is an error with `strict`. */
export function isStrictCode(code: unknown): code is StrictCode {
  return typeof code === 'string' && Object.hasOwn(DECLARATIONS, code);
}

/** The error that replaces a warning. */
export function strictError(text: string, code: StrictCode): PlayError {
  return inputError(text, { why: `with strict, ${code} is an error`, next: DECLARATIONS[code], cause: SLIP });
}

/** Applies `strict` and `allow` to warnings. The result throws PlayError `input` instead of a warning that is an error. */
export function strictly(
  warn: CodedWarn,
  isStrict: boolean | undefined,
  { allow }: AllowOption = {},
): CodedWarn {
  return (text, code) => {
    if (!isStrictCode(code)) return warn(text, code);
    if (allow?.includes(code)) return;
    if (isStrict) throw strictError(text, code);
    warn(text, code);
  };
}

/** The text of a warning, followed by the declaration that removes it. */
export function withDeclaration(text: string, code: string): string {
  return isStrictCode(code) ? `${text}; ${DECLARATIONS[code]}` : text;
}

/** @throws PlayError `input` if `allow` is not a list of codes */
export function checkAllow({ allow = [] }: AllowOption, subject: string): readonly StrictCode[] {
  if (Array.isArray(allow) && allow.every(isStrictCode)) return allow;
  throw inputError(`allow of ${subject} must be a list of warning codes`, {
    why: `it is ${JSON.stringify(allow)}`,
    next: `the codes are: ${Object.keys(DECLARATIONS).join(', ')}`,
  });
}
