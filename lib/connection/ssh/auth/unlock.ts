import { readFileSync } from 'node:fs';
import { orUndefined } from '../../../util/or-undefined.ts';
import type { AskSecret } from '../../definition.ts';
import type { Wanted } from '../config/settings.ts';
import { type Hop, resolveHop } from '../hop.ts';
import type { SshRun } from '../run-context.ts';
import type { SshTarget } from '../target.ts';

/** How often to ask for one passphrase. */
const TRIES = 3;

/**
 * Asks for the passphrase of an encrypted key, for a host and its jump hosts, if they have no other way to log in. Each
 * key is asked for once in a run.
 */
export async function unlockKeys(wanted: Wanted, run: SshRun, ask: AskSecret): Promise<void> {
  // An error of the settings is reported when connecting: other hosts may work.
  const hop = await resolveHop(wanted, run).catch(() => undefined);
  if (hop === undefined) return;
  // One after another: the answer for one host may be the answer for the next.
  run.asking = run.asking.then(async () => {
    for (const target of targetsOf(hop)) await unlock(target, run, ask);
  });
  await run.asking;
}

function targetsOf({ target, via }: Hop): readonly SshTarget[] {
  return via?.kind === 'jump' ? [...targetsOf(via.hop), target] : [target];
}

async function unlock(target: SshTarget, run: SshRun, ask: AskSecret): Promise<void> {
  const { privateKeyFiles: files, passphrase, password } = target;
  const states = files.map((file) => ({ file, state: stateOf(file, run) }));
  if (passphrase || password || !states.some(({ state }) => state === 'locked')) return;
  if (states.some(({ file, state }) => state === 'open' || run.passphrases.has(file))) return;
  const { agentHas } = await import('./agent.ts');
  if (await agentHas(target)) return;
  const { opens } = await import('./keys.ts');
  for (const { file, state } of states) {
    if (state !== 'locked' || run.refused.has(file)) continue;
    for (let tries = 1; tries <= TRIES; tries++) {
      const typed = await ask(tries === 1 ? `Passphrase for ${file}: ` : `Wrong. Passphrase for ${file}: `);
      if (typed === undefined) break;
      if (!(await opens(file, typed))) continue;
      run.passphrases.set(file, typed);
      return;
    }
    run.refused.add(file);
  }
}

type KeyState = 'open' | 'locked' | 'unusable';

/** Whether a private key is encrypted, without loading the SSH library. */
function stateOf(file: string, { keyStates }: SshRun): KeyState {
  return keyStates.getOrInsertComputed(file, () => readState(file));
}

function readState(file: string): KeyState {
  const text = orUndefined(() => readFileSync(file, 'latin1'));
  if (text === undefined) return 'unusable';
  const [, body = ''] = /-----BEGIN OPENSSH PRIVATE KEY-----([\s\S]*?)-----END/.exec(text) ?? [];
  // After the word openssh-key-v1 and a zero byte: the length and the name of the cipher.
  if (body !== '')
    return Buffer.from(body, 'base64').toString('latin1', 19, 23) === 'none' ? 'open' : 'locked';
  if (!text.includes('PRIVATE KEY')) return 'unusable';
  return text.includes('ENCRYPTED') ? 'locked' : 'open';
}
