import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  inputError,
  messageOf,
  PlayError,
  type Secret,
  secret,
  type ValidateContext,
} from '../../lib/index.ts';
import type { HaproxyVars } from '../domain/haproxy/settings.ts';

/**
 * Certificate, chain and key of the TLS port as one PEM text; undefined when there is no TLS port.
 * @throws PlayError `input` when they can't be read, or the key does not match the certificate
 */
export function certificateOf(
  vars: HaproxyVars,
  { designOnly = false }: Pick<ValidateContext, 'designOnly'> = {},
): Secret | undefined {
  const { haproxy_tls_port: port, haproxy_tls_pem: text, haproxy_tls_pem_file: path } = vars;
  if (port === undefined) {
    if (text === undefined && path === undefined && !vars.haproxy_tls_only) return undefined;
    throw inputError(
      'haproxy_tls_pem, haproxy_tls_pem_file or haproxy_tls_only is set, but no haproxy_tls_port',
    );
  }
  if (text !== undefined && path === undefined) return validPem(text.reveal(), 'haproxy_tls_pem');
  if (text === undefined && path !== undefined)
    return designOnly ? undefined : validPem(read(path), `haproxy_tls_pem_file ${path}`);
  throw inputError('haproxy_tls_port needs either haproxy_tls_pem or haproxy_tls_pem_file');
}

function validPem(pem: string, variable: string): Secret {
  requirePair(pem, variable);
  return secret(pem.endsWith('\n') ? pem : `${pem}\n`);
}

function read(path: string): string {
  try {
    return readFileSync(resolve(path), 'utf8');
  } catch (cause) {
    throw new PlayError({
      kind: 'input',
      what: `can't read haproxy_tls_pem_file on the controller: ${resolve(path)}`,
      why: messageOf(cause),
      cause,
    });
  }
}

function requirePair(pem: string, variable: string): void {
  const certificate = attempt(() => new X509Certificate(pem));
  if (certificate === undefined) throw inputError(`${variable} contains no PEM certificate`);
  const [key] = /-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----[\s\S]+?-----END \1-----/.exec(pem) ?? [];
  const own = key === undefined ? undefined : attempt(() => createPrivateKey(key));
  if (own === undefined) throw inputError(`${variable} contains no unencrypted PEM private key`);
  if (!certificate.checkPrivateKey(own)) {
    throw inputError(`the private key in ${variable} does not match its first certificate`);
  }
}

/** Returns undefined on errors. Their messages are dropped because they could contain a part of the key. */
function attempt<T>(make: () => T): T | undefined {
  try {
    return make();
  } catch {
    return undefined;
  }
}
