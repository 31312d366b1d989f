import { isInRun, perRun } from './run-scope.ts';
import { quote } from './sh.ts';

/** The inventory sources of the current run's request. Empty if a program has passed the inventory. */
export const requestedInventory = perRun((): { sources: readonly string[] } => ({ sources: [] }));

/** What a printed command needs at its end to find the hosts of the current run, such as ` -i hosts.yml`. */
export function inventoryOption(): string {
  const sources = isInRun() ? requestedInventory().sources : [];
  return sources.map((source) => ` -i ${quote(source)}`).join('');
}
