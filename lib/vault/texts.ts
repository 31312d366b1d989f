import { inputError } from '../util/errors.ts';
import { reveal, Secret } from '../util/secrets/secret.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { hasPasswords, openVault, type VaultOptions, withEnvironment } from './identities.ts';
import { seal } from './vault.ts';

type Given = WithUndefined<VaultOptions>;

/**
 * Encrypts a string as `ansible-vault` does. The result is the content of a file, or the value after `!vault |`.
 * @throws PlayError `input` unless there is exactly one password
 */
export async function encryptVault(plain: string | Secret, options: Given): Promise<string> {
  const all = withEnvironment(options as VaultOptions);
  const { identities } = await openVault(
    hasPasswords(options as VaultOptions) ? (options as VaultOptions) : all,
    'new',
  );
  const [identity] = identities;
  if (identity === undefined || identities.length > 1)
    throw inputError(`encrypting needs one vault password, but there are ${identities.length}`);
  return seal(Buffer.from(reveal(plain)), identity, identity.id);
}

/** Decrypts a string in the Ansible Vault format. @throws PlayError `input` if no password fits */
export async function decryptVault(encrypted: string, options: Given): Promise<Secret> {
  const vault = await openVault(withEnvironment(options as VaultOptions));
  return new Secret((await vault.openLater(encrypted, 'the text', {})).asText());
}
