// Conditions on a role, which only a superuser can test.
import { hash } from 'node:crypto';
import { hasRows } from './joint-changes.ts';
import { ATTRIBUTES, type Attributes, MEMBERSHIPS, type Membership } from './role-sql.ts';
import { literal } from './sql.ts';

/** Stands for a SCRAM verifier in SQL that the server may log. Without the salt, it can't be used to guess the password. */
export function digestOf(verifier: string): string {
  return hash('sha256', verifier);
}

/** A condition on `rolpassword`. */
export function hasDigest(digest: string): string {
  return `encode(sha256(convert_to(rolpassword, 'UTF8')), 'hex') = ${literal(digest)}`;
}

/** @param memberships all of them, with the fields to compare @param password a condition on `rolpassword` */
export function isRole(
  name: string,
  attributes: Attributes,
  memberships: readonly Partial<Membership>[],
  password = 'true',
): string {
  return `EXISTS (SELECT FROM pg_authid r WHERE rolname = ${literal(name)} AND ${password}
    AND ${ATTRIBUTES} @> ${literal(JSON.stringify(attributes))}::jsonb AND ${hasRows(MEMBERSHIPS, memberships)})`;
}
