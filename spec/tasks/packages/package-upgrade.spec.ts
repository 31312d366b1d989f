import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { packageUpgrade } from '../../../lib/index.ts';
import { scriptOf } from '../../support/decisions.ts';
import { inEveryShell } from '../../support/sandbox.ts';

const except = ['erlang*', 'libstdc++6'];

describe('an upgrade of all packages but some', () => {
  it('gives dnf the same exceptions for its plan and for the change', () => {
    const task = packageUpgrade({ except });
    for (const script of [task.probe.script.reveal(), scriptOf(task, 'manager|dnf')])
      assert.match(script.replaceAll("'", ''), /dnf \S+ upgrade --exclude=erlang\* --exclude=libstdc\+\+6 /);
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
});
