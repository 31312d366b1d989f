import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { loadHtmlPage } from '../extras/html-report/index.ts';
import type { RecordedRun } from '../model/results/recorded-run.ts';
import { inputError, messageOf, type PlayError } from '../util/errors.ts';
import { writePrivate } from '../util/files/private-file.ts';

const PROJECT_FILE = /\.(?:[cm]?[jt]s|ya?ml|ini|cfg|j2)$|(?:^|\/)(?:package|tsconfig|ts-play\.config)\.json$/;
/** An empty file, or the beginning of a plan or a report. */
const OWN_OUTPUT = /^(?:$|\[\{"type":"journal"|<!doctype|<\?xml)/i;

/** A file that describes a whole run. Only its owner can read it: it has output and files of hosts. */
export interface RunDocument {
  readonly path: string;
  text(run: RecordedRun): Promise<string>;
}

/** The HTML page of a run. */
export function pageAt(path: string): RunDocument {
  return { path, text: async (run) => (await loadHtmlPage())(run) };
}

/** The JUnit report of a run. */
export function junitAt(path: string): RunDocument {
  return { path, text: async (run) => (await import('./junit.ts')).junitReport(run) };
}

/** @throws PlayError `input` if the file can't be written */
export async function writeDocument({ path, text }: RunDocument, run: RecordedRun): Promise<void> {
  const content = await text(run);
  try {
    writePrivate(path, content);
  } catch (thrown) {
    throw unwritable(path, thrown);
  }
}

/** Better before a run than after it. @throws PlayError `input` if the file can't be written */
export function refuseUnwritable({ path }: RunDocument): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) throw unwritable(path, new Error('it is a directory'));
  if (found?.isFile() && PROJECT_FILE.test(path) && !OWN_OUTPUT.test(readFileSync(path, 'utf8')))
    throw inputError(`can't write ${path}, because it would overwrite a file of the project`, {
      next: 'name another output file, or delete this file first',
    });
  try {
    accessSync(found === undefined ? dirname(path) : path, constants.W_OK);
  } catch (thrown) {
    throw unwritable(path, thrown);
  }
}

function unwritable(path: string, thrown: unknown): PlayError {
  return inputError(`can't write ${path}`, {
    why: messageOf(thrown),
    next: 'name a file in an existing directory',
  });
}
