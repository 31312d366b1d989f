// An administrator who can't read `pg_authid` keeps each verifier that it sets on the task's host, for when a login can't test it.
import { hash } from 'node:crypto';
import { lines, type Script, type Secret, sh } from '../../index.ts';
import { LARGE_OBJECTS } from './password.ts';
import { definePg, locationOf, type PostgresServer, printSql } from './server.ts';
import { literal } from './sql.ts';

const FIND = sh`if [ "$(id -u)" = 0 ]; then password_records=/var/lib/ts-play/postgres-passwords.1
else password_records=\${HOME-}/.local/state/ts-play/postgres-passwords.1; fi`;

/** Defines `record NAME VERIFIER`. Most runs never read a record, so a host that can't keep one is no error. */
const DEFINE_RECORD = sh`${FIND}
record() {
  (umask 022; mkdir -p "\${password_records%/*}" && umask 077 && mkdir -p "$password_records" && [ -O "$password_records" ] &&
    printf '%s\n' "$2" >"$password_records/$1") || :
}`;

/** Prints the host's records as a line of JSON. */
export const PRINT_RECORDS = sh`${FIND}
printf '{"records": {"": ""'
for file in "$password_records"/*; do
  if [ -O "$file" ] && read -r verifier <"$file"; then
    case \${file##*/}$verifier in *[!A-Za-z0-9+/=$:-]*) ;; *) printf ', "%s": "%s"' "\${file##*/}" "$verifier" ;; esac
  fi
done
echo '}}'`;

/** A rebuilt server has another system identifier, and a server restored from a snapshot has another address. */
export function recordName(server: PostgresServer | undefined, systemId: string, role: string): string {
  return `${systemId}-${hash('sha256', `${role}${locationOf(server)}`)}`;
}

export function forgetRecord(server: PostgresServer | undefined, role: string): Script {
  return lines(FIND, sh`rm -f "$password_records"/*${recordName(server, '', role)}`);
}

/** Runs the script that sets a verifier. An interruption leaves no record rather than a wrong one. */
export function withRecord(
  server: PostgresServer | undefined,
  { systemId, role, verifier }: { systemId: string; role: string; verifier: Secret },
  script: Script,
): Script {
  return lines(
    forgetRecord(server, role),
    script,
    DEFINE_RECORD,
    sh`record ${recordName(server, systemId, role)} ${verifier}`,
  );
}

/** Deletes the large objects of ts-play 0.5.0. @param systemId set if the administrator needs their verifiers as records */
export function migrateLargeObjects(
  server: PostgresServer | undefined,
  systemId: string | undefined,
): Script {
  const digest = `encode(sha256(convert_to(name || ${literal(locationOf(server))}, 'UTF8')), 'hex')`;
  const list = `SELECT ${digest} || ' ' || verifier FROM (${LARGE_OBJECTS}) each WHERE name IS NOT NULL AND verifier !~ '\\s';`;
  return lines(
    definePg(server),
    systemId !== undefined &&
      sh`${DEFINE_RECORD}
copies=$(${printSql([list])} | pg)
printf '%s\n' "$copies" | while read -r digest verifier; do
  if [ -n "$digest" ]; then record ${systemId}-"$digest" "$verifier"; fi
done`,
    sh`${printSql([`SELECT count(lo_unlink(object)) FROM (${LARGE_OBJECTS}) each \\gset`])} | pg`,
  );
}
