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

  describe('with a part that systemd restarts', () => {
    /** Each sleep takes no time and moves the clock. The part restarts in each of its first sleeps, and then has the state. */
    async function restartWith(restarts: number, state = 'active') {
      const sleeps = box().path('sleeps');
      writeFileSync(sleeps, '');
      const count = `n=$(wc -l <${sleeps})`;
      box().standIn('sleep', `echo >>${sleeps}`);
      box().standIn('date', `${count}; echo $((n * 5))`);
      box().standIn(
        'systemctl',
        `${count}
case "$*" in
*ConsistsOf*web.service) echo ConsistsOf=worker.service ;;
*NRestarts*worker*) echo NRestarts=$((n < ${restarts} ? n : ${restarts})) ;;
*ActiveState*worker*) if [ $n -gt ${restarts} ]; then echo ActiveState=${state}; else echo ActiveState=active; fi ;;
*Type*) echo Type=oneshot ;;
*ActiveState*) echo ActiveState=active ;;
esac`,
      );
      const { code, stderr } = await box().run(restart('web').script);
      return [code, stderr.split('\n').at(-1)];
    }
    const lost = [1, 'these parts of web.service no longer run: worker.service'];
    beforeEach(() => box().rebase('/run'));

    it('wait until it runs', async () => assert.deepEqual(await restartWith(3), [0, '']));
    it('fail if it then stays down', async () => assert.deepEqual(await restartWith(3, 'failed'), lost));
    it('fail if it restarts again and again', async () => assert.deepEqual(await restartWith(1000), lost));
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
