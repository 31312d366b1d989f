import { type Section, serversIn } from '../../domain/haproxy/parse.ts';

/** The section that accepts the clients, and the one with the brokers. With `listen` they are the same. */
export interface Pair {
  readonly front: Section;
  readonly back: Section;
}

const AMQP_PORTS: readonly (number | undefined)[] = [5671, 5672];

/**
 * The pair whose servers are brokers, at their AMQP port if possible: others are for the management API.
 * @param isBroker whether a broker has this address
 */
export function brokerPair(
  sections: readonly Section[],
  isBroker: (address: string) => boolean,
): Pair | undefined {
  const ranked = sections.flatMap((back) => {
    const servers = serversIn(back.lines).filter(({ address }) => isBroker(address));
    const front = back.kind === 'listen' ? back : frontOf(back, sections);
    if (servers.length === 0 || front === undefined) return [];
    const amqp = servers.filter(({ port }) => AMQP_PORTS.includes(port)).length;
    return [{ front, back, rank: amqp * 1000 + servers.length }];
  });
  return ranked.toSorted((a, b) => b.rank - a.rank)[0];
}

function frontOf({ kind, name }: Section, sections: readonly Section[]): Section | undefined {
  const uses = (keyword: string) =>
    sections.find(({ lines }) => lines.some((line) => `${line} `.startsWith(`${keyword} ${name} `)));
  return kind === 'backend' ? (uses('default_backend') ?? uses('use_backend')) : undefined;
}
