// Selects the pipelines that a user has written. The scripts of ts-play handle the failures in their own pipelines.

import type { Traced } from '../util/caller.ts';
import { Script } from '../util/sh.ts';
import { sharedValue } from '../util/shared.ts';
import { FAILED_PART, PIPE, pipeChecks } from '../util/shell/pipe-checks.ts';
import type { Reply } from '../util/shell/reply.ts';
import { callerFile } from '../util/stack.ts';
import { isBundled, isLibraryFile } from '../util/user-caller.ts';
import { excerptOf } from './script-failure.ts';

/** Whether the pipelines of a script are checked, whoever has written it. */
const declared = sharedValue('checked-pipes.1', () => new WeakMap<Script, boolean>());
/** Whether a template has a pipe, and is in a user's file. */
const templates = new WeakMap<Traced, boolean>();

/** Declares that a script comes from a task's arguments. In a program's bundle, a stack can't tell who has written it. */
export function fromUser(script: Script): Script {
  if (isBundled) declared.set(script, true);
  return script;
}

/** Declares that the pipelines in a script keep the exit code of their last part. */
export function withPlainPipes(script: Script): Script {
  declared.set(script, false);
  return script;
}

/** The script as a host runs it: a failed part fails each pipeline that a user has written. */
export function checkingPipes(script: Script, isProbe = false): Script {
  const own = userScripts(script);
  if (own.length === 0) return script;
  const code = String(script);
  const texts = own.map(String);
  const includes = (at: number): boolean =>
    texts.some((text) => {
      const start = code.lastIndexOf(text, at);
      return start >= 0 && at < start + text.length;
    });
  return Script.withInsertions(script, pipeChecks(code, { includes, isProbe }));
}

/** Whether a part of a pipeline has failed, and the script has not handled that. Its output is then incomplete. */
export function hasFailedPipe({ stderr }: Reply): boolean {
  return stderr.search(FAILED_PART) >= 0;
}

/** Tests a condition, which never holds for the output of a failed pipeline. */
export function verdictOf(holds: (reply: Reply) => true | string, reply: Reply): true | string {
  const verdict = holds(reply);
  if (!hasFailedPipe(reply)) return verdict;
  return [verdict === true ? [] : verdict, excerptOf(reply.stderr, 5)].flat().join('\n');
}

function userScripts(script: Script): readonly Script[] {
  const { literals = [], values = [], place } = script.source ?? {};
  const isChecked = declared.get(script);
  if (isChecked !== undefined) return isChecked && PIPE.test(String(script)) ? [script] : [];
  if (place && !isBundled && templates.getOrInsertComputed(place, () => hasUserPipe(literals, place)))
    return [script];
  const found: Script[] = [];
  for (const value of values)
    if (typeof value === 'object' && value instanceof Script) found.push(...userScripts(value));
  return found;
}

function hasUserPipe(literals: readonly string[], place: Traced): boolean {
  const file = literals.some((text) => PIPE.test(text)) ? callerFile(place) : undefined;
  return file !== undefined && !isLibraryFile(file);
}
