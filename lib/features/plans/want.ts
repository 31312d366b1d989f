import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { hashOf } from '../../model/change-identity.ts';
import { isHandlerTask } from '../../model/handler.ts';
import type { Basis } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import { localSources } from '../../model/validate-task.ts';
import type { PredictedChange } from '../../run/predict/basis.ts';
import type { Traced } from '../../util/caller.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { isEngineError } from '../../util/stack.ts';
import { keyedHash, UNASSESSED } from './basis.ts';

/** The content of a larger source is not hashed. In bytes. */
const MOST_READ = 4 * 1024 ** 2;

/** The basis of an `unknown` task, in which what it wants replaces its script. Undefined for other tasks. */
export function basisOfUnknown(change: PredictedChange, key: string | undefined): Basis | undefined {
  const { task, user, assessment, basis } = change;
  if (assessment !== UNASSESSED) return undefined;
  // An unreadable secret or source fails the task in its turn.
  const script = key && orUndefined(() => wantOf(task, user, key));
  return script === undefined ? basis : { ...basis, secrets: { ...basis.secrets, script } };
}

/** Hashes the arguments of a task, its user and its source files. Any of them may be secret, so this needs the key. */
export function wantOf(task: Task, user: string | undefined, key: string): string {
  const files = new Set<string>();
  const seen = new Map<object, unknown>();

  function plain(value: unknown): unknown {
    if (typeof value === 'string') return localSources().has(value) ? sourceOf(value) : value;
    if (typeof value !== 'object' || value === null) return typeof value === 'function' ? null : value;
    if (value instanceof Secret) return { secret: value.reveal() };
    if (!seen.has(value)) seen.set(value, 'circular').set(value, partsOf(value));
    return seen.get(value);
  }

  function partsOf(value: object): unknown {
    if (value instanceof Script) return { code: usersCode(value).map(asWritten) };
    if (Array.isArray(value) || value instanceof Map || value instanceof Set) return [...value].map(plain);
    if (value instanceof Uint8Array) return sha256Of(value);
    if (value instanceof RegExp || value instanceof Date) return value;
    const fields = Object.entries(value).filter(([, field]) => field !== undefined);
    return fields.map(([name, field]) => [name, plain(field)]);
  }

  function asWritten(script: Script): unknown {
    const { source } = script;
    return source === undefined ? script.reveal() : [source.literals, source.values.map(plain)];
  }

  /** A project may be checked out in another folder. */
  function sourceOf(path: string): string {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() && stats.size <= MOST_READ) files.add(sha256Of(readFileSync(path)));
    return basename(path);
  }

  const script = isHandlerTask(task) ? task.handler.script : undefined;
  const args = plain([[task.given?.()].flat()[0], task.options.env, script]);
  return keyedHash(key, hashOf([task.type, user, args, [...files].sort()]));
}

const known = new WeakMap<Traced, boolean>();

/** Whether a template stands in ts-play or in one of its roles. */
function isShipped(place: Traced): boolean {
  return known.getOrInsertComputed(place, () => isEngineError(place));
}

/** The outermost parts of a script that are not ts-play's. */
function usersCode(script: Script): readonly Script[] {
  const { source } = script;
  if (source === undefined || (source.place && !isShipped(source.place))) return [script];
  return source.values.filter((value) => value instanceof Script).flatMap(usersCode);
}
