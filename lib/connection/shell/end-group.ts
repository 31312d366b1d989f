import { type Script, sh } from '../../util/sh.ts';
import { runScript } from '../become/become.ts';
import type { BecomeUser } from '../become/become-user.ts';
import type { Connection } from '../connection.ts';

/** Seconds between SIGTERM and SIGKILL for an interrupted payload. */
export const GRACE_SECONDS = 3;

/** Ends a process group on the host, through a command of its own. Does not fail if the host can't be reached. */
export async function endGroup(
  connection: Connection,
  become: BecomeUser | undefined,
  group: number,
): Promise<void> {
  await runScript(connection, become, killScript(group), 2 * GRACE_SECONDS * 1000).catch(() => {});
}

/** Sends SIGTERM to a process group, waits, then sends SIGKILL. */
function killScript(group: number): Script {
  // Without the usual `--` before the group: dash would read it as a process.
  return sh`kill -TERM ${-group}; i=0; while [ $i -lt ${GRACE_SECONDS * 10} ] && kill -0 ${-group}; do sleep 0.1; i=$((i + 1)); done; kill -KILL ${-group}`;
}
