import { Mistakes } from '../../util/mistakes.ts';
import type { InventoryHost } from '../inventory.ts';

/** Call it where the variables of hosts are needed. @throws PlayError `input` if a file with their variables could not be decrypted */
export function requireDecrypted(hosts: Iterable<InventoryHost>): void {
  const mistakes = new Mistakes();
  for (const error of new Set(Array.from(hosts, (host) => host.vaultError))) if (error) mistakes.add(error);
  mistakes.refuse();
}
