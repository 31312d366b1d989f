import { isatty } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';
import { withoutLiveView } from '../../report/live/suspension.ts';
import { hasColour, type Reporter } from '../../report/reporter.ts';
import { warningText } from '../../report/text/text.ts';
import type { AnsibleTerminal } from '../../util/ansible-program.ts';
import { askSecret } from '../../util/secrets/ask-secret.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { ask, writeErr } from './terminal.ts';

/** The end of the standard error that `--output ansible` has printed. */
const printed = { stderr: '' };
const KEPT_CHARACTERS = 65_536;

/** Omits the reason of an error if Ansible has already printed it. The journal and the reports keep the reason. */
export function withoutPrintedReason<T extends { readonly why?: string | undefined }>(error: T): T {
  const isPrinted = error.why && stripVTControlCharacters(printed.stderr).includes(error.why);
  return isPrinted ? { ...error, why: undefined } : error;
}

/** @param showsOutput for `--output ansible`. Otherwise stdout belongs to the reporter, and callbacks print on stderr */
export function terminalForAnsible(showsOutput: boolean): AnsibleTerminal {
  return {
    showsOutput,
    hasColour: showsOutput && hasColour(process.stdout),
    write(stream, text) {
      if (showsOutput && stream === 'stderr')
        printed.stderr = (printed.stderr + text).slice(-KEPT_CHARACTERS);
      if (showsOutput) process[stream].write(text);
      else writeErr(text);
    },
    prompt: isatty(0)
      ? (question, isPrivate) => withoutLiveView(() => (isPrivate ? askPrivately(question) : ask(question)))
      : undefined,
  };
}

async function askPrivately(question: string): Promise<string> {
  try {
    return (await askSecret(question, 'pass the value with -e', true, new Secret(''))).reveal();
  } catch (thrown) {
    // The terminal sends no signal for Ctrl-C during a prompt.
    process.kill(process.pid, 'SIGINT');
    throw thrown;
  }
}

/** Accompanies Ansible's own output, which lacks the warnings of ts-play. */
export function warningsReporter(): Reporter {
  return {
    onEvent(event) {
      if (event.type === 'warning') writeErr(`warning: ${warningText(event)}\n`);
    },
    async end() {},
  };
}
