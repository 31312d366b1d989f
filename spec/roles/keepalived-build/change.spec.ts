import assert from 'node:assert/strict';
import type { Pending } from '../../../lib/index.ts';
import { takeOut } from '../../../roles/domain/markers/out-of-service.ts';
import { keepalived } from '../../../roles/domain/rolling/brokers/components.ts';
import { keepalivedChange } from '../../../roles/keepalived-build/change.ts';
import { context } from '../domain/rabbitmq/nodes.ts';
import { holder, proxies } from './hosts.ts';

/** The tasks that stop Keepalived on an active proxy and on a standby. */
async function stopsAfter(pending: readonly Pending[]) {
  const host = holder(proxies[0]);
  const proxy = { host, tasks: [], differing: [], isRunning: true, isUnfinished: true, isDrained: false };
  const change = await keepalivedChange(
    context([host], {}, { check: true, pending: () => pending }).context,
    [proxy],
  );
  return [['192.0.2.200'], []].map((vips) =>
    (change.cycleOf(proxy, vips).drain ?? []).map(({ title }) => title),
  );
}

describe('the dry run of a change that stops the standby Keepalived', () => {
  it('does not stop the active proxy', async () => {
    assert.deepEqual(await stopsAfter([]), [[], ['take out keepalived']]);
  });

  it('allows for either proxy to be the standby after a restart of the brokers', async () => {
    const { title, resources } = takeOut(keepalived);
    const stops = await stopsAfter([{ task: title, resources }]);
    assert.deepEqual(stops, [['take out keepalived'], ['take out keepalived']]);
  });
});
