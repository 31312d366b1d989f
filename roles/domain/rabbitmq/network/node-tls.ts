import type { X509Certificate } from 'node:crypto';
import { defineFact, sh } from '../../../../lib/index.ts';
import { dateFlaw } from '../../certificates/dates.ts';
import { asChains, pathOf, readableCertificates, subjectOf } from '../../certificates/pem.ts';
import { askCertificates } from '../../certificates/renewal.ts';

const DIRECTORY = '/etc/rabbitmq';

/** A node's certificates as PEM, or false without TLS between nodes. */
export type NodeTls = false | { readonly chain: string; readonly authorities: string };

export const askNodeTls = defineFact<NodeTls>({
  name: 'certificates for TLS between nodes',
  script: sh`if grep -qsF ${DIRECTORY}/inter_node_tls.config ${DIRECTORY}/rabbitmq-env.conf; then
  ${askCertificates([`${DIRECTORY}/tls/certificate.pem`]).script}
  echo '== authorities'
  ${askCertificates([`${DIRECTORY}/tls/ca.pem`]).script}
fi`,
  parse({ stdout }) {
    const [chain = '', authorities] = stdout.split('== authorities').map(normalized);
    return authorities !== undefined && { chain, authorities };
  },
});

/** Only the certificates of a PEM text. */
export function normalized(pem: string): string {
  return readableCertificates(pem).join('');
}

/** A clause about the certificate in a node's chain that is not valid now. Other nodes and the tools verify the whole chain. */
export function expiryOf(tls: NodeTls | undefined): string | undefined {
  return nodePath(tls)
    .map((each) => dateFlaw(each, `the certificate ${subjectOf(each)} for TLS between nodes`))
    .find((flaw) => flaw?.isFatal)?.text;
}

/** The node's certificate and its issuers; empty without TLS. */
export function nodePath(tls: NodeTls | undefined): readonly X509Certificate[] {
  return tls ? asChains(readableCertificates(tls.chain + tls.authorities)).flatMap(pathOf) : [];
}
