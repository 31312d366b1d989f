import type { X509Certificate } from 'node:crypto';
import {
  type Gate,
  type HostView,
  inputError,
  type RoleHost,
  type ValidateContext,
} from '../../lib/index.ts';
import { dateFlaws } from '../domain/certificates/dates.ts';
import {
  checkPair,
  hasPurpose,
  isValidFor,
  namesOf,
  report,
  type Warn,
} from '../domain/certificates/pair.ts';
import {
  type Chain,
  certificatesIn,
  hasSigned,
  isEncrypted,
  isSelfSigned,
  keyIn,
  pathOf,
  readableCertificates,
  readPem,
} from '../domain/certificates/pem.ts';
import { askCertificates, BROKER_CHAIN, safeRenewal } from '../domain/certificates/renewal.ts';
import { refuseWeak } from '../domain/certificates/strength.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { hostOfNode } from '../domain/rabbitmq/node/names.ts';
import { askBroker } from '../domain/rabbitmq/node/snapshot.ts';
import { BROKER_CONFIG, mayRun } from '../domain/role-parts.ts';
import { authoritiesOf, brokerFiles, passedThrough } from '../domain/routes/client-ports.ts';
import { clientsSettings, keepsDeployedNames } from '../domain/settings/clients.ts';
import { backendsOf } from '../domain/settings/haproxy.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { isAdvancedManaged } from './advanced.ts';

type Groups = Pick<ValidateContext, 'group'>;

/** The TLS files of one broker. */
interface Files {
  readonly host: RoleHost<Vars>;
  readonly origin: string;
  readonly chain: Chain;
  readonly authorities: readonly X509Certificate[];
}

/** Checks the certificates, keys and authorities of the brokers, and that nodes with TLS accept each other. @throws PlayError `input` */
export function validateCertificates(hosts: readonly RoleHost<Vars>[], warn: Warn, groups: Groups): void {
  const all = hosts.flatMap((host) => checkFiles(host, warn, groups) ?? []);
  const nodes = all.filter(({ host }) => host.vars.rabbit_config_tls_inter_node);
  for (const node of nodes) checkNode(node, nodes, warn);
}

/** The proxies that pass their clients' TLS connections through to this broker. */
export function passthroughProxies(broker: HostView, groups: Groups): readonly HostView[] {
  return groups
    .group(broker.setting(configSettings, 'rabbit_config_proxy_group'))
    .filter((proxy) => passedThrough(proxy, [broker]).length > 0)
    .filter((proxy) => backendsOf(proxy, groups).some(({ name }) => name === broker.name));
}

function checkFiles(host: RoleHost<Vars>, warn: Warn, groups: Groups): Files | undefined {
  const { rabbit_config_tls_certificate: path, rabbit_config_tls_key: keyPath } = host.vars;
  if (path === undefined || keyPath === undefined) return undefined;
  const certificate = readPem('rabbit_config_tls_certificate', path);
  const names = host.setting(clientsSettings, 'rabbit_clients_tls_names');
  const proxies = passthroughProxies(host, groups);
  const required = proxies.length > 0 ? names : [];
  const known = [host.name, host.address, ...names, ...virtualAddresses(proxies)];
  const authorities = readAuthorities(host.vars, warn);
  const chain = checkPair(
    { certificate, key: () => keyOf(host.vars, keyPath, warn), authorities, required, known },
    warn,
  );
  return { host, origin: certificate.origin, chain, authorities };
}

function keyOf(own: Vars, path: string, warn: Warn) {
  const pem = readPem('rabbit_config_tls_key', path);
  // The options for connections between nodes have no password.
  if (!isEncrypted(pem) || own.rabbit_config_tls_inter_node) return { origin: pem.origin, value: keyIn(pem) };
  const password = own.rabbit_config_secret_settings['ssl_options.password'];
  const hasOwnPassword = 'management.ssl.password' in own.rabbit_config_secret_settings;
  if (own.rabbit_config_tls_management_port !== undefined && !password && !hasOwnPassword)
    throw inputError(`rabbit_config_tls_management_port needs the password of ${pem.origin}`, {
      next: 'put ssl_options.password in rabbit_config_secret_settings',
    });
  if (password ? !password.reveal().startsWith('encrypted:') : !isAdvancedManaged(own))
    return { origin: pem.origin, value: keyIn(pem, password) };
  warn(`only the broker can decrypt ${pem.origin}, so it was not compared with its certificate`);
  return undefined;
}

/** A bundle may have authorities that have expired, as long as one has not. */
function readAuthorities(own: Vars, warn: Warn): readonly X509Certificate[] {
  if (own.rabbit_config_tls_ca === undefined) return [];
  const pem = readPem('rabbit_config_tls_ca', own.rabbit_config_tls_ca);
  const all = certificatesIn(pem);
  const flaws = all.flatMap((each) => dateFlaws([each], `in ${pem.origin}`));
  const isNeeded = own.rabbit_config_tls_clients === 'require' || own.rabbit_config_tls_inter_node;
  const isUsable = !isNeeded || flaws.filter(({ isFatal }) => isFatal).length < all.length;
  report(isUsable ? flaws.map((flaw) => ({ ...flaw, isFatal: false })) : flaws, warn);
  return all;
}

/** Each node is server and client of all others, and of its own tools. */
function checkNode(
  { host, origin, chain, authorities: trusted }: Files,
  nodes: readonly Files[],
  warn: Warn,
): void {
  const [own] = chain;
  const refuse = (why: string) =>
    inputError(`the certificate in ${origin} can't be used for TLS between nodes`, {
      why,
      next: 'use a certificate that an authority in rabbit_config_tls_ca has signed for serverAuth and clientAuth, followed by its intermediates',
    });
  if (isSelfSigned(own)) throw refuse('it is self-signed, which Erlang does not accept');
  if (!hasPurpose(own, 'clientAuth')) throw refuse('it lacks the extended key usage clientAuth');
  // A node also sends the intermediates that its file of authorities has.
  const path = pathOf([...chain, ...trusted]);
  refuseWeak(path, `the chain of ${origin}`);
  report(
    path.flatMap((each) => dateFlaws([each], `in the chain of ${origin}`)).filter(({ isFatal }) => isFatal),
    warn,
  );
  for (const { host: other, authorities } of nodes)
    if (!path.some((each) => authorities.some((authority) => hasSigned(authority, each))))
      throw refuse(`no authority in rabbit_config_tls_ca of ${other.name} has signed it`);
  const names = [host.name, host.name.replace(/\..*/, ''), host.address];
  if (!names.some((name) => isValidFor(own, name)))
    warn(
      `the certificate in ${origin} is only for ${namesOf(own)}: the other nodes reject ${host.name} unless that is the host in its node's name`,
    );
}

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

/** Rejects a renewal after which the other nodes, and the broker's own tools, could no longer connect to a node. */
export const keepsNodeName: Gate = {
  name: "new certificates are valid for the nodes' names",
  at: ['preflight'],
  async check({ next, query }) {
    const hosts = next.filter(
      (host) => host.setting(configSettings, 'rabbit_config_tls_inter_node') && mayRun(host, BROKER_CONFIG),
    );
    const [nodes, deployed] = await Promise.all([
      query(hosts, askBroker),
      query(hosts, askCertificates(BROKER_CHAIN)),
    ]);
    return hosts.flatMap((host) => {
      const [node, [file]] = [nodes.get(host.name)?.node, brokerFiles(host)];
      const [installed] = readableCertificates(deployed.get(host.name) ?? '');
      if (node === undefined || file === undefined || installed === undefined) return [];
      const name = hostOfNode(node);
      return isValidFor(installed, name) && !isValidFor(certificatesIn(file)[0], name)
        ? `${file.origin} is not valid for ${name}, unlike the deployed certificate. The other nodes could no longer connect to ${node}: get a certificate with this name`
        : [];
    });
  },
};
