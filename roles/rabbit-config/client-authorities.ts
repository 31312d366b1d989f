import { X509Certificate } from 'node:crypto';
import type { Gate, GateContext, HostView } from '../../lib/index.ts';
import { hasSigned, isSelfSigned, readableCertificates, subjectOf } from '../domain/certificates/pem.ts';
import { askCertificates, BROKER_AUTHORITIES } from '../domain/certificates/renewal.ts';
import { few } from '../domain/few.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { BROKER_CONFIG, mayRun } from '../domain/role-parts.ts';
import { authoritiesOf } from '../domain/routes/client-ports.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';

type Certificates = readonly X509Certificate[];

const OVERRIDE = 'rabbit_config_tls_allow_removed_ca';

const askClients = brokerReader<[], readonly string[]>('client_certificates:connected', {
  name: 'certificates of connected clients',
  timeLimit: 120,
});

/** Rejects a file of authorities with which a client that is connected now could not connect again. */
export const keepsClientAuthorities: Gate = {
  name: 'the brokers keep the authorities of connected clients',
  at: ['preflight'],
  async check(context) {
    const reasons = context.next.filter(isProtected).map((host) => reasonsOf(host, context));
    return [...new Set((await Promise.all(reasons)).flat())];
  },
};

function isProtected(host: HostView): boolean {
  const verifiesClients =
    host.setting(configSettings, 'rabbit_config_tls_clients') !== 'ignore' ||
    Object.values(host.setting(configSettings, 'rabbit_config_settings')).includes('verify_peer');
  return (
    verifiesClients &&
    host.setting(configSettings, 'rabbit_config_tls_ca') !== undefined &&
    !host.setting(configSettings, OVERRIDE) &&
    mayRun(host, BROKER_CONFIG)
  );
}

async function reasonsOf(host: HostView, { query, playHosts }: GateContext): Promise<readonly string[]> {
  const files = await query(playHosts, askCertificates([BROKER_AUTHORITIES]));
  // The clients of the other hosts also come to a new host.
  const deployed = readableCertificates(files.get(host.name) || [...files.values()].join('\n'));
  const wanted = authoritiesOf([host]);
  const removed = deployed.filter(
    (each) => isCurrent(each) && !wanted.some((other) => isSameAuthority(each, other)),
  );
  if (removed.length === 0) return [];
  const what = `rabbit_config_tls_ca loses ${few([...new Set(removed.map(subjectOf))])}`;
  const override = `-e ${OVERRIDE}=true`;
  const answers = [...(await query(playHosts, askClients.answer()))];
  const unanswered = answers.flatMap(([name, answer]) =>
    'why' in answer
      ? `${what}, but the broker on ${name} does not say which clients need that (${answer.why}): repair it first, or pass ${override}`
      : [],
  );
  const clients = [...new Set(answers.flatMap(([, { value = [] }]) => value))]
    .map((raw) => new X509Certificate(Buffer.from(raw, 'base64')))
    .filter((client) => !isVerified(client, wanted));
  const lockedOut = clients.filter((client) => isVerified(client, deployed));
  // The broker does not keep the intermediate certificates that a client has sent.
  const doubtful = clients.filter((client) => !lockedOut.includes(client));
  return [
    ...unanswered,
    ...(lockedOut.length > 0
      ? [
          `${what}, so these connected clients could not connect again: ${few(lockedOut.map(subjectOf))}. First let them reconnect with new certificates. To lock them out: ${override}`,
        ]
      : []),
    ...(doubtful.length > 0
      ? [
          `${what}, which these connected clients may need: ${few(doubtful.map(subjectOf))}. Add the intermediate certificates of ${few([...new Set(doubtful.map(({ issuer }) => issuer.replaceAll('\n', ', ')))])} to the file, to show that they lead to a root that stays. Or pass ${override}`,
        ]
      : []),
  ];
}

function isCurrent({ validToDate }: X509Certificate): boolean {
  return validToDate.getTime() > Date.now();
}

/** A renewed authority with the same name and key verifies the same certificates. */
function isSameAuthority(one: X509Certificate, other: X509Certificate): boolean {
  return (
    one.subject === other.subject &&
    one.issuer === other.issuer &&
    one.publicKey.equals(other.publicKey) &&
    isCurrent(other)
  );
}

/** Whether these authorities lead from a certificate to one of their roots. Erlang trusts no intermediate on its own. */
function isVerified(certificate: X509Certificate, authorities: Certificates): boolean {
  if (isSelfSigned(certificate)) return authorities.some(({ raw }) => raw.equals(certificate.raw));
  return authorities.some(
    (issuer) =>
      isCurrent(issuer) &&
      hasSigned(issuer, certificate) &&
      (isSelfSigned(issuer) ||
        isVerified(
          issuer,
          authorities.filter((each) => each !== issuer),
        )),
  );
}
