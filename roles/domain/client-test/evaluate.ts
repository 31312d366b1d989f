import { X509Certificate } from 'node:crypto';
import { dateFlaws, timeOf } from '../certificates/dates.ts';
import { asChains, type Chain, subjectOf } from '../certificates/pem.ts';
import { attempt } from '../errors.ts';
import { few } from '../few.ts';
import type { Visit } from './visits.ts';

/** What came of all connections to one port. */
export interface Verdict {
  /** As in `192.0.2.200:5673`, or `port 5672 of mq1`. */
  readonly place: string;
  readonly protocol: Visit['protocol'];
  readonly isLoggedIn: boolean;
  /** What it serves. */
  readonly certificates: readonly { readonly subject: string; readonly ends: string }[];
  readonly findings: readonly Finding[];
}

export interface Finding {
  /** `broken`: clients fail. `doubt`: some may, or it could not be tried. `expiry`: they will. */
  readonly kind: 'broken' | 'doubt' | 'expiry';
  readonly text: string;
  /** What to do if clients fail. */
  readonly next?: string;
}

/** What the hosts have seen at one port. */
export interface Tried extends Pick<Verdict, 'place' | 'protocol'> {
  readonly visits: ReadonlyMap<string, Visit>;
  /** Whether the port has to be there although no broker reaches it: no firewall or route explains that. */
  readonly isDead: boolean;
  /** Whether a run has just installed the certificate of the inventory there. */
  readonly isCurrent: boolean;
}

export const PROTOCOLS = {
  amqp: 'AMQP',
  mqtt: 'MQTT',
  stomp: 'STOMP',
  stream: 'stream',
  management: 'management',
} as const;

export const RENEW = 'replace the certificate file that the inventory names, and run ts-play site.ts';

export function isReached({ failure }: Visit): boolean {
  return failure?.stage !== 'route' && failure?.stage !== 'port';
}

export function evaluate(tried: Tried): Verdict {
  const { place, protocol, visits } = tried;
  const all = [...visits.values()];
  const chains = [...new Map(all.map(({ chain }) => [chain.join(), chain])).values()].flatMap(parsed);
  const dates = chains.flatMap((chain) => dateFlaws(chain, `at ${place}`));
  return {
    place,
    protocol,
    isLoggedIn: all.some(({ isLoggedIn }) => isLoggedIn),
    certificates: chains.map(([own]) => ({ subject: subjectOf(own), ends: timeOf(own.validTo) })),
    findings: [
      ...failures(tried),
      ...dates.map(
        ({ text, isFatal }): Finding => ({ kind: isFatal ? 'broken' : 'expiry', text, next: RENEW }),
      ),
    ],
  };
}

function parsed(chain: readonly string[]): readonly Chain[] {
  return asChains(
    chain.flatMap((each) => attempt(() => new X509Certificate(Buffer.from(each, 'base64'))) ?? []),
  );
}

function failures({ place, protocol, visits, isDead, isCurrent }: Tried): readonly Finding[] {
  const clients = `${PROTOCOLS[protocol]} clients`;
  const at = (...stages: readonly string[]) => {
    const failed = [...visits].flatMap(([host, { failure }]) =>
      failure && stages.includes(failure.stage) ? [{ host, why: failure.why }] : [],
    );
    const why = [...new Set(failed.map((each) => each.why))].join(', ');
    return failed.length > 0 ? { hosts: few(failed.map(({ host }) => host)), why } : undefined;
  };
  const [cutOff, tls, other, answer] = [at('route', 'port'), at('tls'), at('certificate'), at('answer')];
  const found: readonly (Finding | undefined)[] = [
    cutOff && {
      kind: isDead ? 'broken' : 'doubt',
      text: `${clients} on ${cutOff.hosts} can't connect to ${place} (${cutOff.why})${isDead ? '' : ': check firewalls and routes'}`,
      next: 'run ts-play site.ts to configure the listener; if it changes nothing, look for a failed bind in the log of the broker or proxy',
    },
    tls && {
      kind: 'broken',
      text: `the TLS handshake of ${clients} fails at ${place} (${tls.why})`,
      next: 'correct the certificate, its key or the password of the key in the inventory, and run ts-play site.ts',
    },
    other && {
      kind: isCurrent ? 'broken' : 'doubt',
      text: `the certificate at ${place} differs from the certificate in the inventory, so no login was tried there`,
    },
    at('listener') && {
      kind: 'broken',
      text: `the broker could not open ${place} for ${clients}`,
      next: 'free the port (ss -ltnp shows its program), and run ts-play restart-rolling.ts',
    },
    answer && {
      kind: 'broken',
      text: `${clients} can't log in at ${place} (${answer.why})`,
      next: "the broker's log has the reason: correct the password or the permissions of the user in the inventory, and run ts-play site.ts",
    },
  ];
  return found.filter((each) => each !== undefined);
}
