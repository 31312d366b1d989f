import assert from 'node:assert/strict';
import { debug, type Task } from '../../../../../lib/index.ts';
import { isRescue } from '../../../../../lib/model/flow/block.ts';
import { rollingStep } from '../../../../../roles/domain/rolling/brokers/operation-step.ts';
import { isOnlyProxy } from '../../../../../roles/domain/rolling/brokers/proxies.ts';
import { knownHost } from '../../../../known-host.ts';
import { Sides } from './sides.ts';

describe('the step of a rolling operation', () => {
  let sides: Sides;
  beforeEach(() => {
    sides = new Sides(['a', 'b', 'c'], () => ({}));
  });

  async function tasksFor(...due: readonly string[]): Promise<readonly Task[]> {
    const { context, hosts } = sides.run(() => ({}));
    const layout = await rollingStep<string>({
      proxyGroup: 'proxies',
      due: async () => new Map(due.map((name) => [name, `upgrade ${name}`])),
      action: (title) => [debug('', { title })],
      after: [debug('', { title: 'record the upgrade' })],
    })(context);
    return hosts.flatMap(layout);
  }
  const titles = (tasks: readonly Task[], pattern: RegExp) =>
    tasks.flatMap(({ title }) => pattern.exec(title)?.[0] ?? []);

  it('changes only the brokers that are due, and records that after their test', async () => {
    assert.deepEqual(await tasksFor(), []);
    assert.deepEqual(titles(await tasksFor('b'), /.*upgrade.*|\w answers p/), [
      'upgrade b',
      'b answers p',
      'record the upgrade',
    ]);
  });

  it('restores the files of all other brokers if settings from an interrupted run fail', async () => {
    sides.unread.add('b');
    const rollback = (await tasksFor('b')).filter(isRescue);
    assert.deepEqual(
      rollback.flatMap(({ type, options }) => (type === 'rabbit-unread-taken-back' ? options.on : [])),
      ['a', 'c'],
    );
    assert.deepEqual(titles(rollback, /^start \w/), ['start b']);
  });

  it('restores no files if the broker has loaded its settings before', async () => {
    sides.unread.add('a');
    assert.deepEqual((await tasksFor('b')).filter(isRescue), []);
  });

  it('does not require a route that was broken before the operation', async () => {
    sides.runs.set('p', () => ({ haproxy_backend_port: 5999 }));
    assert.deepEqual(titles(await tasksFor('b'), /answers p/), []);
  });

  it('treats a host that is both a proxy and a broker as a broker', () => {
    assert.deepEqual(
      [['edge'], ['edge', 'brokers'], []].map((groups) => isOnlyProxy(knownHost('a', { groups }), 'edge')),
      [true, false, false],
    );
  });
});
