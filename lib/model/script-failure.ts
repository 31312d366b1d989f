import type { Trouble } from '../util/errors.ts';
import type { Reply } from '../util/shell/reply.ts';

/** The status that `replaceFile` prints if `validate` fails. The exit code can't tell, because it is the validator's. */
const REJECTED = /the new content of .+ failed its check: the file was not changed$/m;
const FIRST_LINES = 3;

/** The first and the last lines of a program's output, where it names the cause of a failure. */
export function excerptOf(text: string, lastLines: number): string {
  const rows = text.trim().split('\n');
  const omitted = rows.length - FIRST_LINES - lastLines;
  return (omitted > 1 ? rows.toSpliced(FIRST_LINES, omitted, '…') : rows).join('\n');
}

/** Explains a failed script with its stderr, or else its stdout. A validator may use both streams. */
export function explainFailure({ code, stdout, stderr }: Reply): Pick<Trouble, 'why' | 'next'> {
  const [out, error] = [stdout, stderr].map((text) => excerptOf(text, 15));
  if (!REJECTED.test(stderr)) return { why: error || out || 'the script printed nothing' };
  return {
    why: out ? `${out}\n${error}` : error,
    next:
      code === 126 || code === 127
        ? 'install the program that validate runs in an earlier task, or correct the command'
        : 'correct the content that validate has rejected; --check --diff shows the change',
  };
}
