import { BROKER_CHAIN, safeRenewal } from '../domain/certificates/renewal.ts';
import { BROKER_CONFIG } from '../domain/role-parts.ts';
import { authoritiesOf, brokerFiles } from '../domain/routes/client-ports.ts';
import { keepsDeployedNames } from '../domain/settings/clients.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { passthroughProxies } from './certificates.ts';

/** Rejects a certificate for the brokers that has a new root, or lacks a needed intermediate certificate or name. */
export const keepsCertificate = safeRenewal({
  part: BROKER_CONFIG,
  paths: BROKER_CHAIN,
  override: 'rabbit_config_tls_allow_incomplete_chain',
  allowsIncompleteChain: ({ setting }) => setting(configSettings, 'rabbit_config_tls_allow_incomplete_chain'),
  keepsNames: (host, context) => keepsDeployedNames(host) && passthroughProxies(host, context).length > 0,
  wanted: brokerFiles,
  authorities: (host) => authoritiesOf([host]),
});
