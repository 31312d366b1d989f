import { type Secret, secret } from '../../../lib/index.ts';
import { issue } from '../domain/certificates/issue.ts';

const { certificate, key } = issue('proxies');

/** A test certificate with its key. */
export function pem(): Secret {
  return secret(certificate + key);
}
