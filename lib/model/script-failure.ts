import type { Trouble } from '../util/errors.ts';
import type { Reply } from './fact.ts';

/** The status that `replaceFile` prints if `validate` fails. The exit code can't tell, because it is the validator's. */
const REJECTED = /the new content of .+ failed its check: the file was not changed$/m;
const MAX_LINES = 15;

/** Explains a failed script with the end of its stderr, or else of its stdout. A validator may use both streams. */
export function explainFailure({ code, stdout, stderr }: Reply): Pick<Trouble, 'why' | 'next'> {
  const [out, error] = [stdout, stderr].map((text) => text.trim().split('\n').slice(-MAX_LINES).join('\n'));
  if (!REJECTED.test(stderr)) return { why: error || out || 'the script printed nothing' };
  return {
    why: out ? `${out}\n${error}` : error,
    next:
      code === 126 || code === 127
        ? 'install the program that validate runs in an earlier task, or correct the command'
        : 'correct the content that validate has rejected; --check --diff shows the change',
  };
}
