import { defineFact, defineTask, sh, type TaskType } from '../../../../lib/index.ts';
import {
  askServersOf,
  type Broker,
  parseServers,
  type Server,
  serverResources,
  setServersOf,
} from '../facts/servers.ts';
import { findSocket } from '../socket.ts';

/** Changes a broker's servers in all backends of a proxy from one state to the other. Servers in maintenance stay there. */
const typeFor = (
  name: string,
  from: 'ready' | 'drain',
  to: 'ready' | 'drain',
  title: (host: string) => string,
): TaskType<Broker, readonly Server[]> => ({
  name,
  title: (broker) => title(broker.name),
  // Without a resource, a server that was drained before can be put back.
  resources: (broker) => (to === 'drain' ? serverResources(broker.name, to) : []),
  fact: (broker) =>
    defineFact({
      name: `servers of ${broker.name} in HAProxy`,
      script: sh`${findSocket}
if [ -S "$socket" ]; then
${askServersOf(broker)}
else echo none; fi`,
      parse: (reply) => (reply.stdout === 'none' ? [] : parseServers(reply)),
    }),
  diff: (servers) =>
    servers
      .filter(({ state }) => state === from)
      .map(({ backend, state }) => ({ what: `server in ${backend}`, from: state, to })),
  apply: (broker) => setServersOf(broker, from, to),
});

/**
 * Drains a broker in a proxy: it gets no new clients, and existing connections stay open. Does nothing if HAProxy has
 * no such server.
 */
export const serverDrainedType = typeFor(
  'haproxy-server-drained',
  'ready',
  'drain',
  (host) => `no new clients for ${host}`,
);

export const serverDrained = defineTask(serverDrainedType);

/** Reverts {@link serverDrained}. */
export const serverReady = defineTask(
  typeFor('haproxy-server-ready', 'drain', 'ready', (host) => `new clients for ${host} again`),
);
