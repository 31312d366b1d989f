import type { Place } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';
import { DeferredSecret } from '../util/secrets/deferred-secret.ts';
import { sha256Of } from '../util/sha256.ts';
import { sharedValue } from '../util/shared.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { isVaultText } from './envelope.ts';
import {
  hasPasswords,
  openVault,
  type VaultOptions,
  vaultOfEnvironment,
  withEnvironment,
} from './identities.ts';
import type { Vault } from './vault.ts';

/** Shared, because a JavaScript playbook may import another copy of the library, whose tasks decrypt their sources. */
const { ofProcess, ofRun } = sharedValue('vault-passwords.1', () => ({
  ofProcess: {} as { vault?: Vault },
  ofRun: perRun((): { vault?: Vault | undefined } => ({})),
}));
let defaultOptions: VaultOptions | undefined;
const ofEnvironment = perRun(vaultOfEnvironment);
/** The passwords that something was loaded with. */
const loadedWith = new WeakMap<object, Vault | undefined>();
/** The hashes of texts that were encrypted as a whole: their values are secrets. */
const decryptedTexts = new Set<string>();

/**
 * Sets this process's default vault passwords, from the options and the environment. The option `vault` of a run or of
 * `loadInventory` overrides them.
 * @throws PlayError `input` for a missing password file, or if there is no terminal to ask for a password
 */
export async function useVaultPasswords(options: WithUndefined<VaultOptions>): Promise<void> {
  ofProcess.vault = await openVault(withEnvironment(options as VaultOptions));
  defaultOptions = options as VaultOptions;
}

/** What {@link useVaultPasswords} was given, for a process that works for this one. */
export function defaultVaultOptions(): VaultOptions | undefined {
  return defaultOptions;
}

/** Sets the passwords of the current run. Without any, it has the default ones. @throws PlayError `input` */
export async function useRunPasswords(options: VaultOptions, readsStdin = false): Promise<void> {
  const all = withEnvironment(options);
  if (hasPasswords(ofProcess.vault === undefined ? all : options))
    ofRun().vault = await openVault(all, 'known', readsStdin);
}

/** Lets later runs that use this object have the passwords of the current one: see {@link inheritPasswords}. */
export function keepPasswords(loaded: object): void {
  loadedWith.set(loaded, ofRun().vault);
}

/** A run without passwords gets those that the object was loaded with. */
export function inheritPasswords(loaded: object): void {
  ofRun().vault ??= loadedWith.get(loaded);
}

/** A value that Ansible Vault has encrypted (`!vault`). It is decrypted when it is used. */
export class VaultedSecret extends DeferredSecret {
  /** The encrypted text. */
  readonly vaultText: string;

  constructor(text: string, where: Place) {
    const loaded = currentVault();
    const vault = () => ofRun().vault ?? loaded;
    super({
      read: async () => (await vault().openLater(text, 'the value', where)).asText(),
      readNow: () => vault().open(text, 'the value', where).asText(),
      isSlow: () => vault().identities.some((identity) => identity.isSlow?.()),
    });
    this.vaultText = text;
  }
}

/** The text of a file: decrypted if Ansible Vault has encrypted the file. @throws PlayError `input` if no password fits */
export async function plainText(text: string, file: string): Promise<string> {
  if (!isVaultText(text)) return text;
  const plain = (await currentVault().openLater(text, 'the file', { file })).asText();
  decryptedTexts.add(sha256Of(plain));
  return plain;
}

/** Decrypts a file like {@link plainText}, for callers that can't wait. */
export function plainTextNow(text: string, file: string): string {
  const plain = currentVault().open(text, 'the file', { file }).asText();
  decryptedTexts.add(sha256Of(plain));
  return plain;
}

/** Whether {@link plainText} has decrypted this text: no error may quote it. */
export function wasEncrypted(text: string): boolean {
  return decryptedTexts.size > 0 && decryptedTexts.has(sha256Of(text));
}

/** The passwords of the current run. */
export function currentVault(): Vault {
  return ofRun().vault ?? ofProcess.vault ?? ofEnvironment();
}

/** A project may list vault ids whose passwords this user lacks. That is an error only where a file needs the password. */
export async function readablePasswords(): Promise<readonly Buffer[]> {
  const results = await Promise.allSettled(
    currentVault().identities.map(async (identity) => {
      if (identity.isSlow?.()) await identity.load?.();
      return identity.password();
    }),
  );
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}
