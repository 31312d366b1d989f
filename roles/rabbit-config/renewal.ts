import { readPem } from '../domain/certificates/pem.ts';
import { keepsIntermediates } from '../domain/certificates/renewal.ts';
import { BROKER_CONFIG } from '../domain/role-parts.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { TLS } from './paths.ts';

/** Rejects a certificate for the brokers that lacks a needed intermediate certificate. A broker completes its chain from ca.pem. */
export const keepsChain = keepsIntermediates({
  part: BROKER_CONFIG,
  paths: [`${TLS}/certificate.pem`, `${TLS}/ca.pem`],
  override: 'rabbit_config_tls_allow_incomplete_chain',
  wanted({ setting }) {
    if (setting(configSettings, 'rabbit_config_tls_allow_incomplete_chain')) return [];
    if (setting(configSettings, 'rabbit_config_tls_certificate') === undefined) return [];
    return (['rabbit_config_tls_certificate', 'rabbit_config_tls_ca'] as const).flatMap((variable) => {
      const path = setting(configSettings, variable);
      return path === undefined ? [] : readPem(variable, path);
    });
  },
});
