// An inventory with a vault as people write it. Its words also occur in paths, service names and hashes.
import { mkdirSync, writeFileSync } from 'node:fs';
import { encryptVault } from '../../../../lib/index.ts';

export const VAULT = {
  db_user: 'shop',
  env: 'production',
  db_name: 'app',
  branch: 'current',
  port: '22',
  db_password: "hunter's-vault",
};

/** @returns the fields of a request that name the inventory and its password */
export async function writeInventory(directory: string, isEncrypted: boolean) {
  const text = JSON.stringify(VAULT);
  const [inventory, password] = [`${directory}/production.yml`, `${directory}/password`];
  mkdirSync(`${directory}/group_vars`, { recursive: true });
  writeFileSync(
    `${directory}/group_vars/all.yml`,
    isEncrypted ? await encryptVault(text, { passwords: ['example'] }) : text,
  );
  writeFileSync(inventory, 'all: { hosts: { here: { ansible_connection: local } } }');
  writeFileSync(password, 'example', { mode: 0o600 });
  return { inventory, vaultPasswordFile: [password] };
}
