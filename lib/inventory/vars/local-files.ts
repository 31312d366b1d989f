// The files of the controller that templates read.

import { isUtf8 } from 'node:buffer';
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { reserve } from '../../template/budget.ts';
import type { TemplateFile } from '../../template/scope.ts';
import { text } from '../../template/values.ts';
import { inputError, messageOf, PlayError } from '../../util/errors.ts';
import { adviceForMissing } from '../../util/files/build-folders.ts';
import { expandHome } from '../../util/files/home.ts';
import { announce, Secret } from '../../util/secrets/secret.ts';
import { textOf } from '../../util/text/bytes.ts';
import { type ControllerFile, readControllerFile } from '../../vault/controller-file.ts';

/** The text for `lookup('file', …)`. An encrypted file makes the result a secret. @throws PlayError `input` */
export function readLookup(path: string, folders: readonly string[]): string {
  const subject = `the file "${path}" of a lookup`;
  const candidates = placesOf(path, folders, 'files');
  const file = candidates.find(existsSync);
  if (file === undefined) {
    throw inputError(`${subject} does not exist`, {
      why: `these paths were searched:\n${candidates.join('\n')}`,
      next: 'correct the path',
    });
  }
  const { bytes, isEncrypted } = read(file, subject);
  const content = textOf(bytes);
  if (!isEncrypted) return content;
  announce(content);
  return text(new Secret(content));
}

/** The template that another one names; undefined if it is in none of the folders. */
export function findTemplate(name: string, folders: readonly string[]): TemplateFile | undefined {
  const path = placesOf(name, folders, 'templates').find(existsSync);
  return path === undefined ? undefined : readTemplate(path);
}

/** @throws PlayError `input` */
export function readTemplate(path: string): TemplateFile {
  const subject = `the template ${path}`;
  const { bytes, isEncrypted } = read(path, subject);
  if (!isUtf8(bytes)) throw inputError(`${subject} is not valid UTF-8`, { next: 'convert it with iconv' });
  return { path, text: bytes.toString(), isEncrypted };
}

/** As in Ansible, the subfolder of each folder comes first. */
function placesOf(path: string, folders: readonly string[], subfolder: string): readonly string[] {
  const expanded = expandHome(path);
  return [
    ...new Set(
      folders.flatMap((folder) => [resolve(folder, subfolder, expanded), resolve(folder, expanded)]),
    ),
  ];
}

function read(path: string, subject: string): ControllerFile {
  try {
    reserve(statSync(path).size);
    return readControllerFile(path);
  } catch (cause) {
    if (cause instanceof PlayError) throw cause;
    const next = adviceForMissing(path);
    throw inputError(`${subject} can't be read`, { why: messageOf(cause), next, cause });
  }
}
