import {
  type HostView,
  inputError,
  type RoleHost,
  type Secret,
  secret,
  type ValidateContext,
} from '../../lib/index.ts';
import { checkPair } from '../domain/certificates/pair.ts';
import { keyIn, type Pem } from '../domain/certificates/pem.ts';
import { safeRenewal } from '../domain/certificates/renewal.ts';
import { PEM } from '../domain/haproxy/paths.ts';
import { proxyPem } from '../domain/haproxy/pem.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { HAPROXY } from '../domain/role-parts.ts';
import { authoritiesOf, proxyFiles } from '../domain/routes/client-ports.ts';
import { clientsSettings, keepsDeployedNames } from '../domain/settings/clients.ts';
import { backendsOf, type HaproxyVars, haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';

/**
 * Certificate, chain and key of the TLS port as one PEM text; undefined when there is no TLS port.
 * @throws PlayError `input` when they can't be read
 */
export function certificateOf(vars: HaproxyVars): Secret | undefined {
  if (vars.haproxy_tls_port === undefined) return undefined;
  const text = proxyPem(vars.haproxy_tls_pem, vars.haproxy_tls_pem_file)?.text;
  return text === undefined ? undefined : secret(text.endsWith('\n') ? text : `${text}\n`);
}

/** @throws PlayError `input` for variables that contradict each other, and for a certificate that no client can use */
export function validateCertificate(
  host: RoleHost<HaproxyVars>,
  { designOnly, warn = () => {} }: Pick<ValidateContext, 'designOnly' | 'warn'>,
): void {
  const { haproxy_tls_port: port, haproxy_tls_pem: text, haproxy_tls_pem_file: path } = host.vars;
  if (port === undefined) {
    if (text === undefined && path === undefined && !host.vars.haproxy_tls_only) return;
    throw inputError(
      'haproxy_tls_pem, haproxy_tls_pem_file or haproxy_tls_only is set, but no haproxy_tls_port',
    );
  }
  if ((text === undefined) === (path === undefined))
    throw inputError('haproxy_tls_port needs either haproxy_tls_pem or haproxy_tls_pem_file');
  // The linter may run where the file is missing.
  const certificate = proxyPem(text, designOnly ? undefined : path);
  if (certificate === undefined) return;
  checkPair(
    {
      certificate,
      key: () => ({ origin: certificate.origin, value: keyIn(certificate) }),
      required: host.setting(clientsSettings, 'rabbit_clients_tls_names'),
      known: [...virtualAddresses([host]), host.name, host.address],
    },
    warn,
  );
}

/** Rejects a certificate for the proxies that has a new root, or lacks a needed intermediate certificate or name. */
export const keepsCertificate = safeRenewal({
  part: HAPROXY,
  paths: [PEM],
  override: 'haproxy_tls_allow_incomplete_chain',
  allowsIncompleteChain: ({ setting }) => setting(haproxySettings, 'haproxy_tls_allow_incomplete_chain'),
  keepsNames: keepsDeployedNames,
  wanted: wantedPem,
  authorities: (proxy, context) => authoritiesOf(backendsOf(proxy, context)),
});

/** The certificate of a proxy's TLS port; empty without that port. */
export function wantedPem(proxy: HostView): readonly Pem[] {
  const hasPort = proxy.setting(haproxySettings, 'haproxy_tls_port') !== undefined;
  return hasPort && managesHaproxy(proxy) ? proxyFiles(proxy) : [];
}
