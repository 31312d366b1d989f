import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { encrypt } from '../../vault/cipher.ts';
import { formatEnvelope } from '../../vault/envelope.ts';
import { modeline } from '../schema/modeline.ts';
import type { TemplateContent } from '../shipped.ts';
import type { Project } from './files.ts';

const KEY = '.vault-password';
const VAULT = 'group_vars/all/vault.yml';

const CONFIG = `import { defineConfig } from 'ts-play';

/** Defaults for the options of ts-play. */
export default defineConfig({ inventory: 'inventory.yml', vaultId: '${KEY}' });
`;

/** The project of a template. Its passwords are in a vault with a new key. */
export function templateProject({ inventory, playbook, passwords }: TemplateContent): Project {
  const key = randomBytes(32).toString('hex');
  const plain = stringify(passwords, { defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' });
  const text = `${modeline('inventory.schema.json')}\n${inventory}`;
  return {
    files: {
      'ts-play.config.ts': CONFIG,
      'inventory.yml': text,
      'site.ts': playbook,
      [VAULT]: formatEnvelope(encrypt(Buffer.from(key), Buffer.from(plain), undefined)),
    },
    privateFiles: { [KEY]: `${key}\n` },
    inventory: text,
    scripts: { lint: 'ts-play lint site.ts' },
    next: [
      '  npx ts-play ping all          # tests the logins; --accept-new accepts the keys of new hosts',
      '  npx ts-play site.ts --check   # what a run would change; without --check it makes the changes',
      '',
      `The passwords: npx ts-play vault view ${VAULT}`,
      `The vault password is in ${KEY}, which git ignores: keep a copy.`,
    ],
  };
}
