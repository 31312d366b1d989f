import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { daemonReload, reload, restart } from '../../../lib/tasks/services/handlers.ts';
import { inEveryShell } from '../../support/sandbox.ts';

inEveryShell('handlers', (box) => {
  const systemctl = (state: string, needs = 'no', fails = ':') =>
    box().standIn(
      'systemctl',
      `case "$*" in
*NeedDaemonReload*) echo NeedDaemonReload=${needs} ;;
*ActiveState*) echo ActiveState=${state} ;;
*restart*) ${fails} ;;
status*) echo last lines ;;
esac`,
    );
  const acts = () =>
    box()
      .calls()
      .map((call) => call.slice(1).join(' '))
      .filter((call) => !call.startsWith('show'));

  it('make systemd read a new unit file that overrides the one of a running service', async () => {
    box().rebase('/etc/systemd/system');
    const own = box().path('etc/systemd/system/web.service');
    mkdirSync(dirname(own), { recursive: true });
    writeFileSync(own, '[Service]\n');
    for (const loaded of ['/lib/systemd/system/web.service', own]) {
      systemctl('active', `no; echo FragmentPath=${loaded}`);
      await box().run(restart('web').script, { setE: true });
      assert.equal(acts().includes('daemon-reload'), loaded !== own);
    }
  });

  it('fail with the last log lines of the service, also without `set -e`', async () => {
    for (const make of [restart, reload]) {
      systemctl('failed', 'no', 'exit 1');
      for (const setE of [true, false]) {
        const { code, stderr } = await box().run(make('web').script, { setE });
        assert.deepEqual([code, stderr], [1, 'last lines']);
      }
    }
    systemctl('failed');
    const { code, stderr } = await box().run(restart('web').script);
    assert.deepEqual([code, stderr], [1, 'web.service is not active\nlast lines']);
  });

  it('have unique names', async () => {
    assert.deepEqual(
      [restart('web.service').name, reload('web').name, daemonReload.name],
      ['restart web', 'reload web', 'daemon-reload'],
    );
    assert.throws(() => restart('-H x'), /not the name of a unit/);
    systemctl('active');
    await box().run(daemonReload.script);
    assert.deepEqual(acts(), ['daemon-reload']);
  });
});
