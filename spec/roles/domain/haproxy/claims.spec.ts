import assert from 'node:assert/strict';
import type { Task } from '../../../../lib/index.ts';
import { ResourceBook } from '../../../../lib/run/predict/resource-book.ts';
import type { Broker } from '../../../../roles/domain/haproxy/facts/servers.ts';
import { serverDrained } from '../../../../roles/domain/haproxy/tasks/server-drained.ts';
import { serverState } from '../../../../roles/domain/haproxy/tasks/server-state.ts';
import { putBack, takeOut } from '../../../../roles/domain/markers/out-of-service.ts';
import { serverBehind } from '../../../../roles/domain/rolling/brokers/server.ts';

const broker = (name: string): Broker => ({ name, address: name, port: 5672 });
const claim = (...tasks: readonly Task[]) => new ResourceBook().add(tasks);

describe('the state of a server in HAProxy that several tasks set', () => {
  // The second name is different in HAProxy.
  for (const host of ['mq1', 'mq1:rack']) {
    const ready = serverState({ server: host, state: 'ready' });
    const drained = serverDrained(broker(host));
    const out = takeOut(serverBehind(broker(host)));

    it(`can't be ready in one task and drained in another: ${host}`, () => {
      for (const other of [drained, out, serverState({ server: host, state: 'drain' })]) {
        assert.throws(() => claim(ready, other), /two tasks want different states of haproxy server .*mq1/);
      }
    });

    it(`can be drained in all tasks, and put back later: ${host}`, () => {
      claim(drained, out, serverState({ server: host, state: 'drain' }), putBack(serverBehind(broker(host))));
    });
  }

  it('is independent of other hosts and backends', () => {
    claim(
      serverState({ server: 'mq1', state: 'ready' }),
      serverDrained(broker('mq2')),
      serverState({ server: 'mq1', state: 'drain', backend: 'other' }),
    );
  });
});
