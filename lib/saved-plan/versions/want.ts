import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { isHandlerTask } from '../../model/handler.ts';
import { isPlainObject } from '../../model/mistakes/unknown-keys.ts';
import type { Basis } from '../../model/results/events.ts';
import { localSources } from '../../model/validate-task.ts';
import { applyOf, hashOf, keyedHash, type PredictedChange, UNASSESSED } from '../../run/predict/basis.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { isUntypedValue } from '../../util/secrets/plain-values.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { authorsOf } from './authors.ts';

/** The content of a larger source is never part of a script. It counts as an upload. In bytes. */
const MOST_READ = 4 * 1024 ** 2;

/** What a task wants, without the code and the quotes that ts-play adds. */
export interface Want {
  /** Made with the key if the change has secrets; then it is undefined without one. */
  readonly hash: string | undefined;
  /** The user's scripts with their quotes, hashed like `hash`. */
  readonly rendered: string | undefined;
  /** False if the hash may lack something: the arguments have functions, or scripts that a shipped role has written. */
  readonly isComplete: boolean;
}

/** The basis of an `unknown` task, in which what it wants replaces its script. Undefined for other tasks. */
export function basisOfUnknown(change: PredictedChange, key: string | undefined): Basis | undefined {
  const { assessment, basis } = change;
  if (assessment !== UNASSESSED) return undefined;
  // An unreadable secret or source fails the task in its turn.
  const script = orUndefined(() => wantOf(change, key).hash);
  return script === undefined ? basis : { ...basis, secrets: { ...basis.secrets, script } };
}

/**
 * Hashes the arguments of a change, its user, the files that it sends, and all code in its script that is not ts-play's.
 * @param asSecrets hash the untyped strings of encrypted files as the `Secret`s that they were before 0.2.0
 */
export function wantOf(
  { task, assessment, user }: Pick<PredictedChange, 'task' | 'assessment' | 'user'>,
  key: string | undefined,
  asSecrets = false,
): Want {
  const apply = applyOf(assessment);
  const secrets = apply?.script.secrets ?? [];
  const isUnknown = assessment === UNASSESSED;
  const revealsSecrets = isUnknown || secrets.length > 0;
  const files = new Set(apply?.uploads?.map(({ sha256 }) => sha256));
  const seen = new Map<object, unknown>();
  let isComplete = true;

  function plain(value: unknown): unknown {
    if (asSecrets && isUntypedValue(value)) return { secret: value };
    if (typeof value === 'string') return localSources().has(value) ? sourceOf(value) : value;
    if (typeof value === 'function') isComplete = false;
    if (typeof value !== 'object' || value === null) return typeof value === 'function' ? null : value;
    if (value instanceof Secret) return { secret: revealsSecrets && value.reveal() };
    if (!seen.has(value)) seen.set(value, 'circular').set(value, partsOf(value));
    return seen.get(value);
  }

  function partsOf(value: object): unknown {
    if (value instanceof Script) {
      const { theirs, hasOurs } = authorsOf(value);
      isComplete &&= !hasOurs;
      return { code: theirs.map(asWritten) };
    }
    if (Array.isArray(value) || value instanceof Map || value instanceof Set) return [...value].map(plain);
    if (value instanceof Uint8Array) return sha256Of(value);
    if (value instanceof RegExp || value instanceof Date) return value;
    // An instance of a class may have private fields.
    isComplete &&= isPlainObject(value);
    const fields = Object.entries(value).filter(([, field]) => field !== undefined);
    return fields.map(([name, field]) => [name, plain(field)]);
  }

  function asWritten(script: Script): unknown {
    const { source } = script;
    if (source === undefined) return revealsSecrets ? script.reveal() : String(script);
    return [source.literals, source.values.map(plain)];
  }

  /** A project may be checked out in another folder. */
  function sourceOf(path: string): string {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() && stats.size <= MOST_READ) files.add(sha256Of(readFileSync(path)));
    return basename(path);
  }

  const args = plain(
    isUnknown
      ? [[task.given?.()].flat()[0], task.options.env, ...(isHandlerTask(task) ? [task.handler.script] : [])]
      : assessment.want,
  );
  const theirs = apply ? authorsOf(apply.script).theirs : [];
  const code = [...new Set(theirs.map((script) => hashOf(asWritten(script))))].sort();
  // A handler has only its script.
  isComplete &&= assessment.want !== undefined || theirs.length > 0;
  const hidden = isComplete ? [] : [...new Set(secrets.map((secret) => secret.reveal()))].sort();
  const hash = hashOf([task.type, user, args, code, [...files].sort(), hidden]);
  const rendered = hashOf([...new Set(theirs.map((script) => script.reveal()))].sort());
  if (secrets.length === 0 && !apply?.hasPlainSecrets) return { hash, rendered, isComplete };
  const keyed = (text: string) => (key === undefined ? undefined : keyedHash(key, text));
  return { hash: keyed(hash), rendered: keyed(rendered), isComplete };
}
