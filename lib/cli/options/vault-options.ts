import { type Command, Option } from 'commander';
import type { VaultOptions } from '../../vault/identities.ts';
import { runFlags, several } from './run-flags.ts';

const VAULT_FIELDS = ['vaultId', 'vaultPasswordFile', 'askVaultPass'];

/** The flags, as commander gives them. */
export interface VaultFlags {
  readonly vaultId?: readonly string[];
  readonly vaultPasswordFile?: readonly string[];
  readonly vaultPassFile?: readonly string[];
  readonly askVaultPass?: boolean;
  readonly askVaultPassword?: boolean;
}

/** Adds the options that say where vault passwords come from. */
export function addVaultOptions(command: Command): Command {
  for (const [name, option] of runFlags()) if (VAULT_FIELDS.includes(name)) command.addOption(option);
  return addVaultAliases(command);
}

/** Adds Ansible's other spellings of the vault options. */
export function addVaultAliases(command: Command): Command {
  return command
    .addOption(new Option('--vault-pass-file <file>').argParser(several).hideHelp())
    .addOption(new Option('--ask-vault-password').hideHelp());
}

/** Where the passwords come from, as the flags say. */
export function vaultOptions(flags: VaultFlags): VaultOptions {
  return {
    vaultIds: flags.vaultId ?? [],
    passwordFiles: [...(flags.vaultPasswordFile ?? []), ...(flags.vaultPassFile ?? [])],
    ask: flags.askVaultPass ?? flags.askVaultPassword ?? false,
  };
}
