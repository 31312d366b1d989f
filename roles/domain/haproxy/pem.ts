import { type Pem, readPem } from '../certificates/pem.ts';
import type { HaproxyVars } from '../settings/haproxy.ts';

/** Certificate, chain and key of a proxy; undefined if no variable has them. @throws PlayError `input` */
export function proxyPem(
  text: HaproxyVars['haproxy_tls_pem'],
  path: HaproxyVars['haproxy_tls_pem_file'],
): Pem | undefined {
  if (text !== undefined) return { origin: 'haproxy_tls_pem', text: text.reveal() };
  return path === undefined ? undefined : readPem('haproxy_tls_pem_file', path);
}
