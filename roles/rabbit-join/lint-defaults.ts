import type { Finding, LintContext, LintUse } from '../../lib/index.ts';
import { limitChanges } from '../domain/rabbitmq/rules/queue-keys.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';
import { reviewDefaults } from '../domain/settings/release-defaults/review.ts';

/** Lists the newest defaults that the inventory does not get. */
export function lintDefaults({ hosts, at }: LintUse<Vars>, context: LintContext): readonly Finding[] {
  const { changes, off } = reviewDefaults(hosts, context, { ha_policy_inherit: limitChanges });
  const spot = { ...at(hosts[0]?.name ?? '', 'rabbit_defaults'), hosts: hosts.map(({ name }) => name) };
  return Object.entries({ 'defaults-old': changes, 'defaults-off': off }).flatMap(([rule, note]) =>
    note
      ? { ...spot, severity: 'hint', rule, what: note.title, why: note.lines.join('\n'), next: note.next }
      : [],
  );
}
