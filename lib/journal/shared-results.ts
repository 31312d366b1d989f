// The shared results of tasks with `once`. They may be secret, so they are encrypted with a key that is not among the journals.

import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { ScriptResult } from '../model/task.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { resultsFile } from './folder.ts';
import { hashKey } from './key.ts';

type Results = readonly (readonly [string, ScriptResult])[];

const CIPHER = 'aes-256-gcm';
/** The file has a nonce, a tag and the encrypted JSON. */
const [TAG_START, DATA_START] = [12, 28];

export function writeResults(journal: string, results: Results): void {
  const nonce = randomBytes(TAG_START);
  const cipher = createCipheriv(CIPHER, cipherKey(), nonce);
  const data = Buffer.concat([cipher.update(JSON.stringify(results)), cipher.final()]);
  writeFileSync(resultsFile(journal), Buffer.concat([nonce, cipher.getAuthTag(), data]), { mode: 0o600 });
}

/** Empty if the file is missing or has another key. A host that needs a result then reports the error. */
export function readResults(journal: string): Results {
  const read = (): Results => {
    const bytes = readFileSync(resultsFile(journal));
    const cipher = createDecipheriv(CIPHER, cipherKey(), bytes.subarray(0, TAG_START));
    cipher.setAuthTag(bytes.subarray(TAG_START, DATA_START));
    return JSON.parse(Buffer.concat([cipher.update(bytes.subarray(DATA_START)), cipher.final()]).toString());
  };
  return orUndefined(read) ?? [];
}

function cipherKey(): Buffer {
  return createHmac('sha256', hashKey() ?? randomBytes(32))
    .update('shared results')
    .digest();
}
