import { attempt, ConnectFailure } from '../attempt.ts';
import { prepareLogin } from '../auth/login.ts';
import { connectError } from '../connect-error.ts';
import type { Hop } from '../hop.ts';
import { openGateway } from '../jump-pool.ts';
import type { SshTarget } from '../target.ts';
import { checkHostKey } from './host-key.ts';

/** The key of a host that no known_hosts file has. */
export interface NewKey {
  readonly target: SshTarget;
  readonly key: Buffer;
  /** Adds it to the first of the target's known_hosts files. */
  trust(): Promise<void>;
}

/**
 * The first new key on the way to a host: that of a jump host, or its own. Logs in only to jump hosts whose keys are known.
 * @throws PlayError `unreachable`, also for a key that has changed or is revoked
 */
export async function firstNewKey({ target, via }: Hop): Promise<NewKey | undefined> {
  const earlier = via?.kind === 'jump' ? await firstNewKey(via.hop) : undefined;
  if (earlier !== undefined || target.hostKeyChecking === 'off') return earlier;
  const gateway = via && (await openGateway(via, undefined));
  try {
    return await newKeyOf({ ...target, dial: gateway?.dial, hostKeyChecking: 'accept-new' });
  } finally {
    gateway?.release();
  }
}

async function newKeyOf(target: SshTarget): Promise<NewKey | undefined> {
  const [check, login] = await Promise.all([checkHostKey(target), prepareLogin(target)]);
  // The host is known, by keys that only OpenSSH can check.
  if (check.unsupported === 'decisive') return undefined;
  let isSeen = false;
  // Refusing the key ends the connection before the login.
  const verify = (presented: Buffer) => {
    isSeen = check.verify(presented);
    return false;
  };
  await attempt(target, { ...check, verify }, login, undefined).catch((failure: unknown) => {
    if (isSeen) return;
    throw (
      check.error() ?? (failure instanceof ConnectFailure ? connectError(target, failure, login, 1) : failure)
    );
  });
  const key = check.newKey();
  return key && { target, key, trust: check.remember };
}
