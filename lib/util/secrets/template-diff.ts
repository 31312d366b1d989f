// The diff of a template that has read a secret. The source of each part of the new text is known, unlike in the old text.
import { sharedValue } from '../shared.ts';
import { type ChangedText, DIFF_LIMIT } from '../text/diff.ts';
import { MASK } from './conversions.ts';
import { secretOrigin } from './decrypted-secret.ts';
import { maskedLine } from './masked-diff.ts';
import { hasPlainValues } from './plain-values.ts';
import type { Secret } from './secret.ts';
import { NAME, settingOf } from './settings.ts';

/** The number of characters before a value in which the name of its setting is expected. */
const CONTEXT = 100;

/** A word that may be generated: it has a digit and both cases, or letters among several digits. */
const RANDOM = /^(?=.*\d)(?=.*[a-z])(?=.*[A-Z])|\d[a-zA-Z]+\d|^[\w-]*[a-zA-Z][_-]?\d{4}/;

/** How strongly a part of a template's result depends on a secret. */
export const TAINT = {
  none: 0,
  /** The playbook's code has computed a value, possibly from a secret. */
  code: 1,
  /** A value is confidential, but the literal text that it selects or repeats is not. */
  value: 2,
  /** The text of a secret was read. Even the choice of literal text could reveal it. */
  secret: 3,
} as const;

/** A part of a template's result. */
export interface Span {
  readonly text: string;
  readonly taint: number;
  readonly isLiteral?: boolean | undefined;
}

/** A template's result for a diff. */
export interface MaskedText {
  /** Each line, and the same line with `***` for its hidden parts. */
  readonly lines: ReadonlyMap<string, string>;
  /** The lines of the hidden parts. */
  readonly hidden: ReadonlySet<string>;
}

/** The results of the templates that have read a secret. */
export const maskedTexts = sharedValue('masked-texts.1', () => new WeakMap<object, MaskedText>());

/** Records which parts of a template's result a diff may show. */
export function recordSpans(result: Secret, spans: readonly Span[]): void {
  if (result.reveal().length > DIFF_LIMIT) return;
  const hasCodeSecrets = hasPlainValues() || secretOrigin(result).isMarked;
  const [lines, hidden] = [new Map<string, string>(), new Set<string>()];
  let [line, shown] = ['', ''];
  const literals: string[] = [];
  const isHidden = (text: string, { taint, isLiteral }: Span) => {
    if (isLiteral || taint > TAINT.code) return taint > TAINT.code;
    if (taint === TAINT.code && hasCodeSecrets && settingOf(`name ${text}`) !== `name ${text}`) return true;
    // A password may also come from a variable that is not encrypted.
    return !maskedLine(shown.slice(-CONTEXT) + text).endsWith(text);
  };
  for (const span of [...spans, { text: '\n', taint: TAINT.none }])
    for (const [text] of span.text.matchAll(/[^\n]+|\n/g)) {
      if (text === '\n') {
        shown = withoutLiteralSecrets(shown, literals.splice(0));
        if (shown !== line || !lines.has(line)) lines.set(line, shown);
        [line, shown] = ['', ''];
        continue;
      }
      line += text;
      if (span.isLiteral) literals.push(text);
      if (isHidden(text, span)) {
        if (!span.isLiteral && text.trim() !== '') hidden.add(text.trim());
        if (!shown.endsWith(MASK)) shown += MASK;
      } else shown += text;
    }
  maskedTexts.set(result, { lines, hidden });
}

/** A template that reads one secret may contain another secret as literal text. */
function withoutLiteralSecrets(shown: string, literals: readonly string[]): string {
  const words = (text: string) => text.replaceAll(/\W/g, '');
  // The punctuation around a hidden part stays.
  const parts = shown
    .split(MASK)
    .map((part) => (words(maskedLine(part)) === words(part) ? part : maskedLine(part)));
  return parts
    .join(MASK)
    .replaceAll(/[^\s"'=,;:@<>*]{8,}/g, (word) =>
      RANDOM.test(word) && literals.some((text) => text.includes(word)) ? MASK : word,
    )
    .replaceAll(MASK + MASK, MASK);
}

/** Both versions of the file without secrets. A line that differs only in a hidden part is marked. */
export function maskedVersions(before: string, after: string, { lines, hidden }: MaskedText): ChangedText {
  const oldLines = new Set(before.split('\n'));
  // An old line that starts like one of these new lines probably has the previous secret at the same position.
  const successors = [...lines]
    .flatMap(([line, shown]) => (shown === line || oldLines.has(line) ? [] : [shown.split(MASK)]))
    .map((parts) => ({ start: parts[0] ?? '', end: parts.at(-1) ?? '' }))
    .sort((a, b) => b.start.length - a.start.length);
  // The only line of a file may be a passphrase, whose first word looks like a name.
  const hasNames = /[=\n]/.test(after.trim());
  const removed = (line: string) => {
    const next = successors.find(({ start }) => line.startsWith(start));
    if (next) return next.start + MASK + (line.endsWith(next.end) ? next.end : '');
    const safeLength = Math.min(...[...hidden].map((text) => line.indexOf(text)).filter((at) => at >= 0));
    if (safeLength > line.length && settingOf(line) === line) return line;
    return ((hasNames && NAME.exec(line)?.[0]) || '').slice(0, safeLength) + MASK;
  };
  const old = new Map([...oldLines].map((line) => [line, line && (lines.get(line) ?? removed(line))]));
  const masks = new Set(old.values());
  const added = (mask = MASK) => (masks.has(mask) ? `${mask} (changed)` : mask);
  const shown = (text: string) =>
    text.replaceAll(/[^\n]+/g, (line) => old.get(line) ?? added(lines.get(line)));
  return { before: shown(before), after: shown(after), isMasked: true };
}
