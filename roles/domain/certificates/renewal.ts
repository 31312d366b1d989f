import type { X509Certificate } from 'node:crypto';
import { defineFact, type Fact, type Gate, type HostView, sh } from '../../../lib/index.ts';
import { mayRun, type Part } from '../role-parts.ts';
import { hasSigned, isSelfSigned, pathOf } from './chain.ts';
import { type Pem, readableCertificates } from './pem.ts';

/** The certificate files of a server. Both lists begin with the file that has the server's own certificate. */
interface Server {
  /** The tasks that write the files. */
  readonly part: Part;
  /** On the host. */
  readonly paths: readonly string[];
  /** The variable that turns this check off. */
  readonly override: string;
  /** From the variables; empty without TLS, and with the override. */
  wanted(host: HostView): readonly Pem[];
}

/** The certificates in these files, as PEM. Private keys stay on the host. */
export function askCertificates(paths: readonly string[]): Fact<string> {
  return defineFact({
    name: 'installed certificates',
    script: sh`sed -n '/^-----BEGIN .*CERTIFICATE-----/,/-----END /p' ${paths} 2>/dev/null || :`,
    parse: ({ stdout }) => stdout,
  });
}

/** Rejects a renewal after which clients that trust only the root certificate could no longer verify the server. */
export function keepsIntermediates({ part, paths, override, wanted }: Server): Gate {
  return {
    name: 'new certificates have their intermediate certificates',
    at: ['preflight'],
    async check({ next, query }) {
      const reasons = next.map(async (host) => {
        const files = mayRun(host, part) ? wanted(host) : [];
        if (files[0] === undefined) return [];
        const installed = (await query([host], askCertificates(paths))).get(host.name) ?? '';
        const issuer = droppedIssuer(
          readableCertificates(installed),
          files.flatMap(({ text }) => readableCertificates(text)),
        );
        return issuer === undefined
          ? []
          : `${files[0].origin} lacks the certificate of the issuer ${issuer.replaceAll('\n', ', ')}, and would replace a chain with an intermediate certificate. Clients that trust only the root could no longer connect: append the issuer's certificate, as in fullchain.pem. If all clients have it, set ${override}: true`;
      });
      return [...new Set((await Promise.all(reasons)).flat())];
    },
  };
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
