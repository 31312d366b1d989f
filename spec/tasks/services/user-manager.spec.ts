import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { file, restart, service } from '../../../lib/index.ts';
import { converge, inEveryShell, look, whats } from '../../support/sandbox.ts';

inEveryShell('a systemd user unit', (box) => {
  const unit = { name: 'app', scope: 'user' } as const;
  const task = service({ ...unit, state: 'started' });
  beforeEach(() => box().rebase('/run/user/', '/var/lib/systemd/'));

  function startManager(systemctl: string): void {
    const directory = box().path(`/run/user/${userInfo().uid}/systemd`);
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${directory}/private`, '');
    box().standIn('systemctl', systemctl);
  }

  it("is started and restarted through the user's manager", async () => {
    startManager(`case $* in *' start '*) : >@ROOT@/active ;; *LoadState*) echo LoadState=loaded ;; esac
if [ -e @ROOT@/active ]; then echo ActiveState=active; else echo ActiveState=inactive; fi`);
    assert.deepEqual(whats((await converge(box(), task)).changes), ['running']);
    assert.equal((await box().run(restart('app', { scope: 'user' }).script)).code, 0);
    assert.deepEqual(
      new Set(
        box()
          .calls()
          .map(([, option]) => option),
      ),
      new Set(['--user']),
    );
  });

  it('is predicted from a user unit file, and not from a system unit file', async () => {
    startManager('echo LoadState=not-found; echo ActiveState=inactive');
    const after = (path: string) => look(box(), task, [{ ...file({ path, content: '' }), task: 'unit' }]);
    assert.deepEqual(whats((await after('/home/a/.config/systemd/user/app.service')).changes), ['running']);
    await assert.rejects(after('/etc/systemd/system/app.service'), /no unit app.service of the user/);
  });

  it('advises lingering if the manager is not running', async () => {
    await assert.rejects(look(box(), task), /loginctl enable-linger/);
  });
});
