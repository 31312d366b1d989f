import assert from 'node:assert/strict';
import { differenceOf, predictedBy } from '../../lib/cli/plan/compare.ts';
import { firstBasis } from '../../lib/cli/plan/first-basis/migration.ts';
import type { Change } from '../../lib/index.ts';
import type { TaskEvent } from '../../lib/report/state.ts';

const MARK = { what: 'mark of curl', from: 'automatic', to: 'manual' };
const INSTALL = { what: 'package jq', from: 'absent', to: 'present' };

function task(changes: readonly Change[]): TaskEvent {
  const of = { id: 'site/1', play: 'site', role: 'tasks', host: 'web', task: 'packages' };
  return { type: 'task', ...of, status: changes.length > 0 ? 'would change' : 'ok', changes, durationMs: 0 };
}

async function difference(planned: readonly Change[], now: readonly Change[]) {
  const { events } = await firstBasis({ modules: async () => ({}) });
  return differenceOf(predictedBy(events([task(planned)], [task(now)])).get('web') ?? [], [task(now)]);
}

describe('a plan of 53eb2831 with a package that was installed as a dependency', () => {
  it('may mark it as manually installed', async () => {
    assert.equal(await difference([], [MARK]), undefined);
    assert.equal(await difference([INSTALL], [MARK, INSTALL]), undefined);
  });

  it('is refused if anything else differs', async () => {
    assert.match(String(await difference([], [MARK, INSTALL])), /planned: no change/);
    assert.match(String(await difference([INSTALL], [MARK])), /planned: package jq/);
  });
});
