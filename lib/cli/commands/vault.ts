import { existsSync } from 'node:fs';
import { Command } from 'commander';
import { projectSettings } from '../../load/configuration.ts';
import { inputError } from '../../util/errors.ts';
import { readBytes, STREAM, writeBytes } from '../../util/files/file-bytes.ts';
import { askSecret } from '../../util/secrets/ask-secret.ts';
import { quote } from '../../util/sh.ts';
import {
  decrypted,
  editFile,
  encrypted,
  encryptedValue,
  readEncrypted,
  readPlain,
  writeFiles,
} from '../../vault/actions.ts';
import { editText } from '../../vault/editor.ts';
import { hasPasswords, openVault, type PasswordKind, withEnvironment } from '../../vault/identities.ts';
import type { Identity, Vault } from '../../vault/vault.ts';
import { several } from '../options/run-flags.ts';
import { addVaultOptions, type VaultFlags, vaultOptions } from '../options/vault-options.ts';
import { page } from '../process/page.ts';
import { writeErr } from '../process/terminal.ts';

interface Flags extends VaultFlags {
  readonly output?: string;
  readonly encryptVaultId?: string;
}

interface StringFlags extends Flags {
  readonly name?: readonly string[];
  readonly stdinName?: string;
  readonly prompt?: boolean;
}

interface RekeyFlags extends Flags {
  readonly newVaultId?: string;
  readonly newVaultPasswordFile?: string;
}

/** `ts-play vault …`: the commands of `ansible-vault`, for the same files. */
export function vaultCommand(): Command {
  const vault = new Command('vault');

  writing(vault, 'encrypt', '[files...]')
    .description('encrypt files in place; without a file, or with -, from stdin to stdout')
    .action(async (files: string[], flags: Flags) => {
      // First, so that nobody enters a password for a file that does not exist.
      const contents = readPlain(someFiles(files, flags));
      writeFiles(encrypted(contents, await newIdentity(flags)), flags.output);
      done('encrypted', files, flags);
    });

  addVaultOptions(vault.command('decrypt').argument('[files...]'))
    .description('decrypt files in place; without a file, or with -, from stdin to stdout')
    .option('--output <file>', 'write the result to this file; - is stdout')
    .action(async (files: string[], flags: Flags) => {
      const contents = readEncrypted(someFiles(files, flags));
      writeFiles(decrypted(contents, await passwords(flags)), flags.output);
      done('decrypted', files, flags);
    });

  addVaultOptions(vault.command('view').argument('<files...>'))
    .description('show the content of encrypted files')
    .action(async (files: string[], flags: Flags) => {
      const contents = readEncrypted(files);
      const plain = decrypted(contents, await passwords(flags));
      await page(Buffer.concat(plain.map(({ bytes }) => bytes)));
    });

  addVaultOptions(vault.command('edit').argument('<files...>'))
    .description('open encrypted files in $EDITOR and encrypt them again')
    .action(async (files: string[], flags: Flags) => {
      const contents = readEncrypted(files);
      const opened = await passwords(flags);
      for (const content of contents)
        say(`${(await editFile(content, opened)) ? 'changed' : 'unchanged'}: ${content.file}`);
    });

  addVaultOptions(vault.command('create').argument('<file>'))
    .description('write a new encrypted file in $EDITOR')
    .option('--encrypt-vault-id <id>', 'the vault id to encrypt with, if there are several')
    .action(async (file: string, flags: Flags) => {
      if (existsSync(file))
        throw inputError(`${file} already exists`, { next: `ts-play vault edit ${quote(file)}` });
      const identity = await newIdentity(flags);
      const bytes = await editText(Buffer.alloc(0), file);
      writeFiles(encrypted([{ file, bytes }], identity));
      say(`encrypted: ${file}`);
    });

  addVaultOptions(vault.command('rekey').argument('<files...>'))
    .description('encrypt files with another password')
    .option('--new-vault-id <id@source>', 'the new password: NAME@FILE, NAME@prompt or FILE')
    .option('--new-vault-password-file <file>', 'file with the new password, or a program that prints it')
    .option('--encrypt-vault-id <id>', 'encrypt with this vault id, whose password is known')
    .action(async (files: string[], flags: RekeyFlags) => {
      const contents = readEncrypted(files);
      const opened = await passwords(flags);
      const plain = decrypted(contents, opened);
      writeFiles(encrypted(plain, await rekeyIdentity(flags, opened)));
      for (const file of files) say(`encrypted with the new password: ${file}`);
    });

  writing(vault, 'encrypt-string', '[strings...]')
    .alias('encrypt_string')
    .description('encrypt values for an inventory; without a value, asks for it or reads stdin')
    .option('-n, --name <variable>', 'name of the variable; repeatable, for several values', several)
    .option('--stdin-name <variable>', 'name of the variable whose value is read from stdin')
    .option('-p, --prompt', 'ask for the value')
    .action(async (strings: string[], flags: StringFlags) => {
      const identity = await newIdentity(flags);
      const values = await valuesOf(strings, flags);
      const blocks = values.map(({ value, name }) => encryptedValue(value, name, identity));
      writeBytes(flags.output ?? STREAM, Buffer.from(`${blocks.join('\n')}\n`));
    });

  return vault;
}

function writing(vault: Command, name: string, argument: string): Command {
  return addVaultOptions(vault.command(name).argument(argument))
    .option('--output <file>', 'write the result to this file; - is stdout')
    .option('--encrypt-vault-id <id>', 'the vault id to encrypt with, if there are several');
}

/** Without options, variables and settings of the project, the user is asked. */
async function passwords(flags: Flags, kind: PasswordKind = 'known'): Promise<Vault> {
  const ofProject = async () => ({ vaultId: [(await projectSettings('.')).vaultId ?? []].flat() });
  const given = withEnvironment(vaultOptions(hasPasswords(vaultOptions(flags)) ? flags : await ofProject()));
  return openVault(hasPasswords(given) ? given : { ask: true }, kind);
}

async function newIdentity(flags: Flags): Promise<Identity> {
  return chosen(await passwords(flags, 'new'), flags);
}

async function rekeyIdentity(flags: RekeyFlags, known: Vault): Promise<Identity> {
  const { newVaultId = [], newVaultPasswordFile = [], encryptVaultId } = flags;
  const given = { vaultIds: [newVaultId].flat(), passwordFiles: [newVaultPasswordFile].flat() };
  if (hasPasswords(given)) return chosen(await openVault(given, 'new'), flags);
  return chosen(encryptVaultId === undefined ? await openVault({ ask: true }, 'new') : known, flags);
}

/** The password to encrypt with. @throws PlayError `input` if that is not clear */
function chosen({ identities }: Vault, { encryptVaultId }: Flags): Identity {
  const wanted = encryptVaultId ?? (process.env['ANSIBLE_VAULT_ENCRYPT_IDENTITY'] || undefined);
  const found = wanted === undefined ? identities : identities.filter(({ id }) => id === wanted);
  const [first, ...others] = found;
  const ids = identities.map(({ id }) => id).join(', ');
  if (first === undefined) {
    throw inputError(`there is no password for the vault id "${wanted}"`, {
      why: `the known ids are: ${ids}`,
      next: `add it: --vault-id ${wanted}@FILE, or --vault-id ${wanted}@prompt`,
    });
  }
  if (wanted !== undefined || others.length === 0) return first;
  throw inputError(`there are several vault passwords: ${ids}`, { next: `--encrypt-vault-id ${first.id}` });
}

function someFiles(files: readonly string[], { output }: Flags): readonly string[] {
  if (output !== undefined && files.length > 1)
    throw inputError('--output takes the result of one file, but several were given', {
      next: 'run the command once for each file',
    });
  return files.length === 0 ? [STREAM] : files;
}

function done(verb: string, files: readonly string[], { output }: Flags): void {
  if (output === undefined) for (const file of files) if (file !== STREAM) say(`${verb}: ${file}`);
}

interface NamedValue {
  readonly value: string;
  readonly name: string | undefined;
}

async function valuesOf(strings: readonly string[], flags: StringFlags): Promise<readonly NamedValue[]> {
  const given = strings.filter((text) => text !== STREAM);
  const names = [...(flags.name ?? [])];
  const values: NamedValue[] = given.map((value) => ({ value, name: names.shift() }));
  const readsStdin = strings.length > given.length || flags.stdinName !== undefined;
  if (flags.prompt || (strings.length === 0 && !readsStdin && process.stdin.isTTY)) {
    const value = await askSecret(
      'String to encrypt (hidden): ',
      'pipe it: printf %s VALUE | ts-play vault encrypt-string',
    );
    values.push({ value: value.reveal(), name: names.shift() });
  } else if (readsStdin || strings.length === 0) {
    const value = readBytes(STREAM).toString();
    if (value.endsWith('\n'))
      say('the value ends with a newline; without it: printf %s VALUE | ts-play vault encrypt-string');
    values.push({ value, name: flags.stdinName ?? names.shift() });
  }
  if (values.some(({ value }) => value === '')) throw inputError('the value to encrypt is empty');
  if (names.length > 0)
    throw inputError(`there is no value for --name ${names[0]}`, { next: 'give a value for each --name' });
  return values;
}

/** Standard output may be the result. */
function say(line: string): void {
  writeErr(`${line}\n`);
}
