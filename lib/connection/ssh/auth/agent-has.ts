import type { SshTarget } from '../target.ts';
import { agentKeys } from './agent.ts';
import { readKeyFile } from './keys.ts';

/** Whether the ssh-agent probably has the key of a target: one of its key files, or any key if it has no own ones. */
export async function agentHas({ agent, privateKeyFiles, hasOwnKeys }: SshTarget): Promise<boolean> {
  if (agent === undefined) return false;
  const held = await agentKeys(agent).then(
    ({ keys }) => keys,
    () => [],
  );
  if (held.length === 0 || !hasOwnKeys) return held.length > 0;
  const files = await Promise.all(privateKeyFiles.map((file) => readKeyFile(file, undefined)));
  return files.some(({ publicKey }) => held.some((key) => publicKey?.equals(key.publicKey)));
}
