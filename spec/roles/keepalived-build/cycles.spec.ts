import assert from 'node:assert/strict';
import { debug, sh, type Task } from '../../../lib/index.ts';
import type { ServiceState } from '../../../roles/domain/rolling/proxies/change.ts';
import { keepalivedChange } from '../../../roles/keepalived-build/change.ts';
import { keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import { askSites } from '../../../roles/keepalived-build/site.ts';
import { resourcesOf } from '../../resources.ts';
import { keepalivedScene, SECOND_VIP, useSystemd, VIP } from '../proxy-scene.ts';
import { assertMatches, type Facts, first, ipOutput, titlesOf, useSimulatedClock } from '../scene.ts';

const writing = (name: string): Task => ({
  ...debug('', { title: 'write' }),
  resources: resourcesOf({ [`file /etc/keepalived/${name}`]: 'new' }),
});
const START: Task = { ...debug('', { title: 'start' }), type: 'service' };
const second = (more: object = {}) => ({
  keepalived_instances: [{ name: 'second', virtual_router_id: 52, vips: [SECOND_VIP], ...more }],
});

interface Given extends Partial<ServiceState> {
  readonly from?: object;
  readonly file?: string;
  readonly held?: readonly string[];
  readonly facts?: Facts;
}

/** The cycle of proxy a, which gets new variables. Proxy b needs no change. */
async function cycleFor(
  vars: object,
  { from = {}, file = 'keepalived.conf', held = [], facts, ...state }: Given = {},
) {
  const old = keepalivedScene(from).context;
  const deployed = keepalivedConfig(first(old.hosts).vars, (await askSites(old))(first(old.hosts)));
  const { context, warnings } = keepalivedScene(vars, {
    'VRRP settings in keepalived.conf': deployed,
    ...facts,
  });
  const proxies = context.hosts.map((host) => ({
    host,
    tasks: [writing(file), START],
    differing: [],
    isRunning: true,
    isUnfinished: false,
    isDrained: false,
    ...(host.name === 'a' && { differing: [START, writing(file)], ...state }),
  }));
  const change = await keepalivedChange(context, proxies);
  const other = (isRunning: boolean) => change.cycleOf({ ...first(proxies.slice(1)), isRunning }, []);
  return { ...change, ...change.cycleOf(first(proxies), held), other, context, warnings };
}

describe('a change of a running Keepalived', () => {
  useSimulatedClock();
  const SLOWER = { keepalived_advert_int: 2 };

  it('keeps the standby running if the VRRP settings stay the same', async () => {
    const { isSimultaneous, drain, change, verify, resume, paths, vips } = await cycleFor({
      keepalived_check_fall: 5,
    });
    assert.deepEqual([isSimultaneous, drain, vips], [false, undefined, [VIP]]);
    assertMatches(
      [change, verify, resume].flatMap((tasks) => titlesOf(tasks)),
      /write/,
      /start/,
      /handlers/,
      /check of HAProxy passes/,
      /put back/,
    );
    assert.match(paths.join(), /keepalived.conf.*auth.conf.*check_haproxy.*current/);
    assert.ok(paths.includes('/usr/libexec/keepalived/ts-play-reset-connections'));
    assert.equal((await cycleFor(SLOWER, { file: 'check_haproxy' })).isSimultaneous, false);
  });

  it('stops the standby for new VRRP settings, for a new password and after an interruption', async () => {
    for (const cycle of await Promise.all([
      cycleFor(SLOWER),
      cycleFor({}, { from: SLOWER }),
      cycleFor({}, { file: 'auth.conf' }),
      cycleFor({}, { isUnfinished: true }),
    ])) {
      assert.deepEqual(
        [cycle.drain, cycle.change, cycle.resume].map((tasks) => titlesOf(tasks)),
        [['take out keepalived'], ['write'], ['put back keepalived', 'start']],
      );
      assert.deepEqual([cycle.isSimultaneous, cycle.observe], [true, undefined]);
    }
  });

  it('leaves a drained or converged standby alone, and starts a stopped standby last', async () => {
    const { drain, resume, other } = await cycleFor(SLOWER, { isDrained: true });
    assert.deepEqual(
      [drain, resume, other(true).drain, other(false).drain?.length],
      [undefined, [], undefined, 1],
    );
  });

  it('warns about an election only on the holder of the virtual IP', async () => {
    const vars = { keepalived_virtual_router_id: 60 };
    assertMatches((await cycleFor(vars, { held: [VIP] })).warnings, /192.0.2.200 unreachable for about 4 s/);
    assertMatches((await cycleFor(vars)).warnings);
    assertMatches((await cycleFor(SLOWER, { held: [VIP] })).warnings);
  });

  it('resets the connections before an election', async () => {
    const election = { keepalived_virtual_router_id: 60 };
    const firstTitle = async (vars: object, held = [VIP]) =>
      titlesOf((await cycleFor(vars, { held })).change)[0];
    assert.equal(await firstTitle(election), 'reset the connections before the election');
    assert.equal(await firstTitle(election, []), 'write');
    assert.equal(await firstTitle({}), 'write');
  });

  it('restarts only if a held virtual IP moves to another running virtual router', async () => {
    const hasRestart = async (vars: object) =>
      /restart/.test(
        titlesOf((await cycleFor(vars, { from: second(), held: [VIP, SECOND_VIP] })).change).join(),
      );
    assert.equal(await hasRestart({ keepalived_vips: [VIP, SECOND_VIP] }), true);
    for (const vars of [second(), second({ virtual_router_id: 53 }), {}])
      assert.equal(await hasRestart(vars), false);
  });

  it('warns if a new virtual router cannot start on its preferred host', async () => {
    const [vars, held] = [second({ prefer: 'b' }), [VIP]];
    assertMatches((await cycleFor(vars, { held })).warnings, /despite prefer: b/);
    for (const cycle of [
      cycleFor(vars),
      cycleFor(vars, { held, from: vars }),
      cycleFor(vars, { held, file: 'auth.conf' }),
      cycleFor({ ...vars, keepalived_preempt: true }, { held }),
      cycleFor(second(), { held }),
    ])
      assertMatches((await cycle).warnings);
  });

  it('fails if the changed standby takes the virtual IP too, or could not take over', async () => {
    async function observeWith(facts: Facts) {
      const { observe = assert.fail(), context } = await cycleFor({}, { facts });
      return observe(context, context.hosts, [VIP]);
    }
    await observeWith({});
    await assert.rejects(
      observeWith({ 'IPv4 addresses': (host) => ipOutput(host === 'a' ? '192.0.2.11' : '192.0.2.12', VIP) }),
      /at the same time/,
    );
    await assert.rejects(observeWith({ 'readiness of Keepalived': '' }), {
      kind: 'failed',
      what: /of a does not run; .* of b/,
    });
  });
});

describe('the rollback of Keepalived', () => {
  const { verbsOf } = useSystemd();

  it('reloads for a file, restarts for a program, and leaves a drained service stopped', async () => {
    const { activate } = await cycleFor({});
    for (const [restored, verbs] of [
      ['check_haproxy', ''],
      ['auth.conf', 'reload'],
      ['x/current', 'restart'],
    ] as const)
      assert.equal(
        await verbsOf(sh`restored=${restored}
${activate}`),
        verbs,
      );
    assert.equal(
      await verbsOf(sh`: >stopped
${activate}`),
      'restart',
    );
    assert.equal(await verbsOf((await cycleFor({}, { isDrained: true })).activate), '');
  });
});
