import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../lib/util/package.ts';

export interface Rule {
  readonly alert: string;
  readonly expr: string;
}

/** A program of Prometheus: the one that the runner has unpacked, or else the machine's. */
export const prometheusProgram = (name: string): string =>
  join(process.env['TS_PLAY_PROMETHEUS'] ?? '', name);

export const inDocs = (name: string): string => join(packageRoot, 'docs', name);

export function alertRules(): readonly Rule[] {
  const { groups }: { groups: readonly { rules: readonly Rule[] }[] } = parse(
    readFileSync(inDocs('alerts.yml'), 'utf8'),
  );
  return groups.flatMap(({ rules }) => rules);
}
