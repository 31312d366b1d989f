import assert from 'node:assert/strict';
import { SUPPORT, type Support } from '../../../lib/model/kinds/support.ts';
import { ModuleWorld } from '../../extras/ansible/module-world.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { EXPERIMENTS, hasOutput } from './experiments.ts';
import { moduleAfterAction, SAMPLES, type Sample } from './samples.ts';

const REJECTIONS: Partial<Record<keyof Support, RegExp>> = {
  plan: /a plan can't have/,
  confirmed: /confirmed can't (?:revert|contain)/,
  temporal: /Temporal can't have|only one worker/,
};

const keysOf = <T extends object>(record: T) => Object.keys(record) as (keyof T)[];

describe('the support table @full', function () {
  this.timeout('5m');
  let world: ModuleWorld;
  before(() => {
    world = new ModuleWorld();
  });
  after(() => world.remove());

  async function observe(feature: keyof Support, sample: Sample): Promise<string> {
    world.renew();
    world.host.sh('touch ready; echo x >source');
    try {
      return await world.within(() => EXPERIMENTS[feature](sample, world.host));
    } catch (thrown) {
      if (hasOutput(world.host) || !REJECTIONS[feature]?.test(String(thrown))) throw thrown;
      return 'rejected';
    }
  }

  it('also applies to a module that withResult creates in confirmed', async function () {
    if (missingAnsible()) this.skip();
    assert.equal(await observe('confirmed', moduleAfterAction), 'rejected');
  });

  for (const kind of keysOf(SUPPORT))
    for (const feature of keysOf(EXPERIMENTS)) {
      const cell = SUPPORT[kind][feature];
      it(`is right about ${kind} and ${feature}: ${cell}${kind === 'state' ? ' @ci' : ''}`, async function () {
        if (['call', 'role'].includes(kind) && missingAnsible()) this.skip();
        const observed = new Set<string>();
        for (const sample of SAMPLES[kind]) observed.add(await observe(feature, sample));
        const otherwise = feature === 'undo' ? 'listed' : 'rejected';
        assert.deepEqual([...observed], cell === 'if reversible' ? ['yes', otherwise] : [cell]);
      });
    }
});
