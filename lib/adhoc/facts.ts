import { hostFacts } from '../facts/host-facts.ts';
import type { HostFacts } from '../model/fact-types.ts';
import type { HostWork } from '../run/prepare/work.ts';
import { failedError } from '../util/errors.ts';
import type { FactsCache } from './facts-cache.ts';

/**
 * Reads the facts of each host.
 * @param found receives the facts by host
 * @param cache a host whose facts are in it is not contacted
 */
export function factsWork(found: Map<string, HostFacts>, cache?: FactsCache): HostWork {
  return {
    title: 'facts',
    async run({ host, session }) {
      const known = await cache?.read(host);
      if (known !== undefined) {
        found.set(host.name, known);
        return { status: 'ok' };
      }
      const [answer] = await (await session()).ask([hostFacts], { fresh: true });
      if (typeof answer !== 'object') throw failedError('reading the facts timed out');
      const facts = hostFacts.parse(answer);
      found.set(host.name, facts);
      cache?.write(host, facts);
      return { status: 'ok' };
    },
  };
}
