import { type ErrorCode, type PlayError, unreachableError } from '../../util/errors.ts';
import { quote } from '../../util/sh.ts';
import type { OpensshTarget } from './target.ts';

/** What ssh printed, what it means, and what to do. */
interface Meaning {
  readonly code: ErrorCode;
  readonly pattern: RegExp;
  readonly what: (target: OpensshTarget) => string;
  readonly next: (target: OpensshTarget) => string;
}

/** The first one that matches counts. */
const MEANINGS: readonly Meaning[] = [
  {
    code: 'host-key-changed',
    pattern: /REMOTE HOST IDENTIFICATION HAS CHANGED|Offending .* key/i,
    what: ({ host }) => `the host key of ${host} has changed`,
    next: () =>
      'find out why it changed: it may be another machine. If the new key is right, remove the old one with ssh-keygen -R',
  },
  {
    code: 'host-key-rejected',
    pattern: /Host key verification failed|host key is known for/i,
    what: ({ host }) => `the host key of ${host} is unknown`,
    next: ({ address }) =>
      `compare it, then add it: ssh ${quote(address)} true; or accept the keys of new hosts with --accept-new`,
  },
  {
    code: 'unknown-host',
    pattern: /Could not resolve hostname|Name or service not known/i,
    what: ({ address }) => `unknown host name ${address}`,
    next: ({ host }) => `set ansible_host of ${host} to an address, or add the name to /etc/hosts`,
  },
  {
    code: 'connection-refused',
    pattern: /Connection refused/i,
    what: ({ host }) => `${host} refused the connection`,
    next: () => 'start sshd on the host (systemctl start ssh), or correct ansible_host and ansible_port',
  },
  {
    code: 'connection-timeout',
    pattern: /timed out|No route to host|Network is unreachable|no login within/i,
    what: ({ host }) => `${host} does not answer`,
    next: ({ address }) => `check that the host is up and reachable: ping ${quote(address)}`,
  },
  {
    code: 'password-refused',
    pattern: /password has expired|required to change your password/i,
    what: () => 'the password of the login user has expired',
    next: () => 'log in to the host with a terminal and set a new password',
  },
  {
    code: 'login-refused',
    pattern: /Permission denied|Too many authentication failures|No more authentication methods/i,
    what: ({ host }) => `${host} refused the login`,
    next: ({ address }) =>
      `try it by hand: ssh -v ${quote(address)}; set ansible_user, ansible_ssh_private_key_file, or a password`,
  },
  {
    code: 'no-common-algorithm',
    pattern: /Unable to negotiate/,
    what: ({ host }) => `ssh and ${host} have no algorithm in common`,
    next: () =>
      "allow one of the host's algorithms in ssh_config, or more algorithms in the host's sshd_config",
  },
  {
    code: 'connection-settings',
    pattern: /Bad configuration option|command-line: line|unknown option|Bad .* specification/i,
    what: () => 'ssh does not accept its options',
    next: () => 'correct ansible_ssh_args, ansible_ssh_common_args or ansible_ssh_extra_args',
  },
];

/** True when sshd closed the connection before the login, as it does when too many clients connect at once. */
export function isDropped(output: string): boolean {
  return /kex_exchange_identification|ssh_exchange_identification|Connection (?:reset|closed) by .* port/i.test(
    output,
  );
}

/** The error when ssh could not log in. @param output what it printed */
export function opensshError(target: OpensshTarget, output: string): PlayError {
  const meaning = MEANINGS.find(({ pattern }) => pattern.test(output));
  const lines = output.split(/\r?\n/).filter((line) => line.trim() !== '' && !/^@+$/.test(line));
  const code = meaning?.code ?? (isDropped(output) ? 'connection-lost' : undefined);
  return unreachableError(meaning?.what(target) ?? `ssh could not log in to ${target.host}`, {
    code: code === 'login-refused' && target.password ? 'password-refused' : code,
    where: { host: target.host },
    why: lines.slice(-8).join('\n') || 'ssh printed no message',
    next: meaning?.next(target) ?? `try it by hand: ssh -v ${quote(target.address)}`,
  });
}
