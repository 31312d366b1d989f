import { prepareRun } from '../features/run.ts';
import { limitHosts } from '../inventory/patterns/patterns.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import { type Finding, type Spot, settled } from '../model/results/finding.ts';
import type { LintContext, LintUse, RoleUse } from '../model/role.ts';
import type { RunOptions } from '../run/options.ts';
import { hostsOf, type PlannedPlay } from '../run/prepare/plan.ts';
import { asRun } from '../util/as-run.ts';
import { inputError, messageOf } from '../util/errors.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import type { CheckedVars } from '../validation/schema/schema.ts';

/** A subset of the options of a run. */
export type LintOptions = Pick<
  RunOptions,
  'inventory' | 'extraVars' | 'limit' | 'playbookName' | 'vault' | 'connections'
>;

/**
 * Runs the lint checks of a playbook's roles. Contacts no host and writes nothing. Always checks the whole playbook; a
 * limit only filters the findings by their hosts.
 * @throws PlayError `input` with all mistakes that `prepare` finds
 */
export function lintPlaybook(
  given: WithUndefined<Playbook | ParametricPlaybook>,
  options: WithUndefined<LintOptions>,
): Promise<readonly Finding[]> {
  return asRun(() => findingsOf(given as Playbook | ParametricPlaybook, options as LintOptions));
}

/** The same within the current run. */
export async function findingsOf(
  given: Playbook | ParametricPlaybook,
  { limit, ...options }: LintOptions,
): Promise<readonly Finding[]> {
  const prepared = await prepareRun(given, { ...options, write: false, designOnly: true }, false, 'check');
  const { plays } = prepared;
  const { inventory } = prepared.options;
  const at = (host: string, variable: string): Spot => ({
    hosts: [host],
    variable,
    where: plays[0]?.views.place(host, variable, options.playbookName ?? 'the playbook') ?? {},
  });
  const uses = usesOf(plays, at);
  const context: LintContext = {
    group: (name) => plays[0]?.views.group(name) ?? [],
    at,
    uses: (role) => uses.filter(({ use }) => use.name === role).map(({ seen }) => seen),
  };
  const roles = new Map(uses.map(({ use }) => [use.name, use]));
  const findings = settled([...roles.values()].flatMap((use) => lintRole(use, context)));
  if (limit === undefined) return findings;
  const kept = new Set(limitHosts([...inventory.hosts.keys()], limit, inventory));
  return findings.filter(({ hosts }) => hosts.length === 0 || hosts.some((host) => kept.has(host)));
}

interface Used {
  readonly use: RoleUse;
  readonly seen: LintUse<CheckedVars>;
}

function usesOf(plays: readonly PlannedPlay[], at: LintContext['at']): readonly Used[] {
  return plays.flatMap((play) =>
    play.roles
      .filter(({ vars }) => vars.size > 0)
      .map(({ use, vars }) => ({ use, seen: { play: play.name, hosts: hostsOf(play, vars), at } })),
  );
}

function lintRole(use: RoleUse, context: LintContext): readonly Finding[] {
  try {
    return use.lint?.(context.uses(use.name), context) ?? [];
  } catch (thrown) {
    throw inputError(`the linter of the role ${use.name} failed`, {
      where: { role: use.name },
      why: messageOf(thrown),
      cause: thrown,
    });
  }
}
