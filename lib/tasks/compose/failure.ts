import { asPlayError, failedError, PlayError } from '../../util/errors.ts';
import { sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';

/** The exit code of a script whose last line on stdout is the error, followed by its impact. */
export const EXPLAINED = 70;

/** Defines `give_up IMPACT ERROR`. The impact is `none`, `outage` or `unknown`. */
export const defineGiveUp = sh`give_up() { printf '%s (impact: %s)\n' "$2" "$1"; exit ${EXPLAINED}; }`;

/** @throws PlayError `failed` if the script has explained its failure */
export function failure({ code, stdout, stderr }: Reply): string | undefined {
  if (code === 0) return undefined;
  const printed = stdout.split('\n');
  const [, what, impact] = /^(.*) \(impact: (\w+)\)$/.exec(printed.pop() ?? '') ?? [];
  if (code !== EXPLAINED || what === undefined) return `docker compose failed with exit code ${code}`;
  const why = (stderr.trim() ? stderr.trim().split('\n') : printed).slice(-15).join('\n');
  throw failedError(what, { why, ...((impact === 'none' || impact === 'outage') && { impact }) });
}

/** Marks the errors of a function that runs before any change. */
export function withoutImpact<T>(work: () => T): T {
  try {
    return work();
  } catch (thrown) {
    throw new PlayError({ ...asPlayError(thrown, 'failed').toTrouble(), impact: 'none' });
  }
}
