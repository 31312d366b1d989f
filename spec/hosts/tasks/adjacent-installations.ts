import assert from 'node:assert/strict';
import {
  file,
  packageRepository,
  packages,
  parseInventory,
  pip,
  run,
  type Script,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { on } from '../support/lab.ts';
import { OFFLINE, VENV, WHEELS, withApp } from './everyday/wheels.ts';
import { resetPackages, TOOLS } from './packages.ts';
import { openHost, RESET, ROOT, SERVER } from './world.ts';

const NAMES = ['zza', 'zzb', 'zzc', 'zzd', 'zze'];
const ALL_CHANGED = NAMES.map(() => 'changed').join(' ');

/** Tasks that share a round trip, or a start of apt or pip, must give what each gives alone. */
export function describeAdjacentInstallations(host: string): void {
  const shell = async (script: Script) => (await on(host, script.reveal())).trim();

  async function play(tasks: readonly Task[]) {
    const inventory = parseInventory('all: { hosts: { h: } }', 'hosts.yml');
    const plays = [{ name: 'installations', hosts: 'all', tasks }];
    const result = await run({ plays }, { inventory, connect: () => openHost(host) });
    const told = result.tasks.map(({ status }) => status).join(' ');
    const why = result.tasks.find(({ error }) => error)?.error?.why ?? '';
    return { tasks: result.tasks, trips: result.hosts['h']?.roundTrips, told, why };
  }

  describe('adjacent packages tasks', () => {
    const each = NAMES.map((names) => packages({ names }));
    /** Offers the packages of the script, and plain ones for the other names. */
    const given = (script: Script) =>
      shell(sh`${resetPackages}; ${RESET}; ${TOOLS}
failing() { mkdir -p b/DEBIAN; printf '#!/bin/sh\nexit 1\n' >"b/DEBIAN/$1"; chmod +x "b/DEBIAN/$1"; deb "$2" 1; rm "b/DEBIAN/$1"; }
${script}
for name in ${NAMES}; do [ -e "r/\${name}_1_all.deb" ] || deb "$name" 1; done
offer; : >/var/log/apt/history.log`);
    const installed = () =>
      shell(sh`echo $(dpkg-query -W -f '\${db:Status-Abbrev}\${Package}\n' 'zz*' | sed -n 's/^.i //p')`);
    const automatic = () => shell(sh`echo $(apt-mark showauto | grep ^zz)`);
    const transactions = async () => Number(await shell(sh`grep -c ^Start-Date /var/log/apt/history.log`));
    after(() => shell(resetPackages));

    it('share one transaction, and leave only dependencies automatic @ci', async () => {
      await given(sh`deb zzx 1 'Provides: zzv'; deb zzy 1; deb zzz 1
deb zza 1 'Depends: zze'; deb zzb 1 'Depends: zzv, zzd, zzy | zzz'`);
      const { told, trips } = await play(each);
      assert.equal(told, ALL_CHANGED);
      assert.equal(await installed(), 'zza zzb zzc zzd zze zzx zzy');
      assert.equal(await automatic(), 'zzx zzy');
      // As many round trips as for one task.
      assert.deepEqual([trips, await transactions()], [4, 2]);
    });

    it('take the first alternative although a later task installs the second', async () => {
      await given(sh`deb zzx 1; deb zzb 1 'Depends: zzx | zzd'`);
      assert.equal((await play(each)).told, ALL_CHANGED);
      assert.equal(await installed(), 'zza zzb zzc zzd zze zzx');
    });

    it('leave a name alone that an earlier task provides', async () => {
      await given(sh`deb zzb 1 'Provides: zzd'`);
      assert.equal((await play(each)).told, 'changed changed changed ok changed');
      assert.equal(await installed(), 'zza zzb zzc zze');
    });

    it('report a removal with the task that causes it', async () => {
      await given(sh`deb zzx 1; dpkg -i r/*; deb zzc 1 'Conflicts: zzx'`);
      const { told, tasks } = await play(each);
      assert.equal(told, ALL_CHANGED);
      assert.deepEqual(tasks[2]?.changes.at(-1), { what: 'package zzx', from: '1', to: 'absent' });
    });

    it('keep their order with a task that has nothing to remove', async () => {
      await given(sh`deb zzx 1; deb zze 1 'Depends: zzx'`);
      const { told } = await play(each.toSpliced(2, 0, packages({ names: 'zzx', state: 'absent' })));
      assert.equal(told, 'changed changed ok changed changed changed');
      assert.equal(await installed(), 'zza zzb zzc zzd zze zzx');
    });

    it('stop at an unknown package', async () => {
      await given(sh`:`);
      const { told, why } = await play(each.with(2, packages({ names: 'zzunknown' })));
      assert.equal(told, 'changed changed failed skipped skipped');
      assert.match(why, /Unable to locate package zzunknown/);
      assert.equal(await installed(), 'zza zzb');
    });

    for (const script of ['preinst', 'postinst'])
      it(`fail at the task whose dependency has a failing ${script}, and name the later packages`, async () => {
        await given(sh`failing ${script} zzx; deb zzc 1 'Depends: zzx'`);
        const { told, why } = await play(each);
        assert.equal(told, 'changed changed failed skipped skipped');
        assert.match(why, /zzx.*later tasks: zzd \(\w+\) zze \(\w+\)/s);
        assert.match(await installed(), /^zza zzb\b/);
      });

    it('install each by itself if a failure is ignored', async () => {
      await given(sh`failing preinst zzc`);
      const { told } = await play(each.with(2, packages({ names: 'zzc' }, { ignoreFailure: true })));
      assert.equal(told, 'changed changed ignored changed changed');
    });

    it('share round trips with files, also to hold, upgrade and remove', async () => {
      await given(sh`deb zzc 0; deb zzd 1; deb zze 1; dpkg -i r/*`);
      const tasks = [
        packages({ names: 'zza' }),
        packages({ names: 'zzb', version: '1', hold: true }),
        packages({ names: 'zzc', state: 'latest' }),
        packages({ names: 'zzd', state: 'absent' }),
        packages({ names: 'zze', state: 'absent', purge: true }),
      ];
      const { told, trips } = await play(
        tasks.flatMap((task, i) => [task, file({ path: `${ROOT}/f${i}`, content: '' })]),
      );
      assert.equal(told, `${ALL_CHANGED} ${ALL_CHANGED}`);
      assert.equal(await installed(), 'zza zzb zzc');
      assert.equal(trips, 4);
    });

    it('add and remove their repositories in one round trip', async () => {
      await given(sh`for name in ${NAMES}; do deb "$name" 1; publish "$name"; done
echo 'Acquire::AllowInsecureRepositories "true";' >/etc/apt/apt.conf.d/zz`);
      const key = '-----BEGIN PGP PUBLIC KEY BLOCK-----';
      for (const state of ['present', 'absent'] as const) {
        const { told, trips } = await play(
          NAMES.map((name) => packageRepository({ name, url: `${SERVER}/${name}`, key, state })),
        );
        assert.deepEqual([told, trips], [ALL_CHANGED, 2]);
      }
    });
  });

  describe('adjacent pip tasks', () => {
    const install = (name: string) => pip({ virtualenv: VENV, args: OFFLINE, names: [name] });
    const each = NAMES.map(install);
    /** Makes a wheel for each name, of which `zzb` has this line in its metadata. */
    const given = (line: string) =>
      shell(sh`${withApp('1.0')}; python3 -c '
import sys, zipfile
for name in sys.argv[3:]:
    info = f"{name}-1.dist-info/"
    with zipfile.ZipFile(f"{sys.argv[1]}/{name}-1-py3-none-any.whl", "w") as wheel:
        wheel.writestr(name + "/__init__.py", "")
        wheel.writestr(info + "METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: 1\n" + (sys.argv[2] if name == "zzb" else ""))
        wheel.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
        wheel.writestr(info + "RECORD", "")
' ${WHEELS} ${line} ${NAMES}`);
    const installed = () =>
      shell(sh`cd ${VENV}/lib/python3*/site-packages; echo zz?/__init__.py | sed 's,/[^ ]*,,g'`);

    it('share one call of pip', async () => {
      await given('Requires-Dist: zzmore');
      const log = `${ROOT}/pip.log`;
      const { told, trips } = await play(
        NAMES.map((name) => pip({ virtualenv: VENV, args: [...OFFLINE, '--log', log], names: [name] })),
      );
      assert.deepEqual([told, trips], [ALL_CHANGED, 2]);
      assert.equal(await installed(), NAMES.join(' '));
      assert.equal(await shell(sh`grep -c 'Successfully installed' ${log}`), '2');
    });

    it('leave a package alone that an earlier task needs', async () => {
      await given('Requires-Dist: zzd');
      assert.equal((await play(each)).told, 'changed changed changed ok changed');
    });

    it('stop at an unknown package', async () => {
      await given('');
      assert.equal(
        (await play(each.with(2, install('zzunknown')))).told,
        'changed changed failed skipped skipped',
      );
      assert.equal(await installed(), 'zza zzb');
    });

    it('name the later packages after a failed installation', async () => {
      await given('');
      await shell(sh`cd ${VENV}/lib/python3*/site-packages; touch zzb`);
      const { told, why } = await play(each);
      assert.equal(told, 'changed failed skipped skipped skipped');
      assert.match(why, /later tasks: zzc zzd zze/);
    });
  });
}
