// A server gets only the SCRAM verifier of a password.
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import type { Secret } from '../../index.ts';
import { LEFT_TO_RIGHT, NEUTRAL, RIGHT_TO_LEFT } from './saslprep-tables.ts';
import { identifier, roleOid, type Sql } from './sql.ts';

/** A role can store any number of iterations for itself, and so could make the controller compute for hours. */
const MAX_ITERATIONS = 100_000;

/**
 * An administrator who can't read `pg_authid` keeps a copy of each verifier in a large object. That needs no privilege, only its
 * owner can read it, and it is committed and replicated with the password. Its comment is this text and the role's OID.
 */
const RECORD = "'ts-play password verifier, version 1, role '";
const RECORDS = `pg_largeobject_metadata record JOIN pg_description
  ON objoid = record.oid AND classoid = 'pg_largeobject'::regclass AND pg_has_role(lomowner, 'USAGE')`;

/** Queries for the `name` and `verifier` of each role. */
export const VERIFIERS = {
  stored: 'SELECT rolname AS name, rolpassword AS verifier FROM pg_authid',
  recorded: `SELECT rolname AS name, encode(lo_get(record.oid), 'escape') AS verifier
    FROM ${RECORDS} JOIN pg_roles r ON description = ${RECORD} || r.oid`,
};

/** The verifier that PostgreSQL would compute, as defined in RFC 5803. */
export function verifierOf(password: Secret, iterations: number, salt: Buffer = randomBytes(16)): string {
  const salted = pbkdf2Sync(saslPrep(password.reveal()), salt, iterations, 32, 'sha256');
  const keyOf = (name: string) => createHmac('sha256', salted).update(name).digest();
  const storedKey = createHash('sha256').update(keyOf('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${iterations}:${salt.toString('base64')}$${storedKey}:${keyOf('Server Key').toString('base64')}`;
}

/** @param usual the server's number of iterations */
export function isVerifierOf(password: Secret, verifier: string, usual: number): boolean {
  const [, count, salt = ''] = /^SCRAM-SHA-256\$([1-9]\d*):([^$]+)\$/.exec(verifier) ?? [];
  const isAffordable = Number(count) <= Math.max(usual, MAX_ITERATIONS);
  return isAffordable && verifierOf(password, Number(count), Buffer.from(salt, 'base64')) === verifier;
}

/** Deletes the copy of a role's verifier. */
export function forgetPassword(role: string): string {
  return `SELECT count(lo_unlink(record.oid)) FROM ${RECORDS} WHERE description = ${RECORD} || ${roleOid(role)} \\gset`;
}

/** @param verifier an SQL literal @param needsRecord whether the administrator can't read it back */
export function setPassword(role: string, verifier: Secret, needsRecord: boolean): Sql {
  const record = [
    'SELECT lo_from_bytea(0,',
    verifier,
    `) AS record, ${RECORD} || ${roleOid(role)} AS comment \\gset`,
    "COMMENT ON LARGE OBJECT :record IS :'comment';",
  ];
  return [
    `ALTER ROLE ${identifier(role)} PASSWORD`,
    verifier,
    ';',
    forgetPassword(role),
    ...(needsRecord ? record : []),
  ];
}

const SPACES = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u3000]/g;
const IGNORED = /[\u00ad\u1806\u2060\ufeff]|\u034f|[\u180b-\u180d]|\u200c|\u200d|[\ufe00-\ufe0f]/g;

/**
 * Normalizes a password as PostgreSQL and libpq do. Unlike RFC 4013, they test the characters before the normalization, and use a
 * password that fails the test as it is.
 */
function saslPrep(password: string): string {
  const mapped = [...password.replaceAll(SPACES, ' ').replaceAll(IGNORED, '')];
  const isRightToLeft = mapped.some((each) => RIGHT_TO_LEFT.test(each));
  const direction = isRightToLeft ? RIGHT_TO_LEFT : LEFT_TO_RIGHT;
  const isPermitted = mapped.every((each) => direction.test(each) || NEUTRAL.test(each));
  const hasValidEnds =
    !isRightToLeft || [mapped[0], mapped.at(-1)].every((each = '') => direction.test(each));
  return mapped.length > 0 && isPermitted && hasValidEnds ? mapped.join('').normalize('NFKC') : password;
}
