import { isDeepStrictEqual } from 'node:util';
import type { HostView, LintContext } from '../../../../lib/index.ts';
import { valueOn } from '../../vars-of.ts';
import { haproxySettings, managesHaproxy } from '../haproxy.ts';
import { keepalivedSettings, managesKeepalived } from '../keepalived.ts';
import { configSettings } from '../rabbitmq/config.ts';
import { joinSettings } from '../rabbitmq/join.ts';
import { policySettings } from '../rabbitmq/policy.ts';
import { clusterAround, type Groups } from './cluster.ts';
import { isGiven } from './given.ts';
import { isSelected, misfitOf } from './select.ts';
import { EFFECTS, NEWEST, RELEASE_DEFAULTS, type ReleaseDefault } from './table.ts';

/** A list of defaults. It is the same in `lint`, `status.ts` and a run. */
export interface DefaultsNote {
  readonly title: string;
  readonly lines: readonly string[];
  readonly next: string;
}

/** How an inventory differs from the newest defaults, apart from the variables that it sets. */
export interface DefaultsReview {
  /** The values that raising `rabbit_defaults` would change. */
  readonly changes: DefaultsNote | undefined;
  /** The defaults that do not fit. */
  readonly off: DefaultsNote | undefined;
  /** The variables in both lists, which need no other note. */
  readonly variables: readonly string[];
}

export const RAISE = `set rabbit_defaults: '${NEWEST}' in the group all`;

type Effect = ReleaseDefault['effect'];
const WITHOUT_PROXIES: Partial<Record<Effect, Effect>> = { reload: 'none', both: 'restart' };

/** @param details by variable: further lines about what its new value would change */
export function reviewDefaults(
  brokers: readonly HostView[],
  groups: Groups,
  details: Readonly<Record<string, (host: HostView) => readonly string[]>> = {},
): DefaultsReview {
  const proxies = brokers[0] ? clusterAround(brokers[0], groups).proxies : [];
  const [changes, off, variables] = [new Set<string>(), new Set<string>(), new Set<string>()];
  for (const row of RELEASE_DEFAULTS) {
    const { of, variable, value } = row;
    const effect = (proxies.length === 0 && WITHOUT_PROXIES[row.effect]) || row.effect;
    const { settings, hosts } = usersOf(row, brokers, proxies);
    for (const host of hosts.filter((each) => !isGiven(each, of, variable) && !row.isUnused?.(each))) {
      const now = valueOn(host, settings, variable);
      const misfit = isDeepStrictEqual(now, value) ? null : misfitOf(row, host, groups);
      if (misfit === null || (misfit === undefined && isSelected(host, row))) continue;
      variables.add(variable);
      if (misfit) off.add(offLine(variable, misfit));
      else changes.add(`${variable}: ${shown(now)} → ${shown(value)} (${EFFECTS[effect]})`);
      for (const line of details[variable]?.(host) ?? []) changes.add(`  ${line}`);
    }
  }
  const note = (title: string, lines: ReadonlySet<string>, next: string) =>
    lines.size === 0 ? undefined : { title, lines: [...lines], next };
  return {
    changes: note(
      `the defaults of ${NEWEST} would change these values`,
      changes,
      `${RAISE}, and run site.ts; a variable that you set keeps its value`,
    ),
    off: note(
      `these defaults of ${NEWEST} do not fit the inventory`,
      off,
      'remove the cause, or set the variable to the value that you want',
    ),
    variables: [...variables],
  };
}

/** The variables in the lists of `lint`, which need no other finding. */
export function listedByLint(context: LintContext): readonly string[] {
  return context.uses(joinSettings.name).flatMap(({ hosts }) => reviewDefaults(hosts, context).variables);
}

export function offLine(variable: string, why: string): string {
  const { value } = RELEASE_DEFAULTS.find((row) => row.variable === variable) ?? {};
  return `${variable}: ${shown(value)} stays off, because ${why}`;
}

/** The hosts on which a default has an effect, and the settings that give its current value there. */
function usersOf({ of }: ReleaseDefault, brokers: readonly HostView[], proxies: readonly HostView[]) {
  if (of.name === haproxySettings.name)
    return { settings: haproxySettings, hosts: proxies.filter(managesHaproxy) };
  if (of.name === keepalivedSettings.name)
    return { settings: keepalivedSettings, hosts: proxies.filter(managesKeepalived) };
  return { settings: BROKER_SETTINGS.find(({ name }) => name === of.name) ?? of, hosts: brokers };
}

const BROKER_SETTINGS = [joinSettings, configSettings, policySettings];

function shown(value: unknown): string {
  return Array.isArray(value) ? `[${value.join(', ')}]` : String(value ?? 'not set');
}
