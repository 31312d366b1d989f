import { type Command, Option } from 'commander';
import type { VaultOptions } from '../../vault/identities.ts';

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
  return command
    .option('--vault-id <id@source>', 'vault password: NAME@FILE, NAME@prompt or FILE; repeatable', several)
    .option(
      '--vault-password-file <file>',
      'file with the vault password, or a program that prints it',
      several,
    )
    .addOption(new Option('--vault-pass-file <file>').argParser(several).hideHelp())
    .option('-J, --ask-vault-pass', 'ask for the vault password')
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

/** For repeatable options. */
export function several(value: string, before: readonly string[] = []): string[] {
  return [...before, value];
}
