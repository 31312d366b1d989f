import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { codeOf, inputError, PlayError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { plainText } from '../../vault/current.ts';

/**
 * The text of a file that the user named; decrypted if Ansible Vault has encrypted it.
 * @param what what the file is, for errors: `inventory` or `variables`.
 */
export async function readInput(file: string, what: string): Promise<string> {
  try {
    const stats = await stat(file);
    if (stats.isCharacterDevice() || stats.isBlockDevice()) {
      throw inputError(`"${file}" is a device, but the ${what} must be a file`, { where: { file } });
    }
    return await plainText(await readFile(file, 'utf8'), file);
  } catch (error) {
    if (error instanceof PlayError) throw error;
    throw await unreadable(file, what, error);
  }
}

async function unreadable(file: string, what: string, cause: unknown): Promise<PlayError> {
  const code = codeOf(cause);
  const where = { file };
  if (code === 'EISDIR') {
    return inputError(`"${file}" is a directory, but the ${what} must be a file`, {
      where,
      next: 'name one file in it',
      cause,
    });
  }
  if (code === 'ENOENT') {
    const neighbours = await readdir(dirname(file)).catch(() => []);
    return inputError(`there is no ${what} file "${file}"`, {
      where,
      next:
        didYouMean(basename(file), neighbours) ??
        (isHostName(file, what) ? `if it is a host, add a comma: -i ${file},` : 'correct the path'),
      cause,
    });
  }
  return inputError(`the ${what} file "${file}" can't be read`, { where, why: String(code ?? cause), cause });
}

function isHostName(file: string, what: string): boolean {
  return (
    what === 'inventory' && /^[\w.-]+$/.test(file) && !/\.(?:ya?ml|json|ini|cfg|py|sh|[jt]s)$/.test(file)
  );
}
