import assert from 'node:assert/strict';
import type { NoVars, RoleHost, StepContext } from '../../../../lib/index.ts';
import { askEvidence } from '../../../../roles/domain/rabbitmq/boot/evidence.ts';
import { rabbitStart } from '../../../../roles/operations/rabbit-start/index.ts';
import { context, down, known } from '../../domain/rabbitmq/nodes.ts';
import { a, b, c } from '../../domain/rabbitmq/views.ts';

describe('a start without a missing host', () => {
  it('forces only the broker that stopped last', async () => {
    const hosts = ['a', 'b'].map((name): RoleHost<NoVars> => ({ ...known(name, name), vars: {} }));
    const members = [a, b, c];
    const stopped = { unit: 'inactive', running: false, members, disc: members, store: 'mnesia' };
    const disks = new Map([
      ['a', { ...stopped, node: a, lastSeen: members }],
      ['b', { ...stopped, node: b, lastSeen: [b, c] }],
    ]);
    const ofBrokers = context(hosts, { a: down('a', members), b: down('b', members) }).context.query;
    const query = ((asked, fact) =>
      fact.name === askEvidence.name
        ? Promise.resolve(disks)
        : ofBrokers(asked, fact)) as StepContext<NoVars>['query'];
    const layout = await rabbitStart({ without: 'c' }).steps[1]?.(context(hosts, {}, { query }).context);
    const forced = hosts.filter((host) => layout?.(host).some(({ type }) => type === 'rabbit-boot-forced'));
    assert.deepEqual(
      forced.map(({ name }) => name),
      ['b'],
    );
  });
});
