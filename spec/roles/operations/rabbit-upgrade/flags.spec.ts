import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { sh } from '../../../../lib/index.ts';
import { featureFlags } from '../../../../roles/operations/rabbit-upgrade/flags.ts';
import { inEveryShell } from '../../../support/sandbox.ts';
import { callsIn } from '../../domain/rabbitmq/calls.ts';

inEveryShell('the feature flags after an upgrade', (box) => {
  const assess = (versions: readonly string[]) => {
    const state = { disabled: ['one', 'two'], versions, khepri: false, mirrored: [] };
    return featureFlags({}).assess({ code: 0, stdout: '', stderr: '' }, [], { state });
  };

  it('stay disabled while the nodes have different versions', () => {
    assert.deepEqual(assess(['3.12.13', '3.13.7']).changes, []);
  });

  /** Runs the change against a broker that gives this answer to the wait for its queues. */
  async function enable(answer: string) {
    box().rebase('/run/');
    box().standIn('runuser', ':');
    box().standIn('hostname', 'echo mq1');
    box().standIn('systemctl', 'exit 3');
    box().standIn('erl_call', `cat >@ROOT@/query; echo '${answer}'`);
    await box().run(sh`mkdir run`);
    const result = await box().run(assess(['4.1.3']).apply().script, { setE: true });
    assert.deepEqual(callsIn(readFileSync(box().path('query'), 'utf8')), [['queue_versions:await']]);
    const tools = box()
      .calls()
      .filter(([program]) => program === 'runuser');
    return { ...result, commands: tools.map((call) => call.slice(-2).join(' ')) };
  }

  it('are enabled one by one', async () => {
    const { code, stderr, commands } = await enable('{ok, ts_play_done}');
    assert.equal(code, 0, stderr);
    assert.deepEqual(commands, ['enable_feature_flag one', 'enable_feature_flag two']);
  });

  it('stay disabled while a quorum queue runs the old state machine', async () => {
    const { code, stderr, commands } = await enable('{ok, "TS-PLAY FAILED: orders in /"}');
    assert.deepEqual([code, commands], [1, []]);
    assert.match(stderr, /orders in \//);
  });
});
