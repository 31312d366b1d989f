import { gunzipSync } from 'node:zlib';
import { defineFact, type Fact, sh } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { BEFORE_RESTORE, SAVED_FOLDER } from '../../domain/rabbitmq/entities/definitions-saved.ts';

/** A file with definitions on a host. */
export interface SavedFile {
  readonly host: string;
  readonly path: string;
}

/** The paths of the saved definitions on a host, and the given file if it exists. */
export function askSaved(file: string | undefined): Fact<readonly string[]> {
  return defineFact({
    name: 'saved definitions',
    script: sh`for f in ${SAVED_FOLDER}/*.json ${file?.startsWith('/') ? [file] : []}; do
  if [ -f "$f" ]; then printf '%s\n' "$f"; fi
done`,
    parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
  });
}

/**
 * The file to restore. The names begin with the time, so the last one is the newest. What an earlier restore has
 * saved is only restored by name: otherwise the second restore would undo the first one.
 * @throws PlayError `failed` if there is none
 */
export function chooseFile(
  saved: ReadonlyMap<string, readonly string[]>,
  file: string | undefined,
): SavedFile {
  const path = file === undefined || file.startsWith('/') ? file : `${SAVED_FOLDER}/${file}`;
  const all = allFiles(saved);
  const chosen = path ?? all.findLast((each) => !each.endsWith(BEFORE_RESTORE));
  const [host] = [...saved].find(([, paths]) => chosen !== undefined && paths.includes(chosen)) ?? [];
  if (chosen !== undefined && host !== undefined) return { host, path: chosen };
  throw failedError(path === undefined ? 'no host has saved definitions' : `no host has ${path}`, {
    why:
      path === undefined
        ? 'they are saved before a playbook removes, stops or upgrades a broker'
        : `there are ${all.join(', ') || 'no saved definitions'}`,
    next: 'for a backup on the controller, add --from DIRECTORY',
  });
}

/** The paths on all hosts, the oldest first. */
export function allFiles(saved: ReadonlyMap<string, readonly string[]>): readonly string[] {
  return [...new Set([...saved.values()].flat())].sort();
}

/** The content of a file with definitions. It is sent compressed, as it may be long. */
export function readSaved(path: string): Fact<string> {
  return defineFact({
    name: 'content of the saved definitions',
    script: sh`gzip -c <${path} | base64`,
    parse: ({ stdout }) => gunzipSync(Buffer.from(stdout, 'base64')).toString('utf8'),
  });
}
