import { lines, type Script, sh } from '../../util/sh.ts';
import { type Part, type PayloadScriptOptions, payloadScript } from '../payload.ts';

/** Marks a fact that would give a wrong answer without Linux. Handlers read the host name, but also work without it. */
const NEEDS_LINUX = /\bstat +(?:-[Lf] )?-c |\/proc\/(?!sys\/kernel\/hostname)|\bgetent /;

/** Homebrew's directory on Apple silicon. On Intel it uses /usr/local, which every payload searches. */
const HOMEBREW: Part = { id: 'path', aside: 'notices', script: sh`PATH=/opt/homebrew/bin:$PATH` };

/**
 * The line that runs a payload on a controller without Linux. It needs no log, because a local connection is never lost, and
 * takes no lease. The caller enforces the timeout, and repeats the probe of a wait.
 */
export function posixPayloadLine(
  mark: string,
  all: readonly Part[],
  password: PayloadScriptOptions['password'],
): Script {
  const parts = all
    .filter(({ aside }) => aside === undefined)
    .map(({ repetition: _repetition, ...part }) => part);
  const needsLinux = parts.some(
    ({ apply, id, script }) => !apply && id !== 'exec' && NEEDS_LINUX.test(script.reveal()),
  );
  const payload = payloadScript(mark, [HOMEBREW, ...parts], {
    password,
    needs: needsLinux ? 'all' : undefined,
  });
  return lines(
    sh`printf '%s' ${payload.quoted()} | /bin/sh -c 'eval "$(cat)"'`,
    sh`printf '\n%s over %s\n' ${mark} "$?"; printf '\n%s over\n' ${mark} >&2
`,
  );
}
