// The same template and values can give another script in another version, because the rules of `sh` have changed.
import { applyOf, type PredictedChange } from '../../run/predict/basis.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { type Interpolated, Script } from '../../util/sh.ts';
import { isPlain } from '../../util/shell/quoting.ts';
import { authorsOf } from './authors.ts';
import { inWords } from './script-hashes.ts';

/** Without one of these words, all releases that write plans of version 3 quote a script alike. */
const LAUNCHER =
  /\b(?:(?:[abdkzs]|ba|da)?sh|SHELL|su|sudo|doas|chroot|nsenter|runuser|sg|flock|script|eval|trap|watch|tmux|at|batch|crontab)\b/;

/** Whether the release that wrote a plan of this version may have quoted the user's scripts differently. */
export function hasUncertainQuoting({ assessment }: PredictedChange, version: number): boolean {
  const apply = applyOf(assessment);
  return (apply ? authorsOf(apply.script).theirs : []).some((script) =>
    version < 3
      ? inWords(script, true) !== script.reveal()
      : needsQuotes(script) && LAUNCHER.test(script.reveal()),
  );
}

function needsQuotes(value: Interpolated): boolean {
  if (value instanceof Script) return value.source?.values.some(needsQuotes) ?? false;
  if (value instanceof Secret) return !isPlain(value.reveal());
  return typeof value === 'object' ? value.some(needsQuotes) : !isPlain(String(value));
}
