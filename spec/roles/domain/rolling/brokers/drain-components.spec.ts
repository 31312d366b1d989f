import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { sh } from '../../../../../lib/index.ts';
import {
  type Component,
  OUT_FOLDER,
  putBack,
  takeOut,
} from '../../../../../roles/domain/markers/out-of-service.ts';
import {
  drainedBroker,
  drainedKeepalived,
  drainForgotten,
  drainRecord,
} from '../../../../../roles/domain/rolling/brokers/drain-components.ts';
import { converge, Sandbox } from '../../../../support/sandbox.ts';

const UNITS = '/etc/systemd/system';
const stopped = (component: Component): Component => ({ ...component, probe: sh`echo out` });

describe('the systemd drop-ins of a drained host', () => {
  let box: Sandbox;
  beforeEach(() => {
    box = new Sandbox();
    box.rebase('/etc/', '/var/lib/', '/usr/lib/rabbitmq', '/run/', '/proc/[0-9]');
    for (const path of [UNITS, '/var/lib/rabbitmq']) mkdirSync(box.path(path), { recursive: true });
    for (const program of ['runuser', 'hostname', 'sync']) box.standIn(program);
    // Like systemd, the fake reads drop-ins only on daemon-reload.
    box.standIn(
      'systemctl',
      `case $1 in
  daemon-reload) cat @ROOT@${UNITS}/*/*.conf >@ROOT@/loaded 2>/dev/null || : ;;
  start) cp @ROOT@/loaded "@ROOT@/started-$2" ;;
esac`,
    );
  });
  afterEach(() => box.dispose());
  const read = async (name: string) => (await box.run(sh`cat ${name}`)).stdout;

  for (const [service, component, setting] of [
    ['rabbitmq-server', drainedBroker, /^ExecStartPost=.*rabbitmq-upgrade -q drain$/m],
    ['keepalived', drainedKeepalived, /^ConditionPathExists=!.*\/drained\.1$/m],
  ] as const)
    it(`keep ${service} out of service, and are removed before undrain.ts starts it`, async () => {
      await converge(box, takeOut(stopped(component)));
      assert.match(await read('loaded'), setting);
      writeFileSync(box.path(UNITS, `${service}.service.d/own.conf`), 'unmanaged setting');
      await converge(box, putBack(stopped(component)));
      assert.equal(await read(`started-${service}`), 'unmanaged setting');
    });

  it('are removed from a host that leaves the cluster, without starting a service', async () => {
    for (const component of [drainRecord, stopped(drainedBroker), stopped(drainedKeepalived)])
      await converge(box, takeOut(component));
    await converge(box, drainForgotten('a'));
    assert.deepEqual(
      [UNITS, OUT_FOLDER].flatMap((path) => readdirSync(box.path(path))),
      [],
    );
    assert.deepEqual(
      box.calls().filter((call) => call.includes('start')),
      [],
    );
  });
});
