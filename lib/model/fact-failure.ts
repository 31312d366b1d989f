// Detects that the script of a custom fact has failed without the fact noticing it.
import { Script } from '../util/sh.ts';
import { callerFile } from '../util/stack.ts';
import type { Fact, Reply } from './fact.ts';
import { excerptOf } from './script-failure.ts';
import { HIDDEN_OUTPUT } from './secret-output.ts';

/** How many final lines of standard error a message quotes. */
const SHOWN_LINES = 3;

/** The exit codes with which a shell reports a program that it can't execute or find. */
const [NOT_EXECUTABLE, NOT_FOUND] = [126, 127];

/** The last line of a guard's probe if a command in a pipeline or substitution has failed. */
export const FAILED_PART = 'failed-part';

/** Who reads a fact: a query, a custom task type, a built-in task type, or `command` for its guards. */
type Reader = 'query' | 'task' | 'built-in' | 'guard';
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
    const subject = reader === 'guard' ? `the ${fact.name}` : `the script of the fact "${fact.name}"`;
    const output = fact.isPrivate ? HIDDEN_OUTPUT : excerptOf(reply.stderr, SHOWN_LINES);
    const how = reply.code === 0 ? 'printed only an error, with' : 'failed with';
    if (rule) onFailure(`${subject} ${how} exit code ${reply.code}${output && ` (${output})`}`, rule);
  }
}

/** @param isRead whether `parse` has read or returned the exit code */
function brokenRule(
  { exitCodes, script }: Fact<unknown>,
  reply: Reply,
  isRead: boolean,
  reader?: Reader,
): FactRule | undefined {
  const { code, stdout, stderr } = reply;
  if (reader !== 'guard') {
    if (code !== 0 && exitCodes && !exitCodes.includes(code)) return 'failed-fact';
    if (reader === 'built-in' || !isCustom(script)) return undefined;
    if (code !== 0 && !exitCodes && !isRead && reader === 'query') return 'failed-fact';
  }
  // The shell discards the exit codes within pipelines and substitutions.
  const hasFailedPart =
    reader === 'guard'
      ? stdout.endsWith(FAILED_PART)
      : !stdout && stderr && /[^|]\|[^|]|\$\(/.test(String(script));
  const isAnswer = !hasFailedPart && (code <= 1 || (isRead && code !== NOT_EXECUTABLE && code !== NOT_FOUND));
  return isAnswer || exitCodes?.includes(code) ? undefined : 'failed-probe';
}

/** Whether a part of the script was written outside ts-play. The built-in facts report failures in their output. */
function isCustom({ source }: Script): boolean {
  if (source?.place && callerFile(source.place) !== undefined) return true;
  return source?.values.some((value) => value instanceof Script && isCustom(value)) ?? false;
}
