import type { X509Certificate } from 'node:crypto';
import { type Chain, isSelfSigned, pathOf, subjectOf } from './pem.ts';

/** What is wrong with a certificate, as one sentence. */
export interface Flaw {
  readonly text: string;
  /** Clients that verify certificates refuse it now. */
  readonly isFatal: boolean;
}

const DAY = 86_400_000;
/** How long before its end a certificate is mentioned. */
const NOTICE = 30 * DAY;
/** How far the clock of an issuer may be ahead. */
const SKEW = 300_000;

/**
 * The certificates of a chain that are not valid now, or end soon. Beyond the first one and its intermediate, that is not fatal:
 * clients may have a newer root.
 * @param place as in `at 192.0.2.200:5671`
 */
export function dateFlaws(chain: Chain, place: string): readonly Flaw[] {
  return pathOf(chain).flatMap((each, depth) => {
    const flaw = dateFlaw(each, `the ${depth > 0 ? "issuer's " : ''}certificate ${subjectOf(each)} ${place}`);
    const isNeeded = depth === 0 || (depth === 1 && !isSelfSigned(each));
    return flaw ? [{ ...flaw, isFatal: flaw.isFatal && isNeeded }] : [];
  });
}

/** @param title the subject of the sentence */
export function dateFlaw(
  { validFrom = '', validTo }: Pick<X509Certificate, 'validTo'> & { readonly validFrom?: string },
  title: string,
): Flaw | undefined {
  const left = Date.parse(validTo) - Date.now();
  if (left < 0) return { text: `${title} has expired on ${timeOf(validTo)}`, isFatal: true };
  if (Date.parse(validFrom) > Date.now() + SKEW)
    return { text: `${title} is not valid before ${timeOf(validFrom)}`, isFatal: true };
  if (!(left <= NOTICE)) return undefined;
  const days = Math.ceil(left / DAY);
  return {
    text: `${title} expires within ${days} ${days === 1 ? 'day' : 'days'}, on ${timeOf(validTo)}`,
    isFatal: false,
  };
}

/** As in `2027-01-31 12:00 UTC`. @param printed as OpenSSL prints it */
export function timeOf(printed: string): string {
  return `${new Date(printed).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
