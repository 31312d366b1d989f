import assert from 'node:assert/strict';
import type {
  ClusterState,
  ObservedClient,
} from '../../../../roles/domain/migration/report/cluster-state.ts';
import { evaluate } from '../../../../roles/domain/migration/report/evaluate.ts';
import { restPlay } from '../../../../roles/operations/rabbit-blue-green/finish.ts';
import { pausePlay } from '../../../../roles/operations/rabbit-blue-green/pause.ts';
import { prepared } from '../../../../roles/operations/rabbit-blue-green/prepare.ts';
import { stageOf } from '../../../../roles/operations/rabbit-blue-green/stage.ts';
import { reconnects, straysAmong } from '../../../../roles/operations/rabbit-blue-green/strays.ts';
import { queue } from '../../domain/migration/surveyed.ts';
import { entities } from '../../domain/rabbitmq/entity-state.ts';
import { type Clusters, clusterStateWith, simulation } from './clusters.ts';

const params = { accept: [], classic: [], shortest_pause: false, back: false };
const client = (peer: string, protocol = 'AMQP 0-9-1'): ObservedClient => ({
  ...{ vhost: '/', user: 'app', label: null, product: null, frameMax: 0, consumers: [] },
  ...{ peer, protocol },
});

describe('clients that the switch does not reach', () => {
  it('are those past the proxies and those of other protocols, but no shovels', () => {
    const clients = [client('p1'), client('far'), client('p1', 'STOMP'), client('unknown', 'Direct')];
    assert.deepEqual(straysAmong(clients, ['p1']), ['app from far (AMQP 0-9-1)', 'app from p1 (STOMP)']);
    assert.deepEqual(straysAmong(clients, ['p1'], ['stomp']), ['app from far (AMQP 0-9-1)']);
    assert.deepEqual(straysAmong(clients, undefined), ['app from p1 (STOMP)']);
  });

  async function pause(details: NonNullable<Clusters['details']>, accept: readonly string[] = []) {
    const made = simulation({ details, surveys: { old: { clients: [client('far')] } } });
    const clusterState = clusterStateWith();
    const target = {
      ...clusterState,
      vhosts: undefined,
      way: 'blue-green',
      proxies: ['p1'],
      classic: [],
      accept,
    } as const;
    const old = { clusterState, entities: entities(), terms: [], evaluation: evaluate(clusterState, target) };
    made.context.handOff(prepared, { old, target, defined: [], copied: [] });
    await made.run([pausePlay(params)]);
    return (await stageOf(made.context))?.details.strays;
  }

  it('stop the run before the pause if they have come since the report', () =>
    assert.rejects(pause({ stage: 'preparing' }), { why: /--accept client:app/ }));

  it('are recorded if they are accepted, or if clients wait already', async () => {
    assert.deepEqual(await pause({ stage: 'preparing' }, ['client:app']), ['app from far (AMQP 0-9-1)']);
    assert.deepEqual(await pause({ stage: 'holding', strays: ['one'] }), [
      'one',
      'app from far (AMQP 0-9-1)',
    ]);
  });

  it('get some time to return', async () => {
    const looks = async (returnsAt: number) => {
      let count = 0;
      const clientsNow = async () => (++count === returnsAt ? [client('far')] : []);
      await reconnects(clientsNow, async () => {});
      return count;
    };
    assert.deepEqual([await looks(2), await looks(0)], [2, 5]);
  });
});

describe('the end of blue-green.ts', () => {
  async function end(old: Partial<ClusterState>) {
    const made = simulation({ details: { stage: 'switching', heldAt: 'then' }, surveys: { old } });
    await made.run([restPlay(params)]);
    return made.reports.join();
  }

  it('says to stop an old cluster that has neither clients nor messages', async () =>
    assert.match(await end({ queues: [queue('q')] }), /Stop it/));

  for (const protocol of ['AMQP 0-9-1', 'STOMP', 'MQTT', 'AMQP 1.0', 'Direct']) {
    it(`fails while it has a client of ${protocol}`, () =>
      assert.rejects(
        end({ clients: [client('p1', protocol)] }),
        /clients still use the old cluster.*app from p1/,
      ));
  }

  it('fails while messages arrive there', () =>
    assert.rejects(end({ queues: [queue('q', { messages: 1 })] }), /messages still arrive .* q/));

  it('says to keep it while it has messages that can not move', async () => {
    const text = await end({ queues: [queue('log', { type: 'stream', messages: 1 })] });
    assert.match(text, /Keep it for now: .*: log/);
    assert.doesNotMatch(text, /stop/i);
  });
});
