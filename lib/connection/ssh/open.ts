import { PlayError } from '../../util/errors.ts';
import type { Connection } from '../connection.ts';
import { connectSsh } from '../ssh.ts';
import type { Wanted } from './config/settings.ts';
import { resolveHop, type Via } from './hop.ts';
import { type Gateway, openGateway } from './jump-pool.ts';
import type { SshRun } from './run-context.ts';
import type { SshTarget } from './target.ts';

/** Connects to a host as ssh would, perhaps through jump hosts. @throws PlayError `unreachable` */
export async function openSsh(
  wanted: Wanted,
  run: SshRun,
  signal: AbortSignal | undefined,
): Promise<Connection> {
  const { target, via } = await resolveHop(wanted, run);
  if (via === undefined) return connectSsh(target, { signal });
  const gateway = await through(target, via, signal);
  try {
    const connection = await connectSsh({ ...target, dial: gateway.dial }, { signal });
    return {
      run: (command, options) => connection.run(command, options),
      close: async () => {
        await connection.close();
        gateway.release();
      },
    };
  } catch (error) {
    gateway.release();
    throw error;
  }
}

/** Opens the gateway. Its error names the jump host; the host behind it is added. */
async function through(target: SshTarget, via: Via, signal: AbortSignal | undefined): Promise<Gateway> {
  try {
    return await openGateway(via, signal);
  } catch (error) {
    if (!(error instanceof PlayError)) throw error;
    throw new PlayError({
      ...error.toTrouble(),
      where: { host: target.host },
      why: [`${target.host} is reached through ${target.through}`, error.why].filter(Boolean).join('\n'),
    });
  }
}
