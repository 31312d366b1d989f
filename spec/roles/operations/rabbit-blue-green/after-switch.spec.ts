import assert from 'node:assert/strict';
import type { Gate } from '../../../../lib/index.ts';
import { noSwitch } from '../../../../roles/domain/migration/progress/switch.ts';
import { reportPlay } from '../../../../roles/operations/rabbit-blue-green/report.ts';
import { type Clusters, simulation } from './clusters.ts';

async function refusal(gate: Gate | undefined, clusters: Clusters): Promise<string> {
  const { context } = simulation(clusters);
  const reasons = await gate?.check({ ...context, moment: 'before', next: context.hosts, roles: [] });
  return reasons?.join('\n') ?? assert.fail('there is no gate');
}

describe('an inventory that still names the old cluster', () => {
  it('can not configure the proxies from the pause on', async () => {
    const gate = noSwitch(() => 'blue');
    assert.equal(await refusal(gate, {}), '');
    assert.equal(await refusal(gate, { details: { stage: 'preparing' } }), '');
    for (const stage of ['holding', 'switching', 'moved'] as const)
      assert.match(await refusal(gate, { details: { stage } }), /is unfinished/, stage);
  });

  it('can not begin the migration again when a proxy uses the new cluster', async () => {
    const [gate] = reportPlay({ accept: [], classic: [], shortest_pause: false, back: false }).gates ?? [];
    const switched = /the proxy p2 uses the hosts of green already/;
    assert.match(await refusal(gate, { servers: { p2: ['new'] } }), switched);
    assert.doesNotMatch(await refusal(gate, {}), switched);
  });
});
