import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { release } from 'node:os';
import { reboot } from '../../../lib/tasks/system/reboot.ts';
import { inEveryShell, look } from '../../support/sandbox.ts';

describe('reboot', () => {
  const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

  it('restarts the host only for a reason, and gives it', () => {
    assert.deepEqual(reboot().assess(reply(''), []).changes, []);
    assert.deepEqual(reboot().assess(reply('/run/reboot-required exists'), []).changes, [
      { what: 'reboot', to: '/run/reboot-required exists' },
    ]);
  });

  it('restarts the host in every run if that is wanted', () => {
    assert.deepEqual(reboot({ when: 'always' }).assess(reply(''), []).changes, [{ what: 'reboot' }]);
  });

  const needs = (running: string, other: string) =>
    reboot().assess(reply(`running ${running}\ninstalled ${running}\ninstalled ${other}`), []).changes
      .length > 0;

  it('orders kernels like their packages', () => {
    for (const [older, newer] of [
      ['4.18.0-553.el8_10.x86_64', '4.18.0-553.16.1.el8_10.x86_64'],
      ['6.9.12-200.fc40.x86_64', '6.11.4-301.fc41.x86_64'],
      ['6.1.0-9-amd64', '6.1.0-25-amd64'],
      ['6.1.0-25-cloud-amd64', '6.12.38+deb13-cloud-amd64'],
      ['6.12.43+deb13-amd64', '6.12.43+deb13+1-amd64'],
      ['6.1.0-rpi7-rpi-v8', '6.6.51+rpt-rpi-v8'],
      ['5.15.0-91-generic', '5.15.0-101-generic'],
      ['6.5.0-rc7', '6.5.0'],
    ] as const)
      assert.deepEqual([needs(older, newer), needs(newer, older)], [true, false], older);
  });

  it('ignores kernels of another flavour', () => {
    for (const [one, other] of [
      ['6.6.51+rpt-rpi-2712', '6.6.62+rpt-rpi-v8'],
      ['6.1.0-25-amd64', '6.1.0-26-rt-amd64'],
      ['5.14.0-427.el9.x86_64', '5.14.0-503.el9.x86_64+debug'],
      ['4.18.0-553.el8_10.x86_64', '5.15.0-206.153.7.el8uek.x86_64'],
    ] as const)
      assert.deepEqual([needs(one, other), needs(other, one)], [false, false], one);
  });

  it('refuses an invalid time limit', () => {
    assert.throws(() => reboot({ within: 0 }), /within of task reboot must be a number above 0/);
  });
});

inEveryShell('reboot', (box) => {
  beforeEach(() => box().rebase('/boot', '/lib/modules', '/run/reboot-required'));
  function install(version: string): void {
    mkdirSync(box().path(`lib/modules/${version}`), { recursive: true });
    mkdirSync(box().path('boot'), { recursive: true });
    writeFileSync(box().path(`boot/vmlinuz-${version}`), '');
  }
  const reasons = async () => (await look(box(), reboot())).changes.map(({ to }) => to);

  it('is needed for a newer kernel', async () => {
    const newer = release().replace(/^\d+/, '999');
    install(release());
    assert.deepEqual(await reasons(), []);
    install(newer);
    assert.deepEqual(await reasons(), [`kernel ${release()} is running, ${newer} is installed`]);
  });

  it('is not needed if the running kernel is not from a package', async () => {
    install('999.0.1');
    assert.deepEqual(await reasons(), []);
  });

  it('is needed if dnf says so, but not if dnf lacks the command', async () => {
    box().remove('apt-get');
    box().standIn('dnf', 'echo "No such command: needs-restarting"; exit 1');
    assert.deepEqual(await reasons(), []);
    box().standIn('dnf', 'echo "Reboot is required to fully utilize these updates."; exit 1');
    assert.deepEqual(await reasons(), ['dnf needs-restarting reports updated core packages']);
  });

  it('is needed if the host says so', async () => {
    install(release());
    mkdirSync(box().path('run'), { recursive: true });
    writeFileSync(box().path('run/reboot-required'), '');
    assert.equal((await reasons()).length, 1);
  });
});
