// `secret(stdout)` comes too late if the run has already shown and recorded that output.

import { warnLater } from '../late-warnings.ts';
import { perRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';
import { isDistinctive } from './origin.ts';
import { withoutSecrets } from './redact.ts';

/** How many outputs are remembered, and how many characters at the end of each. */
const MAX_OUTPUTS = 1000;
const MAX_LENGTH = 16_384;
/** Shorter values occur in output by coincidence. */
const MIN_LENGTH = 4;

const printed = sharedValue('printed-output.2', () => perRun((): { text: string; source: string }[] => []));

/** Remembers output that code receives after the run has shown it. @param source what has printed it, for the warning */
export function recordPrintedOutput(output: string, source: string): void {
  const outputs = printed();
  if (output !== '') outputs.push({ text: withoutSecrets(output.slice(-MAX_LENGTH)).trim(), source });
  if (outputs.length > MAX_OUTPUTS) outputs.shift();
}

/** Notes it if a value that becomes a secret is part of printed output, or contains such output. */
export function checkNotPrinted(value: string): void {
  const trimmed = value.trim();
  if (trimmed.length < MIN_LENGTH) return;
  const found = printed().findLast(
    ({ text }) => text.includes(trimmed) || (isDistinctive(text) && value.includes(text)),
  );
  if (!found) return;
  const text = `secret() got the output of ${found.source}, which is already in this run's output, journal and reports: set secret: true on the command, action or fact, and replace the exposed secret`;
  warnLater(text, 'printed-secret');
}
