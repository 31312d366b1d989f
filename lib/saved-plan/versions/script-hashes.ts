// Plans before version 3 have only a hash of the whole script of a change. If today's script has the same hash, the change is the
// same. If not, that says something only about code that ts-play has not changed since: a template that has been seen
// to produce a script of the release's own plans.

import { createHmac } from 'node:crypto';
import { isHandlerTask } from '../../model/handler.ts';
import { Markers } from '../../model/handler-marker.ts';
import { withoutLabels } from '../../model/new-path.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { applyOf, hashOf, type PredictedChange } from '../../run/predict/basis.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { type Interpolated, quote, Script } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { escapeQuotes } from '../../util/text/escape-quotes.ts';
import { authorsOf } from './authors.ts';
import { RECORDED_TEMPLATES } from './recorded-templates.ts';
import { wantOf } from './want.ts';

/** The hashes that a plan of this version may have of today's script. @param key to hash the values of secrets, too */
export function scriptHashes(change: PredictedChange, version: number, key?: string): readonly string[] {
  const { role, task, assessment, user } = change;
  const apply = applyOf(assessment);
  if (apply === undefined) return [version === 1 ? hashOf(['undefined']) : hashOf(user)];
  const { script, uploads = [] } = apply;
  if (version === 1) {
    // The script of a handler ends with its markers. That version named one before it existed.
    const marked = inWords(script, false) + new Markers(role, task.title).unversioned;
    const texts = [script, ...authorsOf(script).theirs].map((each) => inWords(each, false));
    return [...texts, marked].map((text) => hashOf([text]));
  }
  const files = [...new Set(uploads.map(({ sha256 }) => sha256))].sort();
  const secrets =
    key === undefined ? null : createHmac('sha256', key).update(inWords(script, true)).digest('hex');
  const all = JSON.stringify([inWords(script, false), user ?? null, files, secrets]);
  return [sha256Of(all, 32)];
}

/** Whether another hash in a plan of this version means that the user wants something else. */
export function isScriptComparable(change: PredictedChange, version: number): boolean {
  const apply = applyOf(change.assessment);
  if (apply === undefined) return false;
  const { theirs, hasOurs } = authorsOf(apply.script);
  if (!hasOurs) return true;
  const isUnchanged =
    hasTrait(change.task, 'runsScript') ||
    isHandlerTask(change.task) ||
    (version === 2 && RECORDED_TEMPLATES.includes(templateHash(apply.script)));
  return isUnchanged && (theirs.length > 0 || wantOf(change, undefined).isComplete);
}

/** Hashes ts-play's code in a script, without the values and the user's code. Any edit of that code changes the hash. */
export function templateHash(script: Script): string {
  const { theirs } = authorsOf(script);
  const templateOf = (value: Interpolated): string => {
    const source = value instanceof Script && !theirs.includes(value) && withoutLabels(value).source;
    if (!source) return '\0';
    const raw = source.literals.length > 0 ? source.literals : ["'", "'"];
    return String.raw({ raw }, ...source.values.map(templateOf));
  };
  return sha256Of(templateOf(script), 12);
}

/** The text of a script with each value as a word of its own, also inside of quotes, as these versions had it. */
export function inWords(value: Interpolated, reveals: boolean): string {
  if (typeof value === 'string' || typeof value === 'number') return quote(value);
  if (value instanceof Secret) return reveals ? quote(value.reveal()) : '***';
  if (!(value instanceof Script)) return value.map((item) => inWords(item, reveals)).join(' ');
  const { source } = withoutLabels(value);
  if (source === undefined) return reveals ? value.reveal() : String(value);
  const holes = source.values.map((each) => inWords(each, reveals));
  if (source.literals.length === 0) return `'${escapeQuotes(holes.join(''))}'`;
  return source.literals.map((literal, at) => literal + (holes[at] ?? '')).join('');
}
