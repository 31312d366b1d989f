import { type Script, sh, type Task, until } from '../../../../lib/index.ts';
import {
  askServersOf,
  type Broker,
  parseServers,
  type Server,
  serverResources,
  setServersOf,
} from '../../haproxy/facts/servers.ts';
import { isServiceBackend, serverName } from '../../haproxy/names.ts';
import type { Component } from '../../markers/out-of-service.ts';

// A HAProxy that doesn't run sends no clients to the broker, and forgets the state of its servers.
const probeOf = (broker: Broker): Script => sh`( ${askServersOf(broker)} ) 2>/dev/null || :`;

/** A broker's servers in a proxy. When they are drained, they get no new connections. Their tasks run on the proxy. */
export function serverBehind(broker: Broker): Component {
  const set = (from: 'ready' | 'drain', to: 'ready' | 'drain'): Script =>
    sh`( ${setServersOf(broker, from, to)} ) || [ $? -eq 69 ]`;
  return {
    id: `server-${serverName(broker.name)}`,
    title: `${serverName(broker.name)} behind HAProxy`,
    resources: serverResources(broker.name, 'drain'),
    probe: probeOf(broker),
    read(text) {
      const servers = serversIn(text);
      if (servers.length === 0) return 'none';
      return servers.some(({ state }) => state === 'ready') ? 'in' : 'out';
    },
    remove: set('ready', 'drain'),
    restore: set('drain', 'ready'),
  };
}

/** Waits until a proxy sends clients to the broker. Doesn't wait if HAProxy doesn't run or doesn't have the server. */
export function seenUp(broker: Broker, proxy: string): Task {
  return until(
    {
      that: `the HAProxy of ${proxy} sees ${broker.name} up`,
      probe: probeOf(broker),
      holds({ stdout }) {
        // The plugin of a service may be gone with its port. If not, `othersServe` waits for it before the next broker.
        const waiting = serversIn(stdout).find(
          ({ backend, up, state }) => !(up || isServiceBackend(backend)) || state !== 'ready',
        );
        return !waiting || `it is ${waiting.up ? 'up' : 'down'}, and its state is ${waiting.state}`;
      },
      within: 120,
      every: 0.2,
      next: `see why with ts-play status.ts, and on ${proxy}: journalctl -u haproxy. If a changed setting is the cause, correct it before you run this again`,
    },
    { on: proxy },
  );
}

/** Empty if HAProxy doesn't run or doesn't have the broker. */
export function serversIn(text: string): readonly Server[] {
  return text.trim() === '' ? [] : parseServers({ code: 0, stdout: text, stderr: '' });
}
