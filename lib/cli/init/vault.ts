import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { encrypt } from '../../vault/cipher.ts';
import { formatEnvelope } from '../../vault/envelope.ts';
import { configFile, type Project } from './files.ts';

const KEY = '.vault-password';
const VAULT = 'group_vars/all/vault.yml';

/**
 * Adds a vault with a new random password to a project.
 * @param passwords the variables to encrypt
 * @param secretFiles further files to encrypt, by path
 */
export function withVault(
  project: Project,
  passwords: Readonly<Record<string, string>>,
  secretFiles: Project['files'] = {},
): Project {
  const key = randomBytes(32).toString('hex');
  const variables = stringify(passwords, { defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' });
  const encrypted = Object.entries({ [VAULT]: variables, ...secretFiles }).map(([path, text]) => [
    path,
    formatEnvelope(encrypt(Buffer.from(key), Buffer.from(text), undefined)),
  ]);
  return {
    ...project,
    files: { ...project.files, ...configFile(KEY), ...Object.fromEntries(encrypted) },
    privateFiles: { [KEY]: `${key}\n` },
    next: [
      ...project.next,
      '',
      `The passwords: npx ts-play vault view ${VAULT}`,
      `The vault password is in ${KEY}, which git ignores: keep a copy.`,
    ],
  };
}
