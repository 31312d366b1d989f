import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import ssh2 from 'ssh2';
import { hostAddress } from '../../connection/lab/names.ts';
import type { LabPaths } from '../../connection/lab/paths.ts';

/** Creates an ed25519 key: the content of a private key file in OpenSSH's format, and one line of type, key and comment. */
export function newKey(comment: string): { readonly private: string; readonly public: string } {
  return ssh2.utils.generateKeyPairSync('ed25519', { comment });
}

/** The public key for logins, created at the lab's first `up` and kept until its `down`. */
export async function ensureLoginKey(lab: LabPaths): Promise<string> {
  if (!existsSync(lab.publicKey)) {
    const key = newKey(/* verbatim */ `ts-play lab ${lab.name}`);
    await writeFile(lab.privateKey, key.private, { mode: 0o600 });
    await writeFile(lab.publicKey, `${key.public}\n`);
    await writeFile(lab.sshConfig, sshConfig(lab));
  }
  return (await readFile(lab.publicKey, 'utf8')).trim();
}

/** One line of known_hosts, for the host's address and name. */
export function knownHostsLine(host: string, publicKey: string): string {
  const [type, key] = publicKey.trim().split(' ');
  return `${hostAddress(host)},${host} ${type} ${key}`;
}

/** The ssh_config for OpenSSH's client on the lab's network. */
export function sshConfig(lab: Pick<LabPaths, 'privateKey' | 'knownHosts'>): string {
  return [
    'Host hadoop* 192.0.2.*',
    '  User root',
    `  IdentityFile ${lab.privateKey}`,
    '  IdentitiesOnly yes',
    `  UserKnownHostsFile ${lab.knownHosts}`,
    '  GlobalKnownHostsFile /dev/null',
    '  StrictHostKeyChecking yes',
    '',
  ].join('\n');
}
