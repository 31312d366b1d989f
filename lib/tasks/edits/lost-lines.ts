import { maskedLine } from '../../util/secrets/masked-diff.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { escapeBytes } from '../files/support/bytes.ts';
import { linesOf } from './edit.ts';

/** How much of an old line may be shown: all, what stands before its first `=`, `:` or space, or only its number. */
export type Shown = 'text' | 'name' | 'number';

/** Without digits and the padding of base64, which a secret is likely to have. */
const NAME = /^[A-Za-z_.#;-]+(?:\s*[=:](?=\s*[^=\s])|(?=\s))/;

/** The lines that an edit removes or overwrites, for its changes. Empty lines don't count. */
export function lostLines(before: string, after: string, shown: Shown): readonly string[] {
  const [old, kept] = [new Set(linesOf(before)), new Set(linesOf(after))];
  // A new secret usually replaces an old one.
  const hasNewSecret = [...kept].some((line) => !old.has(line) && withoutSecrets(line) !== line);
  return linesOf(before).flatMap((line, at) => {
    const text = escapeBytes(line.trim());
    if (text === '' || kept.has(line)) return [];
    if (shown === 'text' && !hasNewSecret) return [maskedLine(text)];
    const name = shown === 'number' ? undefined : NAME.exec(text)?.[0];
    return [name === undefined ? `number ${at + 1}` : `${name} …`];
  });
}
