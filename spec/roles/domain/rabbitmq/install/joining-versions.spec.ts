import assert from 'node:assert/strict';
import type { GateContext } from '../../../../../lib/index.ts';
import { compatibleVersions } from '../../../../../roles/domain/rabbitmq/install/gate.ts';
import type { Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { down, known, running } from '../nodes.ts';

const members = ['rabbit@a', 'rabbit@b', 'rabbit@c'];

/** The reasons for host a, while b and c run `version`. @param stdout the answer of a about its packages */
async function reasons(version: string, a: Snapshot, stdout = '', vars = {}): Promise<string> {
  const live = { version, members, up: members.slice(1) };
  const nodes = new Map(Object.entries({ a, b: running('b', live), c: running('c', live) }));
  const hosts = [...nodes.keys()].map((name) => known(name, name, vars));
  const query = async (...[, fact]: Parameters<GateContext['query']>) =>
    fact.name === 'state of the broker'
      ? nodes
      : new Map([['a', fact.parse({ code: 0, stdout, stderr: '' })]]);
  return (
    await compatibleVersions.check({ next: hosts, playHosts: hosts, query } as unknown as GateContext)
  ).join();
}

describe('the version check before a node joins', () => {
  const REJECTED = /^a: its RabbitMQ 4\.0\.5 can't run in one cluster with RabbitMQ 3\.10\.8 on b;/;

  it('rejects an incompatible version that is running, installed, offered or requested', async () => {
    assert.match(await reasons('3.10.8', running('a', { version: '4.0.5' })), REJECTED);
    assert.match(await reasons('3.10.8', down('a'), 'package=4.0.5-6'), REJECTED);
    assert.match(await reasons('3.10.8', down('a'), 'Inst rabbitmq-server (4.0.5-6 Debian)'), REJECTED);
    assert.match(await reasons('3.10.8', down('a'), '', { rabbit_version: '4.0.5' }), REJECTED);
  });

  it('accepts the same series and the next series', async () => {
    for (const version of ['4.0.1', '4.1.3'])
      assert.equal(await reasons('4.0.5', running('a', { version })), '');
  });

  it('accepts the previous series only for a member', async () => {
    const stopped = { ...down('a'), disk: { ...down('a').disk, present: true, members } };
    assert.equal(await reasons('4.1.3', stopped, 'package=4.0.5-1'), '');
    assert.match(await reasons('4.1.3', running('a', { version: '4.0.5' })), /can't run in one cluster/);
  });

  it('quotes the log of a broker whose data is too old', async () => {
    const failing = 'Feature flags: `x`: required feature flag not enabled!';
    assert.match(
      await reasons('3.10.8', { ...down('a'), unit: 'activating', failing }),
      /The log says: "Feature flags/,
    );
  });
});
