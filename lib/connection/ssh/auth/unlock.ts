import type { AskSecret } from '../../definition.ts';
import type { Wanted } from '../config/settings.ts';
import { resolveHop, targetsOf } from '../hop.ts';
import type { SshRun } from '../run-context.ts';
import type { SshTarget } from '../target.ts';
import { agentHas } from './agent.ts';
import { opens, readKeyFile } from './keys.ts';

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

async function unlock(target: SshTarget, run: SshRun, ask: AskSecret): Promise<void> {
  const { privateKeyFiles, hasOwnKeys, passphrase, password } = target;
  if (passphrase || password || privateKeyFiles.some((file) => run.passphrases.has(file))) return;
  const files = await Promise.all(privateKeyFiles.map((file) => readKeyFile(file, undefined)));
  const locked = files.filter(({ file, isLocked }) => isLocked && !run.refused.has(file));
  const hasOpenKey = files.some(({ key }) => key) || (hasOwnKeys && files[0]?.isForOpenSsh);
  if (locked.length === 0 || hasOpenKey || (await agentHas(target, files))) return;
  for (const { file } of locked) {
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
