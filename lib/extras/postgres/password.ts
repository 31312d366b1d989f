// A server gets only the SCRAM verifier of a password.
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import type { Secret } from '../../index.ts';
import { LEFT_TO_RIGHT, NEUTRAL, RIGHT_TO_LEFT } from './saslprep-tables.ts';
import { literal } from './sql.ts';

/** A role can store any number of iterations for itself, and so could make the controller compute for hours. */
const MAX_ITERATIONS = 100_000;

/**
 * A query for the large objects in which ts-play 0.5.0 kept verifiers: the `object`, its `verifier`, and the `name` of its role if
 * that still exists.
 */
export const LARGE_OBJECTS = `SELECT m.oid AS object, rolname AS name, encode(lo_get(m.oid, 0, 1000), 'escape') AS verifier
  FROM pg_description JOIN pg_largeobject_metadata m ON objoid = m.oid AND classoid = 'pg_largeobject'::regclass
  LEFT JOIN pg_roles r ON substring(description FROM '[0-9]+$') = r.oid::text
  WHERE description ~ '^ts-play password verifier, version 1, role [0-9]+$' AND pg_has_role(lomowner, 'USAGE')`;

const KEY = '[A-Za-z0-9+/]{43}=';
const SALT = '(?:[A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}(?:[A-Za-z0-9+/]{2}|[A-Za-z0-9+/]=|==)';
const VERIFIER = new RegExp(String.raw`^SCRAM-SHA-256\$[1-9]\d{0,8}:${SALT}\$${KEY}:${KEY}$`);

/** Whether a task's password is a SCRAM verifier instead of plain text. */
export function isVerifier(password: Secret): boolean {
  return password.matches(VERIFIER);
}

/** @throws Error for a password with which clients could not log in */
export function validatePassword(password: Secret): void {
  if (!password.matches(/^[^\0]+$/))
    throw new Error('password is empty or has a NUL character: set another, or omit it');
  if (password.matches(/^\s*md5[\da-f]{32}\s*$/))
    throw new Error(
      'password is an MD5 hash, which a scram-sha-256 rule rejects and PostgreSQL has deprecated: set the password in plain text, or its SCRAM verifier',
    );
  if (password.matches(/^\s*SCRAM-SHA-256[$:]/) && !isVerifier(password))
    throw new Error(
      'password is a malformed SCRAM verifier: copy the whole rolpassword of pg_authid, which has the form SCRAM-SHA-256$ITERATIONS:SALT$KEY:KEY',
    );
}

/** The verifier that PostgreSQL would compute, as defined in RFC 5803. */
export function verifierOf(password: Secret, iterations: number, salt: Buffer = randomBytes(16)): string {
  const salted = pbkdf2Sync(saslPrep(password.reveal()), salt, iterations, 32, 'sha256');
  const keyOf = (name: string) => createHmac('sha256', salted).update(name).digest();
  const storedKey = createHash('sha256').update(keyOf('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${iterations}:${salt.toString('base64')}$${storedKey}:${keyOf('Server Key').toString('base64')}`;
}

/** @param usual the server's number of iterations */
export function isVerifierOf(password: Secret, verifier: string, usual: number): boolean {
  if (isVerifier(password)) return password.reveal() === verifier;
  const [, count, salt = ''] = /^SCRAM-SHA-256\$([1-9]\d*):([^$]+)\$/.exec(verifier) ?? [];
  const isAffordable = Number(count) <= Math.max(usual, MAX_ITERATIONS);
  return isAffordable && verifierOf(password, Number(count), Buffer.from(salt, 'base64')) === verifier;
}

/** Deletes the large object with a role's verifier. */
export function forgetPassword(role: string): string {
  return `SELECT count(lo_unlink(object)) FROM (${LARGE_OBJECTS}) each WHERE name = ${literal(role)} \\gset`;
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
