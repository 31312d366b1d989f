// Tells a login that the host has closed from one for which the controller no longer has the credential.
import { Cause } from '../../../util/cause.ts';
import { PlayError } from '../../../util/errors.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import type { SshTarget } from '../target.ts';
import { firstLogin, keysOf } from './agent-list.ts';
import { parseCertificate } from './certificate.ts';
import { readCertificates } from './certificate-files.ts';

/** Adds the cause to a refused login if a certificate has expired or a key has left the agent during the run, or a key does not sign. */
export async function withLostCredential(
  error: PlayError,
  {
    agent,
    privateKeyFiles,
    certificateFiles = [],
  }: Pick<SshTarget, 'agent' | 'privateKeyFiles' | 'certificateFiles'>,
  hasRefusedToSign: boolean,
): Promise<PlayError> {
  const [first, held] = [await firstLogin(agent), await keysOf(agent)];
  const ends = [
    ...(await readCertificates(certificateFiles, privateKeyFiles)).map(({ certificate }) => certificate),
    ...held.map(({ blob }) => orUndefined(() => parseCertificate(blob))),
  ].map((certificate) => Number(certificate?.validBefore) * 1000);
  const cause = [
    ends.some((end) => first.at < end && end <= Date.now()) && 'your certificate has expired',
    first.keys.some(({ blob }) => !held.some((key) => key.blob.equals(blob))) &&
      'a key has left your ssh-agent',
    hasRefusedToSign && 'your ssh-agent or security key has refused to sign',
  ].find(Boolean);
  return cause ? new PlayError({ ...error.toTrouble(), cause: new Cause('lost-credential', cause) }) : error;
}
