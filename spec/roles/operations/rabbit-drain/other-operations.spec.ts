import assert from 'node:assert/strict';
import type { Gate } from '../../../../lib/index.ts';
import { reportPlay } from '../../../../roles/operations/rabbit-blue-green/report.ts';
import { readyToGrow } from '../../../../roles/operations/rabbit-grow/index.ts';
import { stay } from '../../../../roles/operations/rabbit-leave/stay.ts';
import { migrationPlays } from '../../../../roles/operations/rabbit-migrate/index.ts';
import { canUpgrade } from '../../../../roles/operations/rabbit-upgrade/gate.ts';
import { proofRun, proofVerdict } from '../../../../roles/proof/index.ts';
import { type Clusters, simulation } from '../rabbit-blue-green/clusters.ts';
import { leavingNode } from '../rabbit-leave/leavers.ts';

async function reasons(gates: readonly Gate[] | undefined, clusters: Clusters): Promise<readonly string[]> {
  const { context } = simulation(clusters);
  const gate = gates?.find(({ name }) => name === 'no host is drained');
  return gate?.check({ ...context, moment: 'before', next: context.hosts, roles: [] }) ?? [];
}

describe('a drained host', () => {
  const inPlace = (open: boolean) =>
    migrationPlays({ vhost: [], accept: [], classic: [], open }).flatMap(({ gates = [] }) => gates);
  const blueGreen = reportPlay({ accept: [], classic: [], shortest_pause: false, back: false }).gates;
  const proof = proofRun({ ledger: '/proof', scenario: 'kill-leader', run: 1, inventories: [] }).gates;

  for (const [playbook, gates, drained] of [
    ['migrate-queues.ts', inPlace(false), 'old'],
    ['blue-green.ts', blueGreen, 'old'],
    ['prove.ts as a broker', proof, 'new'],
    ['prove.ts as a proxy', proof, 'p2'],
  ] as const)
    it(`is rejected by ${playbook}`, async () => {
      assert.deepEqual(await reasons(gates, { drained }), [
        `${drained} is drained: run ts-play undrain.ts --node ${drained} first`,
      ]);
    });

  for (const [playbook, gate] of [
    ['scale-out.ts', readyToGrow('new')],
    ['upgrade-rolling.ts', canUpgrade('rabbitmq-server', undefined)],
  ] as const)
    it(`is rejected by ${playbook}`, async () => {
      const { context } = simulation({ drained: 'old' });
      assert.deepEqual(await gate.check({ ...context, moment: 'before', next: [], roles: [] }), [
        'old is drained: run ts-play undrain.ts --node old first',
      ]);
    });

  it('does not make prove.ts report an earlier ledger', async () => {
    const { context, run } = simulation({ drained: 'new' });
    for (const gate of proof ?? []) await gate.check({ ...context, moment: 'before', next: [], roles: [] });
    const roles = [proofVerdict({ ledger: '/proof', runs: ['kill-leader-1'] })];
    await assert.rejects(run([{ name: 'verdict', hosts: 'localhost', roles }]), /no new ledger/);
  });

  it('does not prevent migrate-queues.ts --open', async () => {
    assert.deepEqual(await reasons(inPlace(true), { drained: 'old' }), []);
  });

  it('does not stop a switch for which clients are waiting', async () => {
    assert.deepEqual(await reasons(blueGreen, { drained: 'old', details: { stage: 'holding' } }), []);
  });

  it('stays drained if scale-in.ts cannot remove it', async () => {
    const tasks = await stay(simulation({ drained: 'c' }).context, leavingNode(), ['an alarm'], 'nobody');
    assert.deepEqual(
      tasks.map(({ type }) => type),
      ['requirement'],
    );
  });
});
