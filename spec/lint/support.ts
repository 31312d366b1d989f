import { parseInventory } from '../../lib/inventory/load.ts';
import { parseExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { lintPlaybook } from '../../lib/lint/lint-playbook.ts';
import type { Play } from '../../lib/model/play.ts';
import type { Finding } from '../../lib/model/results/finding.ts';

interface Options {
  readonly limit?: string;
  readonly extra?: readonly string[];
  /** Keeps the hints `port-open` and `mirrored-queues`, which every default has. */
  readonly ports?: boolean;
  /** Keeps the hints `end-of-life` and `patch-release-old`, which the default versions get as they age. */
  readonly dated?: boolean;
}

/** The findings for plays on an inventory, as on the command line. */
export async function lintPlays(
  plays: readonly Play[],
  inventory: string,
  { limit, extra = [], ports = false, dated = false }: Options = {},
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
  const hidden = [
    ...(ports ? [] : ['port-open', 'mirrored-queues']),
    ...(dated ? [] : ['end-of-life', 'patch-release-old']),
  ];
  return findings.filter(({ rule }) => !hidden.includes(rule));
}

/** `severity rule line` of each finding, to compare. */
export function brief(findings: readonly Finding[]): readonly string[] {
  return findings.map(
    ({ severity, rule, where }) => `${severity} ${rule} ${where.line ?? where.file ?? '-'}`,
  );
}
