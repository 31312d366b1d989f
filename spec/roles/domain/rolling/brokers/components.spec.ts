import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { sh, type Task } from '../../../../../lib/index.ts';
import { OUT_FOLDER, takeOut } from '../../../../../roles/domain/markers/out-of-service.ts';
import {
  brokerBack,
  keepalived,
  keepalivedWith,
  recordRemoved,
  restartRecorded,
  whileDown,
} from '../../../../../roles/domain/rolling/brokers/components.ts';
import { controlled, proxyStates } from '../../../../../roles/domain/rolling/brokers/proxies.ts';
import { startedAgain } from '../../../../../roles/domain/rolling/brokers/trial.ts';
import { assessed } from '../../../../support/decisions.ts';
import { SECOND_VIP, useSystemd, VIP } from '../../../proxy-scene.ts';
import { ipOutput, scene } from '../../../scene.ts';
import { answer, down, known, running } from '../../rabbitmq/nodes.ts';

describe('the components that leave service for a restart', () => {
  const { box, verbsOf } = useSystemd();
  const stop = () => box().run(sh`: >stopped`);
  const scriptOf = (task: Task, stdout = '') => assessed(task, stdout).apply().script;
  const isMarked = () => existsSync(box().path(OUT_FOLDER, 'broker'));
  const marked = (node = down('a')) => `marked\n${answer(node).stdout}`;
  beforeEach(async () => {
    box().standIn('ip', `echo '${ipOutput('192.0.2.11', VIP)}'`);
    for (const program of ['runuser', 'hostname', 'flock']) box().standIn(program);
    await box().run(sh`mkdir -p /var/lib/rabbitmq /run/lock`);
  });

  it('include Keepalived only while it runs and has one of the virtual IPs', async () => {
    const components = [keepalived, keepalivedWith([SECOND_VIP, VIP]), keepalivedWith(['192.0.2.20'])];
    const states = () => Promise.all(components.map(async ({ probe }) => (await box().run(probe)).stdout));
    assert.deepEqual(await states(), ['in', 'in', 'none']);
    assert.equal(
      await verbsOf(sh`${keepalived.remove}
${keepalived.restore}`),
      'stop,start',
    );
    await stop();
    assert.deepEqual(await states(), ['out', 'none', 'none']);
  });

  it('cannot predict Keepalived if an earlier turn may move a virtual IP', () => {
    assert.deepEqual(assessed(takeOut(keepalivedWith([VIP])), 'none').changes, []);
    assert.throws(() => assessed(takeOut(keepalivedWith([VIP], true)), 'none'), /may have moved/);
  });

  it('leave no mark after a successful change of the stopped broker', async () => {
    assert.equal(await verbsOf(scriptOf(whileDown('x', sh`systemctl reload x`))), 'stop,reload,start');
    assert.equal(isMarked(), false);
  });

  it('leave a mark after a failed change, with which the next run starts the broker', async () => {
    await box().run(scriptOf(whileDown('x', sh`: >stopped; false`)), { setE: true });
    assert.equal(isMarked(), true);
    assert.equal(await verbsOf(scriptOf(brokerBack({}), marked())), 'stop,start');
    assert.equal(isMarked(), false);
    assert.equal(await verbsOf(scriptOf(startedAgain('a'))), 'start');
  });

  it('start neither a running broker nor a broker that an operator has stopped', async () => {
    const changes = (stdout: string) => assessed(brokerBack({}), stdout).changes;
    assert.deepEqual(changes(answer(down('a')).stdout), []);
    assert.deepEqual(
      [marked(), marked(running('a'))].flatMap(changes),
      ['inactive', 'taken out'].map((from) => ({ what: 'broker', from, to: 'in service' })),
    );
    assert.equal(await verbsOf(scriptOf(brokerBack({}), marked(running('a')))), '');
  });

  it('warn about an interrupted restart until its record is removed', () => {
    assert.match(restartRecorded('a').temporary?.warning ?? '', /undrain.ts --node a/);
    assert.deepEqual(recordRemoved('a').temporary, { id: restartRecorded('a').temporary?.id });
  });

  it('exclude an HAProxy without a runtime socket', async () => {
    const { context } = scene([{ ...known('p', 'p'), vars: {} }], {
      'state of the proxy': async (_, { script }) => (await box().run(script)).stdout,
    });
    for (const isRunning of [true, false]) {
      const states = await proxyStates(context, 'proxies');
      assert.deepEqual(states.get('p'), {
        haproxy: isRunning,
        uncontrolled: isRunning,
        keepalived: isRunning,
        addresses: ['192.0.2.11', VIP],
      });
      assert.deepEqual(controlled(states), isRunning ? [] : ['p']);
      await stop();
    }
  });
});
