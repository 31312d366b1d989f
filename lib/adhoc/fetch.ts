import { createHash } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { HostWork } from '../run/prepare/work.ts';
import { failedError, inputError, messageOf, PlayError } from '../util/errors.ts';
import { processPath } from '../util/working-directory.ts';

/**
 * Copies a file of each host to the controller, as `FOLDER/HOST/PATH`. As in Ansible, so that the files of the hosts don't
 * overwrite each other.
 * @throws PlayError `input` for a path that is not absolute
 */
export function fetchWork(path: string, folder: string): HostWork {
  const file = posix.normalize(path);
  if (!file.startsWith('/') || file.endsWith('/')) {
    throw inputError(`the file on the hosts must be an absolute path, not ${JSON.stringify(path)}`, {
      next: 'ts-play fetch PATTERN /etc/hosts fetched/',
    });
  }
  return {
    title: `fetch ${file}`,
    async run({ host, session, print }) {
      const to = localPath(folder, host.name, file);
      const before = await savedBefore(to);
      const connected = await session();
      const after = await connected.download(file, to).catch((thrown: unknown) => {
        throw thrown instanceof PlayError ? thrown : cantSave(to, thrown);
      });
      const isSame = before === after;
      print('stdout', `${isSame ? 'unchanged' : 'saved'}: ${relative('', to) || to}`);
      return isSame ? { status: 'ok' } : { status: 'changed', changes: [{ what: 'file', to }] };
    },
  };
}

/** The hash of the file that is there, if any. It may also be a folder of files that were fetched before. */
async function savedBefore(to: string): Promise<string | undefined> {
  try {
    return statSync(to, { throwIfNoEntry: false })?.isFile() ? await sha256(to) : undefined;
  } catch (thrown) {
    throw cantSave(to, thrown);
  }
}

function cantSave(to: string, thrown: unknown): PlayError {
  return failedError(`can't save ${to} on this machine`, {
    why: messageOf(thrown),
    next: 'use another directory: ts-play fetch PATTERN FILE DIRECTORY',
  });
}

/** @throws PlayError for a host whose name would lead out of the folder */
function localPath(folder: string, host: string, file: string): string {
  if (host === '.' || host === '..' || host.includes('/')) {
    throw inputError(`the host name is not a valid directory name: ${JSON.stringify(host)}`);
  }
  return processPath(join(folder, host, file));
}

async function sha256(path: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return hash.digest('hex');
}
