// Detects that the script of a custom fact has failed without the fact noticing it.

import { Script } from '../util/sh.ts';
import { FAILED_PART } from '../util/shell/pipe-checks.ts';
import type { Reply } from '../util/shell/reply.ts';
import { callerFile } from '../util/stack.ts';
import type { Fact, Probe } from './fact.ts';
import { excerptOf } from './script-failure.ts';
import { HIDDEN_OUTPUT } from './secret-output.ts';
import { hasFailedPipe } from './user-pipes.ts';

/** How many final lines of standard error a message quotes. */
const SHOWN_LINES = 3;

/** Who reads a fact: a query, a custom task type or a built-in task type. */
type Reader = 'query' | 'task' | 'built-in';
export type FactRule = 'failed-fact' | 'failed-probe';

/** Parses a reply, and reports an exit code that is not an answer. */
export function parseQueried<T>(
  fact: Fact<T>,
  reply: Reply,
  onFailure: (text: string, rule: FactRule) => void,
  reader: Reader = 'query',
): T {
  const { exitCodes = [] } = fact;
  if (!Array.isArray(exitCodes) || !exitCodes.every(Number.isInteger))
    throw new Error(`exitCodes of the fact "${fact.name}" must be a list of integers, such as [1]`);
  return reply.code === 0 && !reply.stderr ? fact.parse(reply) : parseFailed(fact, reply, onFailure, reader);
}

function parseFailed<T>(...[fact, reply, onFailure, reader]: Parameters<typeof parseQueried<T>>): T {
  let isRead = false;
  const watched: Reply = {
    ...reply,
    get code() {
      isRead = true;
      return reply.code;
    },
  };
  let value: T | undefined;
  try {
    value = fact.parse(watched);
    // Plans have a hash of the state, in which a getter differs from its value.
    return value === watched ? (reply as T) : value;
  } finally {
    // If `parse` has thrown, the failure of the script is the likely cause.
    const rule = brokenRule(fact, reply, isRead || value === watched, reader);
    const how = `${reply.code === 0 ? 'printed only an error, with' : 'failed with'} exit code ${reply.code}`;
    if (rule) onFailure(failureText(`the script of the fact "${fact.name}" ${how}`, reply, fact), rule);
  }
}

/** Appends the standard error of a probe to a message. */
export function failureText(text: string, { stderr }: Reply, { isPrivate }: Probe): string {
  const output = isPrivate ? HIDDEN_OUTPUT : excerptOf(stderr, SHOWN_LINES);
  return output ? `${text} (${output})` : text;
}

/** Whether a shell reports with this exit code that it can't execute or find a program. */
export function cannotRun(code: number): boolean {
  return code === 126 || code === 127;
}

/** @param isRead whether `parse` has read or returned the exit code */
function brokenRule(
  { exitCodes, script }: Fact<unknown>,
  reply: Reply,
  isRead: boolean,
  reader?: Reader,
): FactRule | undefined {
  const { code, stdout, stderr } = reply;
  if (code !== 0 && exitCodes && !exitCodes.includes(code)) return 'failed-fact';
  if (reader === 'built-in' || !isCustom(script)) return undefined;
  if (code !== 0 && !exitCodes && !isRead && reader === 'query') return 'failed-fact';
  if (code === 0 && hasFailedPipe(reply)) return 'failed-probe';
  // The shell discards the exit codes within substitutions, and those of all commands but the last.
  const hasOnlyErrors = !stdout && stderr.replace(FAILED_PART, '').trim() !== '';
  const hasFailedPart = hasFailedPipe(reply) || (hasOnlyErrors && /[^|]\|[^|]|\$\(/.test(String(script)));
  const isAnswer = !hasFailedPart && (code <= 1 || (isRead && !cannotRun(code)));
  return isAnswer || exitCodes?.includes(code) ? undefined : 'failed-probe';
}

/** Whether a part of the script was written outside ts-play. The built-in facts report failures in their output. */
export function isCustom({ source }: Script): boolean {
  if (source?.place && callerFile(source.place) !== undefined) return true;
  return source?.values.some((value) => value instanceof Script && isCustom(value)) ?? false;
}
