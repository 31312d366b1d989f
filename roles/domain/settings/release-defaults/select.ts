import { isDeepStrictEqual } from 'node:util';
import type { HostView, VarsSchema } from '../../../../lib/index.ts';
import { valueOn } from '../../vars-of.ts';
import { joinSchema } from '../rabbitmq/join-schema.ts';
import { clusterAround, type Groups } from './cluster.ts';
import { isGiven } from './given.ts';
import { RELEASE_DEFAULTS, RELEASES, type ReleaseDefault } from './table.ts';

type Values = Readonly<Record<string, unknown>>;

/**
 * The function `defaults` of a role: the values of `rabbit_defaults`, over those of `others`.
 * The values are getters, because the test whether one fits reads variables of other hosts that most reads do not need.
 */
export function withReleaseDefaults(vars: VarsSchema, others: (host: HostView) => Values = () => ({})) {
  const defaults = (host: HostView, groups: Groups = { group: () => [] }): Values => {
    const older = others(host);
    if (!hasReleaseDefaults(host)) return older;
    const values = { ...older };
    for (const row of RELEASE_DEFAULTS.filter((each) => each.of.vars === vars && isSelected(host, each))) {
      const get = () => (misfitOf(row, host, groups) === undefined ? row.value : older[row.variable]);
      Object.defineProperty(values, row.variable, { get, enumerable: true });
    }
    return values;
  };
  return Object.assign(defaults, { readsGroups: true });
}

/** Whether a host has other defaults than those of the schemas. */
export function hasReleaseDefaults({ setting }: HostView): boolean {
  return (setting(joinSchema, 'rabbit_defaults') ?? RELEASES[0]) !== RELEASES[0];
}

/** Whether the `rabbit_defaults` of a host includes this default. */
export function isSelected({ setting }: HostView, { since }: ReleaseDefault): boolean {
  const release = setting(joinSchema, 'rabbit_defaults');
  return release !== undefined && RELEASES.indexOf(release) >= RELEASES.indexOf(since);
}

/** Whether a variable is left to `rabbit_defaults` on a host. */
export function isLeftToRelease(host: HostView, variable: string): boolean {
  if (!hasReleaseDefaults(host)) return false;
  const row = RELEASE_DEFAULTS.find((each) => each.variable === variable);
  return row !== undefined && isSelected(host, row) && !isGiven(host, row.of, variable);
}

/** Why a default stays off on a host; undefined if it fits. */
export function misfitOf(row: ReleaseDefault, host: HostView, groups: Groups): string | undefined {
  const { of, variable, value, misfit, sharedBy = [] } = row;
  if (misfit === undefined) return undefined;
  const cluster = clusterAround(host, groups);
  const reasons = sharedBy
    .flatMap((part) => cluster[part])
    .map((peer) => {
      if (isGiven(peer, of, variable))
        return !isDeepStrictEqual(valueOn(peer, of, variable), value) && `${peer.name} has another value`;
      return isSelected(host, row) && !isSelected(peer, row) && `${peer.name} has another rabbit_defaults`;
    });
  return misfit(host, cluster) ?? reasons.find((reason) => reason !== false);
}
