// Asks another server of the cluster through a replication connection, which needs no other right than a standby has.
import { lines, type Schema, type Script, type Secret, secret, sh } from '../../index.ts';
import { type PostgresServer, TEXT } from './server.ts';
import { validateNames } from './sql.ts';

/** Another server, as a standby on the task's host connects to it. */
export interface PostgresPeer {
  /** A host name, an address or the directory of a socket. */
  readonly host: string;
  /** The port. Default: `5432`. */
  readonly port?: number | undefined;
  /** A role with `replication: true`. */
  readonly user: string;
  /** The role's password. The host keeps it in the data directory, in a file that only the server's user can read. */
  readonly password?: string | Secret | undefined;
  /** Whether the connection needs TLS, and how the certificate is verified. Default: `'prefer'`. */
  readonly sslMode?: PostgresServer['sslMode'];
  /** A file on the host with the certificates of the trusted authorities. */
  readonly sslRootCert?: string | undefined;
}

export const PEER: Schema = {
  type: 'object',
  additionalProperties: false,
  required: ['host', 'user'],
  properties: {
    host: { type: 'string', minLength: 1 },
    port: { type: 'integer', minimum: 1, maximum: 65535 },
    user: TEXT,
    password: { type: 'string', format: 'secret' },
    sslMode: { type: 'string', enum: ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] },
    sslRootCert: TEXT,
  },
};

/** @param argument its name in messages @throws Error for a value that a connection string or password file can't hold */
export function validatePeer(argument: string, { host, user, password, sslRootCert }: PostgresPeer): void {
  validateNames({ [`${argument}.user`]: user });
  if (/[,\0\r\n]/.test(host)) throw new Error(`${argument}.host must name one host: correct it`);
  for (const [name, value] of Object.entries({ user, password, sslRootCert }))
    if (value !== undefined && secret(value).matches(/[\0\r\n]/))
      throw new Error(`${argument}.${name} has a line break or a NUL character: remove it`);
}

export function addressOf({ host, port }: PostgresPeer): string {
  return port === undefined ? host : `${host}:${port}`;
}

/** The connection string, without the password. */
export function conninfoOf({ host, port = 5432, user, sslMode, sslRootCert }: PostgresPeer): string {
  return Object.entries({ host, port, user, sslmode: sslMode, sslrootcert: sslRootCert })
    .flatMap(([key, value]) =>
      value === undefined ? [] : `${key}=${String(value).replaceAll(/['\\\s]/g, '\\$&')}`,
    )
    .join(' ');
}

export const PASSWORD_FILE = 'ts-play.pgpass';

/** The text of a password file for these servers. */
function printPasswords(peers: readonly PostgresPeer[]): Script {
  const logins = new Map(peers.map(({ user, password }) => [user, password]));
  return lines(
    sh`{ :`,
    ...[...logins].map(
      ([user, password]) =>
        password !== undefined &&
        sh`printf '*:*:*:%s:' ${user.replaceAll(/[\\:*]/g, '\\$&')}; printf '%s\n' ${secret(password)} | sed 's/[\\:]/\\&/g'`,
    ),
    sh`}`,
  );
}

/** Succeeds if the data directory has these passwords. */
export function hasPasswords(peers: readonly PostgresPeer[]): Script {
  const file = sh`"$data"/${PASSWORD_FILE}`;
  return sh`{ [ "$(stat -c %a ${file} 2>/dev/null)" = 600 ] && ${printPasswords(peers)} | cmp -s - ${file}; }`;
}

/** @param directory a shell word */
export function writePasswords(peers: readonly PostgresPeer[], directory: Script): Script {
  return sh`${printPasswords(peers)} | write_file ${directory}/${PASSWORD_FILE}`;
}

/** Gives the later commands these passwords. The file has no name when they are written, so nothing is left after a kill. */
export function usePasswords(peers: readonly PostgresPeer[]): Script {
  return sh`file=$(mktemp -p /dev/shm 2>/dev/null || mktemp) || exit
exec 6>"$file"; rm "$file"
[ "$(id -u)" != 0 ] || chown "$owner" /dev/fd/6
${printPasswords(peers)} >&6
export PGPASSFILE=/dev/fd/6`;
}

/** With this option, only a standby is read-only. */
export const REPLICATION =
  "replication=true connect_timeout=5 options='-c default_transaction_read_only=off'";
export const IDENTIFY = ['IDENTIFY_SYSTEM;', 'SHOW transaction_read_only;', 'SHOW server_version_num;'];

/** Prints the answers to commands of the replication protocol. */
export function ask(peer: PostgresPeer, commands: Script = sh`${IDENTIFY}`): Script {
  const conninfo = `${conninfoOf(peer)} ${REPLICATION}`;
  return sh`printf '%s\n' ${commands} | as_owner timeout 20 "$bin/psql" -XwqAt --set ON_ERROR_STOP=1 --dbname ${conninfo}`;
}

/** What a server says about itself. */
export interface Identity {
  readonly systemId: string;
  readonly timeline: number;
  /** The end of its WAL. */
  readonly position: string;
  readonly isWritable: boolean;
  readonly version: number;
}

/** The answer to {@link IDENTIFY}, or the error. */
export function identityIn(answer = ''): Identity | string {
  const [, systemId, timeline, position = '', readOnly, version] =
    /^(\d+)\|(\d+)\|([\dA-F/]+)\|.*\n(on|off)\n(\d+)$/m.exec(answer) ?? [];
  if (systemId === undefined)
    return answer.replace(/^psql:(?: error:)? */, '').replaceAll(/\s+/g, ' ') || 'timeout expired';
  return {
    systemId,
    timeline: Number(timeline),
    position,
    isWritable: readOnly === 'off',
    version: Math.floor(Number(version) / 10000),
  };
}

/** Whether no server has answered. One that rejects the login may still accept writes. */
export function isUnreachable(error: string): boolean {
  return (
    !error.includes('FATAL') &&
    /Connection refused|No route to host|is unreachable|timeout expired|timed out|No such file or directory\s+Is the server|could not translate host name/.test(
      error,
    )
  );
}

/** A position in the WAL, such as `0/3000060`, as a number. */
export function offsetOf(position: string): bigint {
  const [high, low = ''] = position.split('/');
  return BigInt(`0x${high}${low.padStart(8, '0')}`);
}
