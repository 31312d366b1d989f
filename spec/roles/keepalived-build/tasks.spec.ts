import assert from 'node:assert/strict';
import { type Script, sh, type Task } from '../../../lib/index.ts';
import { checkPasses } from '../../../roles/keepalived-build/change.ts';
import { program } from '../../../roles/keepalived-build/paths.ts';
import { KEEPALIVED, keepalivedOrigin, keepalivedRecipe } from '../../../roles/keepalived-build/recipe.ts';
import { rolling } from '../../../roles/keepalived-build/steps.ts';
import { handlers } from '../../../roles/keepalived-build/tasks.ts';
import { accessByPath, keepalivedHosts, keepalivedScene, useSystemd } from '../proxy-scene.ts';
import { argumentsOf, first, reply, taskNamed, waitReason } from '../scene.ts';

const UNIT = '/usr/local/lib/systemd/system/keepalived.service';
const ADMIN_UNIT = '/etc/systemd/system/keepalived.service';
const varsWith = (vars: object = {}) => first(keepalivedHosts({ keepalived_root: '/usr/app', ...vars })).vars;
const tasksWith = (vars: object = {}) =>
  keepalivedScene({ keepalived_install: 'package', ...vars }).tasksOf(rolling.changeStandby);

describe('the tasks of keepalived-build', () => {
  let tasks: readonly Task[];
  before(async () => {
    tasks = await tasksWith();
  });

  it('keep the password private, and restart only for the unit and the program', () => {
    assert.deepEqual(accessByPath(tasks.filter(({ options }) => options.tags?.includes('config'))), {
      '/etc/keepalived': 'root:root 0755',
      '/usr/local/lib/systemd/system': 'exists',
      [UNIT]: 'root:root 0644, restart keepalived',
      '/etc/keepalived/check_haproxy': 'root:root 0755',
      '/usr/libexec/keepalived': 'root:root 0755',
      '/usr/libexec/keepalived/ts-play-reset-connections': 'root:root 0755',
      '/etc/keepalived/auth.conf': 'root:root 0600, reload keepalived',
      '/etc/keepalived/keepalived.conf': 'root:root 0644, reload keepalived',
    });
    assert.equal(
      first([taskNamed(tasks, 'package keepalived').options.notify].flat())?.name,
      'restart keepalived',
    );
  });

  it('write the reset script before the configuration that names it, and only for root to change', async () => {
    const all = Object.entries(accessByPath(await tasksWith({})));
    assert.deepEqual(all.slice(-4, -2), [
      ['/usr/libexec/keepalived', 'root:root 0755'],
      ['/usr/libexec/keepalived/ts-play-reset-connections', 'root:root 0755'],
    ]);
  });

  it('give only the interface of the virtual IPs a drop-in for systemd-networkd', async () => {
    const written = async (links: string) => {
      const vars = { keepalived_install: 'package' };
      const all = await keepalivedScene(vars, { 'interfaces of systemd-networkd': links }).tasksOf(
        rolling.changeStandby,
      );
      return all.filter(({ type, title }) => type === 'file' && title.includes('/systemd/network/'));
    };
    const both = 'link eth1 a.network\nlink eth0 10-netplan-eth0.network';
    const dropIns = await written(both);
    assert.deepEqual(accessByPath(dropIns), {
      '/etc/systemd/network/10-netplan-eth0.network.d/ts-play-keepalived.conf': 'root:root 0644',
    });
    assert.match(String(argumentsOf(first(dropIns)).content), /^\[Network\]\nKeepConfiguration=yes$/m);
    assert.deepEqual(await written('link eth1 a.network'), []);
  });

  it("keep a copy of the administrator's unit when they adopt it", async () => {
    const task = taskNamed(await tasksWith({ keepalived_adopt: [ADMIN_UNIT] }), ADMIN_UNIT);
    assert.deepEqual(
      [accessByPath([task])[ADMIN_UNIT], argumentsOf(task).backup],
      ['absent, restart keepalived', true],
    );
  });

  it('create a system account that cannot log in, and enable the service', () => {
    const { system, createHome, shell } = argumentsOf(taskNamed(tasks, 'user keepalived_script'));
    assert.deepEqual([system, createHome, shell], [true, false, '/usr/sbin/nologin']);
    const service = first(tasks.slice(-1));
    assert.deepEqual(
      [argumentsOf(service), service.options.tags],
      [{ name: 'keepalived', state: 'started', enabled: true }, ['service']],
    );
  });

  it('test the configuration with the installed program', () => {
    const { validate } = argumentsOf<{ validate(path: Script): Script }>(
      taskNamed(tasks, '/etc/keepalived/keepalived.conf'),
    );
    assert.match(String(validate(sh`new`)), /\/usr\/sbin\/keepalived --config-test -f new/);
    assert.equal(program(varsWith()), `/usr/app/keepalived/current/${keepalivedRecipe(varsWith()).program}`);
  });

  it('record the proxies only with the first keepalived.conf', () => {
    const isRecording = (name: string, entry: object) =>
      String(
        taskNamed(tasks, `/etc/keepalived/${name}`).assess(reply(''), [], { state: { entry } }).apply()
          .script,
      ).includes('/proxies.1');
    const absent = { kind: 'absent' };
    assert.deepEqual(
      [
        isRecording('keepalived.conf', absent),
        isRecording('auth.conf', absent),
        isRecording('keepalived.conf', { kind: 'file', mode: 0o644, uid: 0, gid: 0 }),
      ],
      [true, false, false],
    );
  });

  it('wait for the check of HAProxy, and report its last line', () => {
    const wait = checkPasses('a');
    assert.deepEqual([waitReason(wait, 'noise'), waitReason(wait, 'one\ntwo\nrefused', 1)], ['', 'refused']);
    assert.match(waitReason(wait, '', 1), /does not report/);
  });

  it('use an installed build, or the archive of a version', () => {
    assert.deepEqual(keepalivedOrigin(varsWith({ keepalived_use_installed: '2.2.7' })), {
      kind: 'installed',
      root: '/usr/app',
      name: 'keepalived',
      folder: '2.2.7',
    });
    assert.equal(keepalivedOrigin(varsWith()).kind, 'source');
    for (const sum of Object.values(KEEPALIVED.sums)) assert.match(sum, /^[0-9a-f]{64}$/);
    const { needs } = keepalivedRecipe(varsWith());
    assert.match(
      needs({ id: 'debian', version: '12' } as Parameters<typeof needs>[0]).runtime.join(),
      /libssl.*libnl/,
    );
  });
});

describe('the scripts of keepalived-build', () => {
  const { box, createOld, verbsOf } = useSystemd();

  for (const [path, verb] of [
    ['/etc/keepalived/auth.conf', 'reload'],
    [UNIT, 'restart'],
    ['/usr/app/keepalived/current', 'restart'],
  ] as const)
    it(`${verb} after a change of ${path}`, async () => {
      const { reload, restart } = handlers(varsWith());
      await createOld('/run/keepalived.pid', path);
      assert.equal(
        await verbsOf(sh`touch ${path}
${reload.script}
${restart.script}`),
        verb,
      );
    });

  it('let a restarted proxy pass its checks before the next proxy restarts', async () => {
    const { restart } = handlers(varsWith({ keepalived_check_interval: 3, keepalived_check_rise: 4 }));
    await box().run(sh`echo 1 >pid
${restart.script}`);
    assert.deepEqual([restart.oneAtATime, box().calls().at(-1)], ['keepalived', ['sleep', '13']]);
  });

  it('compile only the source of the configured version', async () => {
    for (const name of ['make', 'rm']) box().standIn(name);
    const { script } = keepalivedRecipe(varsWith({ keepalived_version: '2.2.7' }));
    for (const [version, expected] of [
      ['2.2.70', [1, 0]],
      ['2.2.7', [0, 2]],
    ] as const) {
      box().standIn('configure', `echo Keepalived configure ${version}; echo more`);
      const { code } = await box().run(sh`cp "$(command -v configure)" .
${script('/p')}`);
      assert.deepEqual(
        [
          code,
          box()
            .calls()
            .filter(([name]) => name === 'make').length,
        ],
        expected,
      );
    }
  });
});
