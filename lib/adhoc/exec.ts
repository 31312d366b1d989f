import type { HostWork, WorkHost, WorkResult } from '../run/prepare/work.ts';
import { failedError } from '../util/errors.ts';
import type { Script } from '../util/sh.ts';

/** 20 days in seconds: the longest that a timer of Node.js supports is 24. */
const NO_LIMIT = 20 * 24 * 3600;

/** What to run on each host. */
export interface Command {
  /** The command as the user typed it. */
  readonly title: string;
  readonly script: Script;
  /** In seconds. Default: none. */
  readonly timeLimit?: number | undefined;
}

/** Runs a command on each host and shows its output as it arrives. A host fails if its exit code is not 0. */
export function execWork({ title, script, timeLimit }: Command): HostWork {
  return {
    title,
    async run(host: WorkHost): Promise<WorkResult> {
      const session = await host.session();
      const reply = await session.exec({
        script,
        timeLimit: timeLimit ?? NO_LIMIT,
        onLine: (stream, line) => host.print(stream, line),
      });
      if (reply === 'timeout') return failed(`timed out after ${timeLimit ?? NO_LIMIT} s`);
      if (reply === 'died') return failed('the shell on the host was killed');
      return reply.code === 0
        ? { status: 'ok', code: 0 }
        : { ...failed(`exit code ${reply.code}`), code: reply.code };
    },
  };
}

function failed(what: string): WorkResult {
  return { status: 'failed', error: failedError(what) };
}
