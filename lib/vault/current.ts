import { inputError, type Place } from '../util/errors.ts';
import { DeferredSecret } from '../util/secrets/deferred-secret.ts';
import { isVaultText } from './envelope.ts';
import { openVault, type VaultOptions, vaultOfEnvironment, withEnvironment } from './identities.ts';
import type { Opened, Vault } from './vault.ts';

let current: Vault | undefined;
/** Texts that were encrypted as a whole: their values are secrets. */
const decryptedTexts = new Set<string>();

/**
 * Sets the passwords for all inventories and variables that this process reads from now on: those of the options and those
 * that the environment names. Without a call there are only the latter.
 * @throws PlayError `input` for a missing password file, or if there is no terminal to ask for a password
 */
export async function useVaultPasswords(options: VaultOptions): Promise<void> {
  current = await openVault(withEnvironment(options));
}

/** A value that Ansible Vault has encrypted (`!vault`). It is decrypted when it is used. */
export class VaultedSecret extends DeferredSecret {
  /** The encrypted text. */
  readonly vaultText: string;

  constructor(text: string, where: Place) {
    const vault = currentVault();
    const subject = 'the value';
    super({
      read: async () => utf8(await vault.openLater(text, subject, where), subject, where),
      readNow: () => utf8(vault.open(text, subject, where), subject, where),
    });
    this.vaultText = text;
  }
}

/** The text of a file: decrypted if Ansible Vault has encrypted the file. @throws PlayError `input` if no password fits */
export async function plainText(text: string, file: string): Promise<string> {
  if (!isVaultText(text)) return text;
  const plain = utf8(await currentVault().openLater(text, 'the file', { file }), 'the file', { file });
  decryptedTexts.add(plain);
  return plain;
}

/** Whether {@link plainText} has decrypted this text: no error may quote it. */
export function wasEncrypted(text: string): boolean {
  return decryptedTexts.has(text);
}

function currentVault(): Vault {
  current ??= vaultOfEnvironment();
  return current;
}

function utf8({ plain }: Opened, subject: string, where: Place): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(plain);
  } catch (cause) {
    throw inputError(`${subject} is not text: its decrypted bytes are not valid UTF-8`, { where, cause });
  }
}
