import { inputError } from '../util/errors.ts';
import { readBytes, STREAM, writeBytes } from '../util/files/file-bytes.ts';
import { quote } from '../util/sh.ts';
import { editText } from './editor.ts';
import { isVaultText } from './envelope.ts';
import { type Identity, type Opened, seal, type Vault } from './vault.ts';

/** The columns by which `ansible-vault` indents an encrypted value. */
const INDENT = 10;

/** A file, or standard input, with its bytes. */
interface Content {
  readonly file: string;
  readonly bytes: Buffer;
}

/** Reads files that are to be encrypted. @throws PlayError `input` if one is encrypted already */
export function readPlain(files: readonly string[]): readonly Content[] {
  return files.map((file) => {
    const bytes = readBytes(file);
    if (!isVaultText(bytes.toString('latin1'))) return { file, bytes };
    throw inputError(`the file ${file} is encrypted already`, {
      where: { file },
      next: 'to change its password: ts-play vault rekey FILE',
    });
  });
}

/** Reads encrypted files. @throws PlayError `input` if one is not encrypted */
export function readEncrypted(files: readonly string[]): readonly Content[] {
  return files.map((file) => {
    const bytes = readBytes(file);
    if (isVaultText(bytes.toString('latin1'))) return { file, bytes };
    throw inputError(`the file ${file} is not encrypted`, {
      where: { file },
      next: `ts-play vault encrypt ${quote(file)}`,
    });
  });
}

export function encrypted(contents: readonly Content[], identity: Identity): readonly Content[] {
  return contents.map(({ file, bytes }) => ({
    file,
    bytes: Buffer.from(seal(bytes, identity, identity.id)),
  }));
}

/** @throws PlayError `input` if no password fits */
export function decrypted(contents: readonly Content[], vault: Vault): readonly Content[] {
  return contents.map((content) => ({ file: content.file, bytes: open(content, vault).plain }));
}

/** Writes files in place, or the only one to `output`. */
export function writeFiles(contents: readonly Content[], output?: string): void {
  for (const { file, bytes } of contents) writeBytes(output ?? file, bytes);
}

/** Opens an encrypted file in the editor. It keeps its password and its vault id. @returns whether it was changed */
export async function editFile(content: Content, vault: Vault): Promise<boolean> {
  const { plain, identity, id } = open(content, vault);
  const edited = await editText(plain, content.file);
  if (edited.equals(plain)) return false;
  writeBytes(content.file, Buffer.from(seal(edited, identity, id)));
  return true;
}

function open({ file, bytes }: Content, vault: Vault): Opened {
  const where = { file: file === STREAM ? 'standard input' : file };
  return vault.open(bytes.toString('latin1'), 'the file', where);
}

/** Encrypts a value, as a block of YAML that can be pasted into an inventory. */
export function encryptedValue(value: string, name: string | undefined, identity: Identity): string {
  const key = name === undefined ? '' : `${/^[A-Za-z_][\w.-]*$/.test(name) ? name : JSON.stringify(name)}: `;
  const lines = seal(Buffer.from(value), identity, identity.id).trimEnd().split('\n');
  return [`${key}!vault |`, ...lines.map((line) => `${' '.repeat(INDENT)}${line}`)].join('\n');
}
