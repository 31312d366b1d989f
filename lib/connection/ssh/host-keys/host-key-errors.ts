import { filePlace, type PlayError, type Trouble, unreachableError } from '../../../util/errors.ts';
import { quote } from '../../../util/sh.ts';
import type { Certificate } from '../auth/certificate.ts';
import { endpoint, keyOwner, type SshTarget } from '../target.ts';
import { fingerprint, type KnownKey, keyType, knownLine, knownName } from './known-hosts.ts';

/** No key of this type is known for the host. */
export function unknownKey(target: SshTarget, others: readonly KnownKey[], key: Buffer): PlayError {
  const file = target.knownHostsFiles[0] ?? '~/.ssh/known_hosts';
  const searched = target.knownHostsFiles.join(', ') || 'no file';
  // ssh-keyscan can't use a jump host.
  const add =
    target.through === undefined && target.hostKeyAlias === undefined
      ? `ssh-keyscan -t ${shortType(key)} -p ${target.port} ${quote(target.address)}`
      : `echo ${quote(knownLine(ownerName(target), key))}`;
  const known = others.map((other) => `  ${other.type} ${fingerprint(other.key)} at ${filePlace(other)}`);
  return hostKeyError(target, {
    what:
      others.length === 0
        ? `the host key of ${target.host} is unknown`
        : `${target.host} presents a host key of a type that is not known for it`,
    why: [
      `${endpoint(target)} presents ${described(key)}; ${ownerName(target)} was looked up in ${searched}`,
      ...(known.length > 0 ? ['the only known keys are:', ...known] : []),
    ].join('\n'),
    next: [
      `compare the fingerprint on the host itself: ssh-keygen -lf /etc/ssh/ssh_host_${shortType(key)}_key.pub`,
      `then add the key: ${add} >> ${quote(file)}`,
      ...(others.length === 0 ? ['or accept keys of new hosts without a check: ts-play --accept-new …'] : []),
    ].join('\n'),
  });
}

/** A different key of the same type is known for the host. */
export function changedKey(target: SshTarget, known: KnownKey, key: Buffer): PlayError {
  const name = ownerName(target);
  return hostKeyError(target, {
    code: 'host-key-changed',
    what: `the host key of ${target.host} has CHANGED`,
    why: [
      `${endpoint(target)} presents ${described(key)}`,
      `the known key is ${described(known.key)} at ${filePlace(known)}`,
      'the host was reinstalled, its address now belongs to another machine, or this is a man-in-the-middle attack',
    ].join('\n'),
    next: [
      'first find out which of these is the cause',
      `if the new key is right, remove the old one: ssh-keygen -R ${quote(name)} -f ${quote(known.file)}`,
    ].join('\n'),
  });
}

export function revokedKey(target: SshTarget, known: KnownKey, key: Buffer): PlayError {
  return hostKeyError(target, {
    what: `the host key of ${target.host} is revoked`,
    why: `${endpoint(target)} presents ${described(key)}, which ${filePlace(known)} marks as @revoked`,
    next: 'create new keys on the host (remove the old ones, then ssh-keygen -A), and add them to known_hosts',
  });
}

/** The host presents a certificate that proves nothing, and its key is not known without it. */
export function badCertificate(
  target: SshTarget,
  certificate: Certificate | undefined,
  why: string,
): PlayError {
  return hostKeyError(target, {
    what: `the host certificate of ${target.host} is not accepted`,
    why: certificate
      ? [why, `certificate "${certificate.id}", signed by ${described(certificate.authority)}`].join('\n')
      : why,
    next: [
      'sign a new certificate for the host: ssh-keygen -s CA -h -I ID -n NAME KEY.pub',
      'or correct the @cert-authority line in known_hosts',
      'or use the name in the certificate: ansible_ssh_common_args: -o HostKeyAlias=NAME',
    ].join('\n'),
  });
}

/** A second key exchange on one connection has presented another key. */
export function twoKeysError(target: SshTarget): PlayError {
  return hostKeyError(target, {
    code: 'host-key-changed',
    what: `${target.host} presented two different host keys`,
    why: 'the address belongs to several machines, or this is a man-in-the-middle attack',
    next: 'set ansible_host to an address that belongs to a single machine',
  });
}

export function rememberError(target: SshTarget, file: string, cause: Error): PlayError {
  return hostKeyError(target, {
    code: 'connection-settings',
    what: `can't write the host key of ${target.host} to ${file}`,
    why: cause.message,
    next: `make ${file} writable, or use another file: ansible_ssh_common_args: -o UserKnownHostsFile=FILE`,
    cause,
  });
}

function hostKeyError(target: SshTarget, { what, ...rest }: Omit<Trouble, 'kind'>): PlayError {
  return unreachableError(what, { code: 'host-key-rejected', where: { host: target.host }, ...rest });
}

/** The name of the host in known_hosts. */
function ownerName(target: SshTarget): string {
  const { address, port } = keyOwner(target);
  return knownName(address, port);
}

function described(key: Buffer): string {
  return `the ${keyType(key)} key ${fingerprint(key)}`;
}

/** The key type as in `ssh-keyscan -t` and in the names of sshd's key files. */
function shortType(key: Buffer): string {
  const type = keyType(key) ?? '';
  return type.startsWith('ecdsa-') ? 'ecdsa' : type.replace(/^ssh-/, '');
}
