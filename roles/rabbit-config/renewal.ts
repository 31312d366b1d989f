import { readPem } from '../domain/certificates/pem.ts';
import { BROKER_CERTIFICATE, safeRenewal } from '../domain/certificates/renewal.ts';
import { BROKER_CONFIG } from '../domain/role-parts.ts';
import { keepsDeployedNames } from '../domain/settings/clients.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { passthroughProxies } from './certificates.ts';
import { TLS } from './paths.ts';

/** Rejects a certificate for the brokers that lacks a needed intermediate certificate or name. A broker completes its chain from ca.pem. */
export const keepsCertificate = safeRenewal({
  part: BROKER_CONFIG,
  paths: [BROKER_CERTIFICATE, `${TLS}/ca.pem`],
  override: 'rabbit_config_tls_allow_incomplete_chain',
  allowsIncompleteChain: ({ setting }) => setting(configSettings, 'rabbit_config_tls_allow_incomplete_chain'),
  keepsNames: (host, context) => keepsDeployedNames(host) && passthroughProxies(host, context).length > 0,
  wanted({ setting }) {
    if (setting(configSettings, 'rabbit_config_tls_certificate') === undefined) return [];
    return (['rabbit_config_tls_certificate', 'rabbit_config_tls_ca'] as const).flatMap((variable) => {
      const path = setting(configSettings, variable);
      return path === undefined ? [] : readPem(variable, path);
    });
  },
});
