import type { Finding, Spot } from '../../lib/index.ts';
import { compareVersions, plainVersion } from './versions.ts';

/** How long the makers of a program fix its release series. */
export interface Lifetimes {
  readonly program: string;
  /** The last month with fixes, as `YYYY-MM`, by series. Any other series that is older than one of these has ended. */
  readonly until: Readonly<Record<string, string>>;
  /** How to get to a newer series. */
  readonly next: string;
}

/** A hint if the version's series gets no more fixes. A series that is newer than all known ones counts as maintained. */
export function endOfLife(
  { program, until, next }: Lifetimes,
  version: string,
  spot: Spot,
  today = new Date(),
): readonly Finding[] {
  const series = /^\d+\.\d+/.exec(plainVersion(version))?.[0];
  if (series === undefined) return [];
  const last = until[series];
  const hasEnded =
    last === undefined
      ? Object.keys(until).some((known) => compareVersions(series, known) < 0)
      : last < today.toISOString().slice(0, 7);
  if (!hasEnded) return [];
  return [
    {
      ...spot,
      severity: 'hint',
      rule: 'end-of-life',
      what: `${program} ${series} is past its end of life`,
      why: `it no longer gets upstream fixes, including security fixes${last === undefined ? '' : `; support ended in ${last}`}`,
      next,
    },
  ];
}
