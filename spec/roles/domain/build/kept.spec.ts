import assert from 'node:assert/strict';
import { sh } from '../../../../lib/index.ts';
import { keepingInstallation, keptVars } from '../../../../roles/domain/build/kept.ts';
import { CURRENT } from '../../../../roles/domain/settings/build.ts';
import { haproxySettings } from '../../../../roles/domain/settings/haproxy.ts';
import { keepalivedSettings } from '../../../../roles/domain/settings/keepalived.ts';
import { haproxyUnit } from '../../../../roles/haproxy-build/unit.ts';
import { keepalivedUnit } from '../../../../roles/keepalived-build/unit.ts';
import { useSystemd } from '../../proxy-scene.ts';
import { hostsWith, scene } from '../../scene.ts';

type Vars = Readonly<Record<string, unknown>>;

for (const [name, settings, unitOf, old] of [
  ['haproxy', haproxySettings, haproxyUnit, '2.6.12'],
  ['keepalived', keepalivedSettings, keepalivedUnit, '2.2.7'],
] as const) {
  describe(`the installation of ${name} that a proxy keeps`, () => {
    const { box } = useSystemd();
    const summary = (vars: Vars) =>
      vars[`${name}_install`] === 'source' ? vars[`${name}_version`] : vars[`${name}_install`];

    /** Puts the files of an installation into the sandbox: `none`, `package`, or the version of a build. */
    function installation(state: string) {
      const home = `/usr/app/${name}`;
      const unit = unitOf(state === 'package' ? `/usr/sbin/${name}` : `${home}/current/sbin/${name}`);
      const path = `/usr/local/lib/systemd/system/${name}.service`;
      return state === 'none'
        ? sh`rm -f ${path}`
        : sh`mkdir -p ${home} /usr/local/lib/systemd/system
ln -sfn ${`${state}-0123456789ab`} ${home}/current
printf %s ${unit} >${path}`;
    }

    /** What the steps and the gates install on the first of the hosts, which alone is in the run. */
    async function installed(given: Vars, ...states: readonly string[]): Promise<unknown> {
      const vars = Object.fromEntries(Object.entries(given).map(([end, value]) => [`${name}_${end}`, value]));
      const hosts = hostsWith<Vars>(
        settings,
        states.map(() => vars),
      );
      let last: Promise<unknown> = Promise.resolve();
      const { context } = scene(hosts, {
        [`how ${name} is installed`]: (host, { script }) => {
          last = last.then(async () => {
            await box().run(installation(states[hosts.findIndex((each) => each.name === host)] ?? ''));
            return (await box().run(script, { setE: true })).stdout;
          });
          return last;
        },
      });
      const [host = assert.fail()] = hosts;
      const seen = [summary(await keptVars<Vars>(context, host, settings))];
      const layout = await keepingInstallation<Vars>(settings)(({ hosts: [own] }) => (each) => {
        seen.push(summary(own?.vars ?? {}), summary(each.vars));
        return [];
      })({ ...context, hosts: [host] });
      layout(host);
      assert.deepEqual(seen, [seen[0], seen[0], seen[0]]);
      return seen[0];
    }

    for (const [given, states, expected] of [
      [{}, ['none', 'none'], 'package'],
      [{}, ['package', old], 'package'],
      [{}, [old, 'package'], old],
      [{}, ['9.1-dev2', old], '9.1-dev2'],
      [{}, ['none', 'none', old], old],
      [{}, ['none', 'package'], 'package'],
      [{ install: 'source' }, ['none', 'package'], CURRENT[name]],
      [{ install: 'source' }, [old], old],
      [{ install: 'source' }, ['package', old], old],
      [{ install: 'package' }, [old], 'package'],
      [{ version: '9.9' }, [old], '9.9'],
      [{ version: '9.9' }, ['none', 'package'], '9.9'],
      [{ root: '/opt' }, [old], old],
      [{ root: '/opt' }, ['none'], CURRENT[name]],
    ] as const)
      it(`is ${expected} with ${JSON.stringify(given)} on hosts that have ${states.join(', ')}`, async () => {
        assert.equal(await installed(given, ...states), expected);
      });

    for (const install of [undefined, 'package'])
      it(`reads nothing of the context that prevents the reuse of tasks, with install: ${install}`, async () => {
        const { context } = scene(
          hostsWith<Vars>(settings, [install ? { [`${name}_install`]: install } : {}]),
        );
        Object.defineProperty(context, 'cacheDir', { get: () => assert.fail('cacheDir was read') });
        await keepingInstallation<Vars>(settings)(() => () => [])(context);
      });

    it('must be declared if a host with the package gets the version of a build', async () => {
      await assert.rejects(
        installed({ version: old }, 'package'),
        /_version describes a build from source, but a has/,
      );
    });
  });
}
