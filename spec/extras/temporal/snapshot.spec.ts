import assert from 'node:assert/strict';
import { readFileSync, statSync, truncateSync } from 'node:fs';
import { Snapshot } from '../../../lib/extras/temporal/worker/kept/snapshot.ts';
import { Workplace } from '../../cli/command.ts';

describe('the stored snapshot of a run on Temporal @ci', () => {
  const state = process.env['TS_PLAY_STATE'];
  let place: Workplace;
  before(() => {
    place = new Workplace();
    process.env['TS_PLAY_STATE'] = place.path('state');
  });
  after(() => {
    if (state === undefined) Reflect.deleteProperty(process.env, 'TS_PLAY_STATE');
    else process.env['TS_PLAY_STATE'] = state;
    place.dispose();
  });

  it('is rejected if a copy is truncated, as after a power failure', () => {
    place.write({ 'app.conf': 'port=80\n', copy: 'port=80\n' });
    const path = place.path('app.conf');
    const kept = new Map([[path, { stats: statSync(path), content: place.path('copy') }]]);
    new Snapshot('run').store({ began: 0, kept });
    const copy = new Snapshot('run').read().kept.get(path)?.content ?? '';
    assert.equal(readFileSync(copy, 'utf8'), 'port=80\n');
    truncateSync(copy);
    assert.throws(() => new Snapshot('run').read(), /app\.conf is incomplete/);
  });
});
