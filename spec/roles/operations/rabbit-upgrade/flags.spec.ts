import assert from 'node:assert/strict';
import { sh } from '../../../../lib/index.ts';
import { featureFlags } from '../../../../roles/operations/rabbit-upgrade/flags.ts';
import { inEveryShell } from '../../../support/sandbox.ts';

inEveryShell('the feature flags after an upgrade', (box) => {
  const assess = (versions: readonly string[]) => {
    const state = { disabled: ['one', 'two'], versions, khepri: false, mirrored: [] };
    return featureFlags({}).assess({ code: 0, stdout: '', stderr: '' }, [], { state });
  };

  it('stay disabled while the nodes have different versions', () => {
    assert.deepEqual(assess(['3.12.13', '3.13.7']).changes, []);
  });

  it('are enabled one by one', async () => {
    box().rebase('/run/');
    box().standIn('runuser', ':');
    await box().run(sh`mkdir run`);
    const { code, stderr } = await box().run(assess(['3.13.7']).apply().script, { setE: true });
    assert.equal(code, 0, stderr);
    assert.deepEqual(
      box()
        .calls()
        .map((call) => call.slice(-2).join(' ')),
      ['enable_feature_flag one', 'enable_feature_flag two'],
    );
  });
});
