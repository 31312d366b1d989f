// Ansible starts sudo for each command, so each command gets the host's current limits, groups and /etc/environment.
import { becomeError, isWrongPassword, needsTerminal } from '../../../connection/become/become-error.ts';
import { isRefusal } from '../../../connection/shell/frame.ts';
import type { Cut } from '../../../host/probe-set.ts';
import type { HostSession } from '../../../host/session.ts';
import type { RelayOptions } from '../../../host/session-options.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { Shells } from '../../../run/schedule/hosts/shells.ts';
import { PlayError } from '../../../util/errors.ts';
import { sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';

/** What a command runs in. The old shell is used only after the run has lost its permission for sudo. */
type Strategy = 'sudo' | 'new shell' | 'old shell';

/** By the session of the become user. */
const strategies = new WeakMap<HostSession, Strategy>();
/** The sessions whose sudoers has `requiretty`. */
const terminals = new WeakSet<HostSession>();

/** Runs a command of another program. @param user none for the login user */
export async function relayAs(
  shells: Shells,
  host: InventoryHost,
  user: string | undefined,
  command: RelayOptions,
): Promise<Reply | Cut> {
  const { session, as, become } = await shells.forUser(host, user);
  if (become === undefined) return relay(session, { ...command, as });
  const login = async () => (await shells.forUser(host, undefined)).session;
  const sudoCommand = { ...command, as: become.user };
  const isSudo = become.method === 'sudo' && (become.program ?? 'sudo') === 'sudo';
  const strategy =
    strategies.get(session) ??
    (isSudo ? await sudoStrategy(session, await login(), sudoCommand) : 'new shell');
  strategies.set(session, strategy);
  if (strategy === 'new shell') session.expire();
  if (strategy !== 'sudo') return session.relay(command);
  const reply = await relay(await login(), sudoCommand);
  if (typeof reply === 'string' || !isRefusal(reply)) return reply;
  const fallback = await session.relay(command).catch((thrown: unknown) => {
    throw isBecomeFailure(thrown) ? becomeError(become, reply.stderr, reply.code) : thrown;
  });
  strategies.set(session, 'old shell');
  return fallback;
}

/** Also starts the become user's shell, which reports a wrong password after a single attempt. */
async function sudoStrategy(
  session: HostSession,
  login: HostSession,
  command: RelayOptions,
): Promise<Strategy> {
  const probe = { ...command, as: undefined, script: sh`readlink /proc/self/fd/1`, isChange: false };
  try {
    await session.relay(probe);
  } catch (thrown) {
    // sudo may still accept a command on a terminal.
    if (isBecomeFailure(thrown) && !isWrongPassword(thrown)) return 'sudo';
    throw thrown;
  }
  const [outside, inside] = [await login.relay(probe), await login.relay({ ...probe, as: command.as })];
  // With `log_output`, the output passes through sudo, which can drop its end when the command exits.
  const isDirect =
    typeof inside === 'object' && typeof outside === 'object' && inside.stdout === outside.stdout;
  return isDirect ? 'sudo' : 'new shell';
}

async function relay(session: HostSession, command: RelayOptions): Promise<Reply | Cut> {
  const hasTerminal = terminals.has(session);
  const reply = await session.relay({ ...command, hasTerminal });
  if (hasTerminal || typeof reply === 'string' || !isRefusal(reply) || !needsTerminal(reply.stderr))
    return reply;
  terminals.add(session);
  return relay(session, command);
}

function isBecomeFailure(thrown: unknown): boolean {
  return thrown instanceof PlayError && thrown.code === 'become-failed';
}
