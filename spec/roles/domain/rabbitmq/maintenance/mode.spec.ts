import assert from 'node:assert/strict';
import {
  enterMaintenance,
  leaveMaintenance,
  maintenanceMode,
} from '../../../../../roles/domain/rabbitmq/maintenance/task.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';

inEveryShell("a broker's maintenance mode", (box) => {
  /** What erl_call and the slower tool print; undefined if they fail. */
  function broker(erlCall: string | undefined, ctl?: string, unit = 'active') {
    const print = (text: string | undefined) => (text === undefined ? 'exit 1' : `echo '${text}'`);
    box().standIn('hostname', 'echo a');
    box().standIn('erl_call', print(erlCall));
    box().standIn('runuser', `case "$*" in *revive*) echo revived ;; *) ${print(ctl)} ;; esac`);
    box().standIn('systemctl', unit === 'active' ? 'exit 0' : 'exit 3');
  }

  const mode = async () => {
    const { code, stdout, stderr } = await box().run(maintenanceMode, { setE: true });
    assert.equal(code, 0, stderr);
    return stdout;
  };

  it('is on, off or none', async () => {
    for (const [answer, wanted] of [
      ['{ok, "TSPLAY=true:END"}', 'on'],
      ['{ok, "TSPLAY=false:END"}', 'off'],
      ['{ok, "TSPLAY=none:END"}', 'none'],
    ] as const) {
      broker(answer);
      assert.equal(await mode(), wanted, answer);
    }
  });

  it('is read with the slower tool when erl_call fails and the unit is active', async () => {
    broker(undefined, 'TSPLAY=true:END');
    assert.equal(await mode(), 'on');
    broker(undefined, 'TSPLAY=false:END');
    assert.equal(await mode(), 'off');
    broker(undefined, undefined);
    assert.equal(await mode(), 'none');
    broker(undefined, 'TSPLAY=true:END', 'inactive');
    assert.equal(await mode(), 'none');
  });

  it('is started by the slower tool only if the direct call fails', async () => {
    const enter = () => box().run(enterMaintenance, { setE: true });
    broker('{ok, ts_play_done}');
    assert.equal((await enter()).code, 0);
    broker('{ok, "TS-PLAY FAILED: timeout"}', 'drained');
    assert.equal((await enter()).stdout, 'drained');
    broker('{ok, "TS-PLAY FAILED: timeout"}');
    assert.equal((await enter()).code, 1);
  });

  it('is ended only when it is on', async () => {
    broker('{ok, "TSPLAY=true:END"}');
    assert.equal((await box().run(leaveMaintenance, { setE: true })).stdout, 'revived');
    broker('{ok, "TSPLAY=false:END"}');
    assert.equal((await box().run(leaveMaintenance, { setE: true })).stdout, '');
  });
});
