import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { packageLists, packageUpgrade, sh } from '../../../lib/index.ts';
import { scriptOf } from '../../support/decisions.ts';
import { inEveryShell } from '../../support/sandbox.ts';

const except = ['erlang*', 'libstdc++6'];

describe('an upgrade of all packages but some', () => {
  it('gives dnf the same exceptions for its plan and for the change', () => {
    const task = packageUpgrade({ except });
    for (const script of [task.probe.script.reveal(), scriptOf(task, 'manager|dnf')])
      assert.match(script.replaceAll("'", ''), /dnf \S+ upgrade --exclude=erlang\* --exclude=libstdc\+\+6 /);
  });

  it('names the packages of the current lists before a refresh, as an estimate', () => {
    const stdout = 'manager|apt\nold package lists\nInst curl [7] (8 Debian)';
    const { changes, dependsOn, warnings } = packageUpgrade().assess({ code: 0, stdout, stderr: '' }, [
      { ...packageLists(), task: 'lists' },
    ]);
    assert.deepEqual(
      [changes, dependsOn, warnings],
      [[{ what: 'package curl', from: '7', to: '8' }], ['lists'], []],
    );
  });

  it('refuses what is not the name of a package', () => {
    for (const name of ['', 'a b', '-x', '/a/', 'a\nPin: x'])
      assert.throws(() => packageUpgrade({ except: [name] }), /is not the name of a package/);
  });
});

inEveryShell('an upgrade with apt of all packages but some', (box) => {
  it('pins them for its own calls, and leaves no file', async () => {
    box().rebase('/etc/apt/', '/var/lib/dpkg/');
    box().standIn('dpkg');
    box().standIn('mktemp', 'mkdir @ROOT@/pins; echo @ROOT@/pins');
    box().standIn('apt-get', `cat "$(cut -d'"' -f2 "$APT_CONFIG")"`);
    const { stdout } = await box().run(packageUpgrade({ except }).probe.script);
    assert.match(stdout, /^Package: erlang\* libstdc\+\+6\nPin: version \*\nPin-Priority: -1$/m);
    assert.ok(!readdirSync(box().root).includes('pins'));
  });

  it('takes lists for fresh only after a complete refresh, although a failed one also changes their directory', async () => {
    box().rebase('/var/lib/apt/', '/var/lib/dpkg/', '/etc/apt/');
    box().standIn('dpkg');
    box().standIn('apt-get', 'exit 100');
    const task = packageLists();
    const assess = async () => task.assess(await box().run(task.probe.script), []);
    const refresh = (await assess()).apply().script;
    await box().run(sh`mkdir -p /var/lib/apt/lists; touch /var/lib/apt/lists/a_Packages`);
    assert.equal((await assess()).changes.length, 1);
    await box().run(sh`set -e; ${refresh}`);
    assert.equal((await assess()).changes.length, 1);
    box().standIn('apt-get');
    await box().run(sh`set -e; ${refresh}`);
    assert.equal((await assess()).changes.length, 0);
  });

  it('warns if the package lists are missing or old', async () => {
    box().rebase('/var/lib/apt/', '/var/lib/dpkg/');
    for (const program of ['dpkg', 'apt-get']) box().standIn(program);
    const task = packageUpgrade();
    const warnings = async () => task.assess(await box().run(task.probe.script), []).warnings?.length;
    assert.equal(await warnings(), 1);
    await box().run(sh`mkdir -p /var/lib/apt/lists; touch -t 202001010000 /var/lib/apt/lists/a_Packages`);
    assert.equal(await warnings(), 1);
    await box().run(sh`mkdir /var/lib/apt/lists/partial`);
    assert.equal(await warnings(), 0);
  });
});
