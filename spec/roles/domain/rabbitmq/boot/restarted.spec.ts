import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { FIRST_START, restarted } from '../../../../../roles/domain/rabbitmq/boot/restarted.ts';
import { resourcesOf } from '../../../../resources.ts';
import { inEveryShell, look } from '../../../../support/sandbox.ts';

inEveryShell('the restart for a changed configuration', (box) => {
  const task = () => restarted({ what: 'configuration', files: [box().path('conf'), box().path('missing')] });
  const started = (seconds: number, state = 'active') =>
    box().standIn(
      'systemctl',
      `case $1 in show) printf 'ActiveState=${state}\\nExecMainStartTimestamp=@${Math.floor(seconds)}\\n' ;; esac`,
    );
  const now = () => Date.now() / 1000;

  it('is needed if the file changed after the broker started', async () => {
    started(now() + 60);
    writeFileSync(box().path('conf'), '');
    assert.deepEqual((await look(box(), task())).changes, []);
    started(now() - 60);
    assert.equal((await look(box(), task())).changes.length, 1);
  });

  it('is not needed for a stopped broker, or without a file', async () => {
    started(now() - 60);
    assert.deepEqual((await look(box(), task())).changes, []);
    writeFileSync(box().path('conf'), '');
    started(now() - 60, 'inactive');
    assert.deepEqual((await look(box(), task())).changes, []);
  });

  it('is predicted in check mode, except for a broker before its first start', async () => {
    started(now() + 60);
    const pending = [{ task: 'file', resources: resourcesOf({ [`file ${box().path('conf')}`]: 'x' }) }];
    assert.equal((await look(box(), task(), pending)).changes.length, 1);
    const first = [{ task: 'blank', resources: resourcesOf({ [FIRST_START]: 'rabbit@a' }) }];
    assert.deepEqual((await look(box(), task(), [...pending, ...first])).changes, []);
  });

  it('waits until the broker runs again', async () => {
    started(now() - 60);
    writeFileSync(box().path('conf'), '');
    box().standIn('runuser');
    box().standIn('sleep');
    box().standIn('erl_call', 'echo TSPLAY=booting:END');
    const { script } = (await look(box(), task())).apply();
    box().calls();
    assert.equal((await box().run(script, { setE: true })).code, 0);
    const commands = box()
      .calls()
      .map((call) => call.join(' '))
      .filter((call) => !/^(sleep|erl_call|hostname|systemctl show|systemctl is-active)/.test(call))
      .map((call) => call.replace(/^runuser .*\/bin\//, ''));
    assert.deepEqual(commands, [
      'systemctl daemon-reload',
      'systemctl restart rabbitmq-server',
      'rabbitmqctl -q await_startup --timeout=300',
    ]);
  });
});
