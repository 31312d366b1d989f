import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { sysctl } from '../../../lib/tasks/system/sysctl.ts';
import { statesOf } from '../../resources.ts';
import { askJointly } from '../../support/joint.ts';
import { converge, inEveryShell, look, whats } from '../../support/sandbox.ts';

const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

describe('sysctl', () => {
  const range = sysctl({ name: 'net.ipv4.ip_local_port_range', value: '1024  65000' });

  it('compares both values and ignores white space', () => {
    const own = '\n/etc/sysctl.d/60-ts-play-net.ipv4.ip_local_port_range.conf:';
    const kept = `${own}net.ipv4.ip_local_port_range=1024 65000`;
    assert.deepEqual(range.assess(reply(`running: 1024\t65000\npersisted: ${kept}`), []).changes, []);
    assert.deepEqual(range.assess(reply('running: 1\t2\npersisted: absent'), []).changes, [
      { what: 'running value', from: '1 2', to: '1024 65000' },
      { what: 'persisted value', from: 'absent', to: '1024 65000' },
    ]);
    const late = `${kept}${own}net/ipv4/ip_local_port_range = 7`;
    assert.deepEqual(range.assess(reply(`running: 1024 65000\npersisted: ${late}`), []).changes, [
      { what: 'persisted value', from: '7', to: '1024 65000' },
    ]);
  });

  it('accepts a value that the kernel prints in another form', () => {
    const differs = (name: string, value: string, printed: string) =>
      sysctl({ name, value, persist: false }).assess(reply(`running: ${printed}\npersisted:`), []).changes
        .length > 0;
    assert.ok(!differs('net.ipv4.ip_local_reserved_ports', '9,35673,35672', '9,35672-35673'));
    assert.ok(differs('net.ipv4.ip_local_reserved_ports', '35672,35674', '35672-35674'));
    assert.ok(!differs('kernel.printk', '0x10 010', '16\t8\t1\t7'));
    assert.ok(differs('kernel.core_pattern', '|/bin/core', '|/bin/core %p'));
  });

  it('does not write the file without persist', () => {
    const task = sysctl({ name: 'vm.swappiness', value: 10, persist: false });
    assert.deepEqual(task.assess(reply('running: 10\npersisted: absent'), []).changes, []);
    assert.deepEqual(statesOf(task), { 'sysctl vm.swappiness': { value: '10' } });
  });

  it('finds the line that would win at boot', () => {
    const boot = (line: string) =>
      sysctl({ name: 'a.b', value: 1 })
        .assess(reply(`running: 1\npersisted: \n/etc/sysctl.d/60-ts-play-a.b.conf:a.b=1\n${line}`), [])
        .changes.map(({ what, from }) => `${what}: ${from}`);
    assert.deepEqual(boot('/etc/sysctl.d/10-early.conf:a.b=2'), []);
    assert.deepEqual(boot('/etc/sysctl.d/90-late.conf:a.b=1'), []);
    assert.deepEqual(boot('/etc/sysctl.d/90-late.conf:a.b=2'), [
      'value at boot: 2 (/etc/sysctl.d/90-late.conf)',
    ]);
    assert.deepEqual(boot('/etc/sysctl.conf:a.b=3'), ['value at boot: 3 (/etc/sysctl.conf)']);
    assert.throws(() => boot('/etc/sysctl.d/zzz.conf:a.b=2'), /zzz\.conf sets a\.b to 2 at boot: remove/);
  });

  it('reads the file that it is given, also through a link to the main file', () => {
    const changes = (file: string, persisted: string) =>
      whats(
        sysctl({ name: 'a.b', value: 1, file }).assess(reply(`running: 1\npersisted:\n${persisted}`), [])
          .changes,
      );
    const linked = '/etc/sysctl.d/99-sysctl.conf';
    assert.deepEqual(changes('/etc/sysctl.conf', '/etc/sysctl.conf:a.b=1'), []);
    assert.deepEqual(changes(linked, 'main\n/etc/sysctl.conf:a.b=1'), []);
    assert.deepEqual(changes(linked, '/etc/sysctl.conf:a.b=1'), ['persisted value']);
    assert.throws(() => sysctl({ name: 'a.b', value: 1, file: linked, persist: false }), /needs no file/);
  });

  it('explains a setting that can not be read', () => {
    assert.throws(() => range.assess(reply('running: unreadable\npersisted:'), []), /run as root/);
  });

  it('manages the setting and its file', () => {
    assert.deepEqual(Object.keys(statesOf(sysctl({ name: 'vm.swappiness', value: 10 }))), [
      'sysctl vm.swappiness',
      'file /etc/sysctl.d/60-ts-play-vm.swappiness.conf',
    ]);
  });

  it('reads names with slashes as sysctl does', () => {
    const task = sysctl({ name: 'net/ipv4/conf/eth0.1/rp_filter', value: 1 });
    assert.match(String(task.probe.script), /\/proc\/sys\/net\/ipv4\/conf\/eth0\.1\/rp_filter /);
    assert.match(
      String(sysctl({ name: 'net.ipv4.conf.eth0/1.rp_filter', value: 1 }).probe.script),
      /conf\/eth0\.1\/rp/,
    );
    assert.deepEqual(Object.keys(statesOf(task))[0], 'sysctl net.ipv4.conf.eth0/1.rp_filter');
  });

  it('refuses missing settings and invalid names', () => {
    assert.throws(
      () => range.assess(reply('running: absent\npersisted: absent'), []),
      /no setting net\.ipv4/,
    );
    assert.throws(() => range.assess(reply(''), []), /unexpected output/);
    for (const name of ['', '../../etc/passwd', 'a..b', '/a', '-w', 'a b', 'a;b', 'vm.']) {
      assert.throws(() => sysctl({ name, value: 1 }), /not the name of a kernel setting/, name);
    }
    assert.throws(() => sysctl({ name: 'a.b', value: ' ' }), /needs a value/);
  });
});

inEveryShell('sysctl', (box) => {
  it('reads many settings as it reads each', async () => {
    box().rebase('/proc/sys', '/etc/sysctl', '/usr/lib/sysctl.d');
    mkdirSync(box().path('proc/sys/a'), { recursive: true });
    mkdirSync(box().path('etc/sysctl.d'), { recursive: true });
    writeFileSync(box().path('proc/sys/a/b'), '1\t2\n');
    writeFileSync(box().path('proc/sys/a/bc'), '\n');
    writeFileSync(box().path('etc/sysctl.d/90-x.conf'), ' -a/b\t= 1\na.bc=a.b=2\n# a.b=3\n');
    writeFileSync(box().path('etc/sysctl.conf'), 'a.b = 4\n');
    const tasks = ['a.b', 'a.bc', 'a.none'].map((name) => sysctl({ name, value: 1 }));
    tasks.push(sysctl({ name: 'a/b', value: 1, file: '/etc/sysctl.conf' }));
    const alone = await Promise.all(tasks.map(({ probe }) => box().run(probe.script)));
    assert.match(alone[0]?.stdout ?? '', /= 1\n.*= 4$/);
    assert.deepEqual(await askJointly(box(), tasks), alone);
  });

  it('sets and persists a value', async () => {
    box().rebase('/proc/sys', '/etc/sysctl', '/usr/lib/sysctl.d');
    mkdirSync(box().path('proc/sys/vm'), { recursive: true });
    mkdirSync(box().path('etc/sysctl.d'), { recursive: true });
    writeFileSync(box().path('proc/sys/vm/swappiness'), '60\n');
    const task = sysctl({ name: 'vm.swappiness', value: 10 });
    assert.deepEqual(whats((await converge(box(), task)).changes), ['running value', 'persisted value']);
    assert.equal(readFileSync(box().path('proc/sys/vm/swappiness'), 'utf8'), '10\n');
    assert.equal(
      readFileSync(box().path('etc/sysctl.d/60-ts-play-vm.swappiness.conf'), 'utf8'),
      'vm.swappiness = 10\n',
    );
    assert.deepEqual((await converge(box(), task)).changes, []);
    await assert.rejects(look(box(), sysctl({ name: 'vm.nothing', value: 1 })), /no setting/);
  });

  it('writes hostile values unchanged', async () => {
    box().rebase('/proc/sys', '/etc/sysctl', '/usr/lib/sysctl.d');
    mkdirSync(box().path('proc/sys/kernel'), { recursive: true });
    mkdirSync(box().path('etc/sysctl.d'), { recursive: true });
    for (const value of ['|/bin/core %p %e', `$(x) \`y\` "z" it's \\n`, '-n']) {
      writeFileSync(box().path('proc/sys/kernel/core_pattern'), 'core\n');
      await converge(box(), sysctl({ name: 'kernel.core_pattern', value }));
      assert.equal(readFileSync(box().path('proc/sys/kernel/core_pattern'), 'utf8'), `${value}\n`);
    }
  });
});
