import { type Change, defineFact, defineTask, type Fact, sh } from '../../../../lib/index.ts';
import { type AdminState, askServers, parseServers, serverResources, setServer } from '../facts/servers.ts';
import { BACKEND, serverName } from '../names.ts';
import { parseStat } from '../parse.ts';
import { answerOf, socketCommand } from '../socket.ts';

/** One server's state in the running HAProxy. */
export interface ServerStateWant {
  /** The name of the backend. Default: the one of the role haproxy-build. */
  readonly backend?: string | undefined;
  /** The host's inventory name. */
  readonly server: string;
  readonly state: AdminState;
}

/** As HAProxy reports it; `unknown` when its configuration has no such server. */
export type ServerStateNow = AdminState | 'unknown';

/** Disables or enables a backend server in the running HAProxy. A reload enables the server again. */
export const serverState = defineTask<ServerStateWant, ServerStateNow>({
  name: 'server-state',
  title: ({ server, state }) => `${server} is ${state} in HAProxy`,
  resources: (want) => serverResources(want.server, want.state, backendOf(want)),
  validate(want) {
    if (!/^[A-Za-z0-9_.:-]+$/.test(backendOf(want)))
      throw new Error(`'${backendOf(want)}' is not a valid backend name`);
  },
  fact: (want) =>
    defineFact({
      name: `state of ${want.server} in HAProxy`,
      script: askServers(backendOf(want)),
      parse: (reply) =>
        parseServers(reply).find(({ name }) => name === serverName(want.server))?.state ?? 'unknown',
    }),
  diff,
  apply: ({ server, state, ...want }) => setServer(backendOf(want), server, state),
});

/** A fact that counts the client connections to each backend server. The keys are the server names in HAProxy. */
export function sessionsFact(backend: string = BACKEND): Fact<ReadonlyMap<string, number>> {
  return defineFact({
    name: `connections through HAProxy to ${backend}`,
    fresh: true,
    script: socketCommand(sh`show stat ${backend} 4 -1`),
    parse: (reply) =>
      new Map(
        parseStat(answerOf(reply)).flatMap(({ svname, scur }) => (svname ? [[svname, Number(scur)]] : [])),
      ),
  });
}

function backendOf({ backend = BACKEND }: Pick<ServerStateWant, 'backend'>): string {
  return backend;
}

function diff(now: ServerStateNow, { server, state }: ServerStateWant): readonly Change[] {
  if (now === 'unknown') {
    // A server that does not exist gets no clients.
    if (state !== 'ready') return [];
    throw new Error(`HAProxy has no server ${serverName(server)}`);
  }
  return now === state ? [] : [{ what: 'state', from: now, to: state }];
}
