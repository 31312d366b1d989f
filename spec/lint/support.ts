import { parseInventory } from '../../lib/inventory/load.ts';
import { parseExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { lintPlaybook } from '../../lib/lint/lint-playbook.ts';
import type { Play } from '../../lib/model/play.ts';
import type { Finding } from '../../lib/model/results/finding.ts';

/** The findings for plays on an inventory, as on the command line. Every default has the hints `port-open` and `mirrored-queues`, so they need `ports`. */
export async function lintPlays(
  plays: readonly Play[],
  inventory: string,
  {
    limit,
    extra = [],
    ports = false,
  }: { readonly ports?: boolean; readonly limit?: string; readonly extra?: readonly string[] } = {},
): Promise<readonly Finding[]> {
  const findings = await lintPlaybook(
    { plays },
    {
      inventory: parseInventory(inventory, 'hosts.yml'),
      extraVars: await parseExtraVars([...extra], process.cwd()),
      playbookName: 'site.ts',
      ...(limit === undefined ? {} : { limit }),
    },
  );
  return findings.filter(({ rule }) => ports || !['port-open', 'mirrored-queues'].includes(rule));
}

/** `severity rule line` of each finding, to compare. */
export function brief(findings: readonly Finding[]): readonly string[] {
  return findings.map(
    ({ severity, rule, where }) => `${severity} ${rule} ${where.line ?? where.file ?? '-'}`,
  );
}
