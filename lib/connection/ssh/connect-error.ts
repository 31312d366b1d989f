import { type ErrorCode, PlayError, unreachableError } from '../../util/errors.ts';
import { quote } from '../../util/sh.ts';
import { hasOpenssh } from '../openssh/needed.ts';
import type { ConnectFailure } from './attempt.ts';
import type { Login } from './auth/login.ts';
import { CONNECT_TIMEOUT_MS, endpoint, type SshTarget } from './target.ts';

/** The parts of an error message. */
interface Message {
  readonly code?: ErrorCode | undefined;
  readonly what: string;
  readonly why: string;
  readonly next: string;
}

/** True when sshd closed the connection before the key exchange, as it does when too many clients connect at once. */
export function isDropped({ stage, timedOut, cause }: ConnectFailure): boolean {
  if (timedOut || stage === 'login') return false;
  if (cause instanceof PlayError) return cause.code === 'connection-lost';
  if (cause.code === 'ECONNRESET' || cause.code === 'EPIPE') return true;
  return stage === 'handshake' && /lost before handshake|No response from server/i.test(cause.message);
}

/** True when the agent refused to sign with a key; the next attempt can work without that key. */
export function isAgentRefusal({ cause }: ConnectFailure): boolean {
  return cause.level === 'agent';
}

/** The error for a connection that failed after `tries` attempts. */
export function connectError(
  target: SshTarget,
  failure: ConnectFailure,
  login: Login,
  tries: number,
): PlayError {
  if (failure.cause instanceof PlayError) {
    const { code, what, why = '', next = '' } = failure.cause;
    return unreachable(target, { code, what, why, next }, failure.cause);
  }
  const words =
    (failure.timedOut ? timedOut(target, failure) : undefined) ??
    // node-ssh gives the code of a timeout to a connection that sshd closes, as it does if PAM denies the account.
    (failure.stage === 'login' && /No response from server/.test(failure.cause.message)
      ? undefined
      : byCode(target, failure.cause)) ??
    (isDropped(failure) ? dropped(target, tries) : undefined) ??
    (failure.stage === 'login' ? loginRefused(target, failure, login) : handshakeFailed(target, failure));
  return unreachable(target, words, failure.cause);
}

function byCode(target: SshTarget, { code }: NodeJS.ErrnoException): Message | undefined {
  const at = endpoint(target);
  switch (code) {
    case 'ECONNREFUSED':
      return {
        code: 'connection-refused',
        what: `${target.host} refused the connection on ${at}`,
        why: 'the host answers, but nothing listens on this port',
        next: `start sshd on the host (systemctl start ssh), or correct ${target.isJump ? 'HostName and Port in ~/.ssh/config' : 'ansible_host and ansible_port'}`,
      };
    case 'ENOTFOUND':
      return {
        code: 'unknown-host',
        what: `unknown host name ${target.address}`,
        why: 'DNS and /etc/hosts have no address for this name',
        next: target.isJump
          ? `set HostName under "Host ${target.host}" in ~/.ssh/config`
          : `set ansible_host of ${target.host} to an address, or add the name to ~/.ssh/config or /etc/hosts`,
      };
    case 'EAI_AGAIN':
      return {
        code: 'unknown-host',
        what: `can't resolve the host name ${target.address}`,
        why: 'DNS lookup failed: the name server does not answer',
        next: `check the name resolution: getent hosts ${quote(target.address)}`,
      };
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
    case 'EHOSTDOWN':
      return {
        code: 'connection-timeout',
        what: `no route to ${target.host} at ${at}`,
        why:
          code === 'ENETUNREACH'
            ? 'the controller has no route to this network'
            : 'no machine answers at this address',
        next: `check that the host is up and on the network: ping ${quote(target.address)}`,
      };
    case 'ETIMEDOUT':
      return noAnswer(target, 'the connection attempt timed out');
  }
  return undefined;
}

function timedOut(target: SshTarget, { stage }: ConnectFailure): Message {
  const limit = (target.connectTimeoutMs ?? CONNECT_TIMEOUT_MS) / 1000;
  if (stage === 'dial') return noAnswer(target, `the connection attempt timed out after ${limit} s`);
  return {
    code: 'connection-timeout',
    what: `the SSH ${stage} with ${target.host} at ${endpoint(target)} timed out after ${limit} s`,
    why: `the port is open, but ${stage === 'login' ? 'sshd did not answer the login' : 'no SSH server answered'}`,
    next: 'check sshd on the host, or allow more time: ansible_ssh_common_args: -o ConnectTimeout=30',
  };
}

function noAnswer(target: SshTarget, why: string): Message {
  return {
    code: 'connection-timeout',
    what: `${target.host} does not answer at ${endpoint(target)}`,
    why: `${why}: the host is down, or a firewall drops the packets`,
    next: `check that the host is up and reachable: ping ${quote(target.address)}`,
  };
}

function dropped(target: SshTarget, tries: number): Message {
  return {
    code: 'connection-lost',
    what: `${target.host} closed every connection before the end of the SSH handshake`,
    why: `${tries} attempts at ${endpoint(target)}; sshd does this when more clients are logging in at once than MaxStartups allows, or when it blocks this address`,
    next: 'try again later, or read sshd’s log on the host: journalctl -u ssh',
  };
}

function handshakeFailed(target: SshTarget, { cause }: ConnectFailure): Message {
  const noCommon = /no matching/i.test(cause.message);
  return {
    code: noCommon ? 'no-common-algorithm' : undefined,
    what: `the SSH handshake with ${target.host} failed`,
    why: cause.message,
    next: noCommon
      ? `the built-in client supports none of the host's algorithms: install the OpenSSH client, or allow more algorithms in the host's sshd_config`
      : `check what listens at ${endpoint(target)}, and read sshd’s log on the host: journalctl -u ssh`,
  };
}

function noCredentials(target: SshTarget, login: Login): Message {
  return {
    code: 'connection-settings',
    what: `no key or password to log in to ${target.host}`,
    why: login.report().join('\n') || 'no private key file, no ssh-agent, no password',
    next:
      specialLogin(target, login) ??
      'set a key: --private-key FILE, or ansible_ssh_private_key_file in the inventory',
  };
}

/** What to do about a login that the inventory's usual variables can't solve. */
function specialLogin({ host, isJump }: SshTarget, login: Login): string | undefined {
  if (login.unsupported !== 'none' && !hasOpenssh())
    return 'install the OpenSSH client, which ts-play then uses for these keys';
  const locked = login.lockedKey();
  if (locked !== undefined)
    return `load the key into the ssh-agent: ssh-add ${quote(locked)}, or set ansible_private_key_passphrase`;
  return isJump
    ? `set User and IdentityFile under "Host ${host}" in ~/.ssh/config, or load the key into the ssh-agent: ssh-add FILE`
    : undefined;
}

function loginRefused(target: SshTarget, { cause }: ConnectFailure, login: Login): Message {
  if (login.empty) return noCredentials(target, login);
  const accepted = login.accepted();
  const words = /methods failed/.test(cause.message) ? [] : [`the host answered: ${cause.message}`];
  const tooMany = /too many authentication failures/i.test(cause.message);
  return {
    code: login.hasSentPassword() ? 'password-refused' : 'login-refused',
    what: `${target.host} refused the login of ${target.user}`,
    why: [
      ...words,
      ...login.report(),
      ...(accepted.length > 0 ? [`the host accepts: ${accepted.join(', ')}`] : []),
    ].join('\n'),
    next: tooMany
      ? 'offer fewer keys: ansible_ssh_common_args: -o IdentitiesOnly=yes, with ansible_ssh_private_key_file set'
      : (specialLogin(target, login) ??
        `copy your key to the host (ssh-copy-id -p ${target.port} ${quote(`${target.user}@${target.address}`)}), or set another key or user: --private-key FILE, -u USER`),
  };
}

function unreachable(target: SshTarget, { code, what, why, next }: Message, cause?: unknown): PlayError {
  return unreachableError(what, {
    code,
    where: { host: target.host },
    cause,
    why: [why, ...context(target)].filter(Boolean).join('\n') || undefined,
    next: next || undefined,
  });
}

/** Where the settings of the target come from, one line each. */
function context({ host, through, settings = [] }: SshTarget): readonly string[] {
  return [
    ...(through === undefined ? [] : [`${host} is reached through ${through}`]),
    ...(settings.length === 0 ? [] : [`settings: ${settings.join(', ')}`]),
  ];
}
