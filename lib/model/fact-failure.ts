// Detects that the script of a custom fact has failed without the fact noticing it.
import { Script } from '../util/sh.ts';
import { callerFile } from '../util/stack.ts';
import type { Fact, Reply } from './fact.ts';
import { HIDDEN_OUTPUT } from './secret-output.ts';

/** How many lines of standard error a message quotes. */
const SHOWN_LINES = 3;

/** Parses the reply to a query. A fact without `exitCodes` handles the exit code if its `parse` reads or returns it. */
export function parseQueried<T>(fact: Fact<T>, reply: Reply, onFailure: (text: string) => void): T {
  if (reply.code === 0 || fact.exitCodes !== undefined) {
    for (const text of unlistedExitCode(fact, reply)) onFailure(text);
    return fact.parse(reply);
  }
  let isHandled = false;
  const watched: Reply = {
    ...reply,
    get code() {
      isHandled = true;
      return reply.code;
    },
  };
  let value: T | undefined;
  try {
    value = fact.parse(watched);
    return value;
  } finally {
    // If `parse` has thrown, the failure of the script is the likely cause.
    if (!isHandled && value !== watched && isCustom(fact.script)) onFailure(describeFailure(fact, reply));
  }
}

/** The warning `failed-fact`, if the fact has `exitCodes` and the reply has another code. */
export function unlistedExitCode(fact: Fact<unknown>, reply: Reply): readonly string[] {
  const { exitCodes } = fact;
  if (exitCodes === undefined) return [];
  if (!Array.isArray(exitCodes) || !exitCodes.every(Number.isInteger))
    throw new Error(`exitCodes of the fact "${fact.name}" must be a list of integers, such as [1]`);
  return reply.code === 0 || exitCodes.includes(reply.code) ? [] : [describeFailure(fact, reply)];
}

function describeFailure({ name, isPrivate }: Fact<unknown>, { code, stderr }: Reply): string {
  const output = isPrivate ? HIDDEN_OUTPUT : stderr.trim().split('\n').slice(-SHOWN_LINES).join('\n');
  return `the script of the fact "${name}" failed with exit code ${code}${output && ` (${output})`}`;
}

/** Whether a part of the script was written outside ts-play. The built-in facts report failures in their output. */
function isCustom({ source }: Script): boolean {
  if (source?.place && callerFile(source.place) !== undefined) return true;
  return source?.values.some((value) => value instanceof Script && isCustom(value)) ?? false;
}
