// Masks what Ansible prints. `python/ts_play_masking.py` is the other side.
import { orUndefined } from '../../../util/or-undefined.ts';
import { randomHex } from '../../../util/random-hex.ts';
import { matchedText } from '../../../util/secrets/names.ts';
import type { Redactor } from '../../../util/secrets/redact.ts';

/** Precedes the line that has the whole output of the recap, and the recap's names and counts. */
export const RECAP_MARK = randomHex(12);

/** A string, with its colon if it is a key, or a number. */
const JSON_SCALAR = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*/g;
const JSON_PUNCTUATION = /["{}[\]:,]/;

/** Masks complete lines of Ansible's output. */
export function maskLines(lines: string, redactor: Redactor): string {
  return lines.replaceAll(/[^\n]+\n?/g, (line) => {
    const [before = '', recap] = line.split(RECAP_MARK);
    if (recap === undefined) return maskText(line, redactor);
    const { text, kept } = JSON.parse(recap) as { text: string; kept: readonly string[] };
    return maskText(before + text, redactor, kept);
  });
}

/**
 * Masks a text. A JSON document stays valid: a secret number becomes a string.
 * @param kept the names and counts of a recap, which reveal nothing even if a secret has the same value
 */
export function maskText(text: string, redactor: Redactor, kept: readonly string[] = []): string {
  if (redactor.isEmpty) return text;
  // A secret that is itself JSON spans several values.
  const json = redactor.clean(text, undefined, (match) => !JSON_PUNCTUATION.test(matchedText(match)));
  if (!isJson(json)) return redactor.clean(text, undefined, (match) => kept.includes(matchedText(match)));
  return json.replaceAll(JSON_SCALAR, (token: string, quoted?: string, colon = '') => {
    const value = quoted === undefined ? token : String(JSON.parse(quoted));
    const masked = (colon || !quoted) && kept.includes(value) ? value : redactor.clean(value);
    return masked === value ? token : JSON.stringify(masked) + colon;
  });
}

function isJson(text: string): boolean {
  return /^\s*[{[]/.test(text) && typeof orUndefined(() => JSON.parse(text)) === 'object';
}
