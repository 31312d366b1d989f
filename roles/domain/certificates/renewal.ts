import type { X509Certificate } from 'node:crypto';
import { defineFact, type Fact, type Gate, type GateContext, type HostView, sh } from '../../../lib/index.ts';
import { mayRun, type Part } from '../role-parts.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { isValidFor } from './pair.ts';
import {
  asChains,
  hasSigned,
  isSelfSigned,
  type Pem,
  pathOf,
  readableCertificates,
  subjectOf,
} from './pem.ts';
import { hasSameRoot, isTrusted, rootName, systemRoots } from './roots.ts';

/** The file with a broker's certificate, on the host. */
export const BROKER_CERTIFICATE = '/etc/rabbitmq/tls/certificate.pem';
/** The file with which a broker verifies clients, and from which it completes its chain. */
export const BROKER_AUTHORITIES = '/etc/rabbitmq/tls/ca.pem';
export const BROKER_CHAIN = [BROKER_CERTIFICATE, BROKER_AUTHORITIES];

const NEW_ROOT = 'rabbit_tls_new_root';

/** The certificate files of a server. Both lists begin with the file that has the server's own certificate. */
interface Server {
  /** The tasks that write the files. */
  readonly part: Part;
  /** On the host. */
  readonly paths: readonly string[];
  /** The variable that allows an incomplete chain. */
  readonly override: string;
  allowsIncompleteChain(host: HostView): boolean;
  /** Whether a new certificate needs all names of the deployed one. */
  keepsNames(host: HostView, context: Pick<GateContext, 'group'>): boolean;
  /** From the variables; empty without TLS. */
  wanted(host: HostView): readonly Pem[];
  /** Those in `rabbit_config_tls_ca`. */
  authorities(host: HostView, context: Pick<GateContext, 'group'>): readonly X509Certificate[];
}

/** The certificates in these files, as PEM. Private keys stay on the host. */
export function askCertificates(paths: readonly string[]): Fact<string> {
  return defineFact({
    name: 'installed certificates',
    script: sh`sed -n '/^-----BEGIN .*CERTIFICATE-----/,/-----END /p' ${paths} 2>/dev/null || :`,
    parse: ({ stdout }) => stdout,
  });
}

/** Rejects a renewal after which current clients could no longer verify the server. */
export function safeRenewal(server: Server): Gate {
  return {
    name: 'new certificates have the roots, chains and names of the deployed ones',
    at: ['preflight'],
    async check(context) {
      const deployedOn = async (hosts: readonly HostView[]) =>
        [...(await context.query(hosts, askCertificates(server.paths))).values()].filter(Boolean);
      const reasons = context.next.map(async (host) => {
        const files = mayRun(host, server.part) ? server.wanted(host) : [];
        if (files[0] === undefined) return [];
        const [deployed = ''] = await deployedOn([host]);
        const installed = readableCertificates(deployed);
        const renewed = files.flatMap(({ text }) => readableCertificates(text));
        const issuer = droppedIssuer(installed, renewed);
        const isIncomplete = issuer !== undefined && !server.allowsIncompleteChain(host);
        // The clients of the other hosts also come to a new host.
        const isJoining = !deployed && host.setting(joinSettings, NEW_ROOT) === 'reject';
        const known = isJoining ? await deployedOn(context.playHosts) : [deployed];
        // With the override, clients have the intermediate certificates that the new chain lacks.
        const text = [...files.map((file) => file.text), ...(issuer ? [deployed] : [])].join('\n');
        const authorities = () => server.authorities(host, context);
        return [
          isIncomplete &&
            `${files[0].origin} lacks the certificate of the issuer ${issuer.replaceAll('\n', ', ')}, and would replace a chain with an intermediate certificate. Clients that trust only the root could no longer connect: append the issuer's certificate, as in fullchain.pem. If all clients have it, set ${server.override}: true`,
          server.keepsNames(host, context) && droppedNamesReason(deployed, files[0]),
          !isIncomplete && newRootReason(host, known, { ...files[0], text }, authorities),
        ].filter((reason) => typeof reason === 'string');
      });
      return [...new Set((await Promise.all(reasons)).flat())];
    },
  };
}

/**
 * Why clients that know the deployed certificates would not trust the new one.
 * @param deployed the chains that clients get now, as PEM
 */
export function newRootReason(
  host: HostView,
  deployed: readonly string[],
  { origin, text }: Pem,
  authorities: () => readonly X509Certificate[],
): string | undefined {
  const reaction = host.setting(joinSettings, NEW_ROOT);
  const [[renewed], known] = [
    asChains(readableCertificates(text)),
    deployed.map(readableCertificates).flatMap(asChains),
  ];
  const [installed] = known;
  if (reaction === 'allow' || !renewed || !installed) return undefined;
  if (known.some((chain) => hasSameRoot(chain, renewed)) || isTrusted(renewed, systemRoots()))
    return undefined;
  // A CA file that is replaced together with the certificate does not show that clients have had both roots.
  if (isTrusted(renewed, authorities()) && isTrusted(renewed, installed.slice(1))) return undefined;
  const [before, after] = [rootName(installed), rootName(renewed)];
  const change = `${origin} has another root than the deployed certificate: ${after} ${before === after ? 'with the same name, but another key or certificate' : `instead of ${before}`}. Clients that trust only the old root can't connect with it`;
  return `${change}: first give all clients both roots, and deploy both in rabbit_config_tls_ca with the old certificate. If they have the new root: -e ${NEW_ROOT}=allow`;
}

/** Why a certificate must not replace the deployed one, if it lacks some of its names. @param deployed as PEM */
export function droppedNamesReason(deployed: string, { origin, text }: Pem): string | undefined {
  const names = droppedNames(readableCertificates(deployed), readableCertificates(text));
  if (names.length === 0) return undefined;
  return `${origin} is not valid for ${names.join(', ')}, unlike the deployed certificate. Clients that use such a name could no longer connect: get a certificate with these names, or list the names that clients use in rabbit_clients_tls_names. To deploy it anyway: -e rabbit_clients_tls_allow_dropped_names=true`;
}

/** The host names and addresses for which only the installed certificate is valid. */
function droppedNames(
  [installed]: readonly X509Certificate[],
  [renewed]: readonly X509Certificate[],
): readonly string[] {
  if (installed === undefined || renewed === undefined) return [];
  const listed = `${installed.subjectAltName}, ${subjectOf(installed)}`;
  return [...new Set(listed.match(/(?<=(?:^|, )(?:DNS:|IP Address:|CN=))[\w*.:-]+(?=, |$)/g))].filter(
    (name) => isValidFor(installed, name) && !isValidFor(renewed, name),
  );
}

/** The name of the issuer at which the new chain ends too early. */
function droppedIssuer(
  [installed, ...installedIssuers]: readonly X509Certificate[],
  [renewed, ...renewedIssuers]: readonly X509Certificate[],
): string | undefined {
  if (installed === undefined || renewed === undefined) return undefined;
  const intermediates = pathOf([installed, ...installedIssuers])
    .slice(1)
    .filter((each) => !isSelfSigned(each));
  const last = pathOf([renewed, ...renewedIssuers]).at(-1) ?? renewed;
  const root = intermediates.at(-1)?.issuer;
  if (root === undefined || last.issuer === root || isSelfSigned(last)) return undefined;
  // Authorities rotate their intermediates, so a certificate without any chain is incomplete even if its issuer is new.
  return last === renewed || intermediates.some((each) => hasSigned(each, last)) ? last.issuer : undefined;
}
