import { withHosts } from '../domain/per-host.ts';
import { unpackagedText } from '../domain/rabbitmq/facts/unpackaged.ts';
import type { Front } from './proxies/facts.ts';
import type { Seen } from './seen.ts';

/** The versions of all programs, and how each is installed. Hosts with the same ones share a line. */
export function versionsOf(
  { software, fronts, brokers: nodes }: Seen,
  brokers: readonly string[],
): readonly string[] {
  const products = brokers.flatMap((host) => {
    const { broker, erlang, isErlangPackaged = false } = software.get(host) ?? {};
    const { foreign: unpackaged, live } = nodes.get(host) ?? {};
    const installed = broker ? `${broker.version} from a ${broker.from}` : 'without a package';
    const own = unpackaged && live ? `${live.version} ${unpackagedText(unpackaged)}` : installed;
    const beam = erlang ?? 'of an unknown version';
    return software.has(host)
      ? [
          [
            host,
            `RabbitMQ ${own}, Erlang ${beam} ${isErlangPackaged ? 'from' : 'without'} a package`,
          ] as const,
        ]
      : [];
  });
  const proxies = [...fronts].flatMap(([host, { haproxy, keepalived }]) => {
    const found = [programOf('HAProxy', haproxy), programOf('Keepalived', keepalived)].flat();
    return found.length === 0 ? [] : [[host, found.join(', ')] as const];
  });
  return withHosts([...products, ...proxies]);
}

function programOf(name: string, front: Front | undefined): readonly string[] {
  return front ? [`${name} ${front.version ?? 'of an unknown version'} (${front.program})`] : [];
}
