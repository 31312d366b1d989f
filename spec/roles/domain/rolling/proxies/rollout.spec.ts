import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  debug,
  flushHandlers,
  type NoVars,
  PlayError,
  type RoleHost,
  restart,
  type StepContext,
  sh,
  type Task,
} from '../../../../../lib/index.ts';
import { isRescue } from '../../../../../lib/model/flow/block.ts';
import { watchVips } from '../../../../../roles/domain/keepalived/vip.ts';
import { proxySteps } from '../../../../../roles/domain/rolling/proxies/steps.ts';
import { knownHost } from '../../../../known-host.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';
import { useSimulatedClock } from '../../../scene.ts';
import { context } from '../../rabbitmq/nodes.ts';

const VIPS = ['192.0.2.200', '192.0.2.201'];
const FORMER_VIP = '192.0.2.199';
const task = (title: string, type = 'file'): Task => ({ ...debug('', { title }), type });
const addresses = (vips: readonly string[]) =>
  vips.map((vip) => `2: eth0    inet ${vip}/24 scope global eth0`).join('\n');

interface World {
  readonly names: readonly string[];
  /** The holder of each virtual IP. */
  readonly holders: readonly string[];
  /** As in `a test`. */
  readonly failing?: string;
  readonly state?: string;
  /** Overrides `state` for single hosts. */
  readonly states?: Readonly<Record<string, string>>;
  /** Receives the hosts that are observed after their change. */
  readonly observed?: string[];
  /** Receives the hosts and the virtual IPs of each login test. */
  readonly logins?: string[];
  readonly isConverged?: boolean;
  readonly isSimultaneous?: boolean;
  readonly check?: boolean;
  /** The host with a virtual IP that is deployed, but no longer in the inventory. */
  readonly formerHolder?: string;
  /** Receives all tasks, including the rollbacks. */
  readonly planned?: Task[];
  /** Thrown by the test that observes the changed proxies. */
  readonly observeError?: Error;
  /** The host through which logins fail after the change. */
  readonly rejectsLogins?: string;
  /** Seconds after which no host has a virtual IP. */
  readonly vipsLostAfter?: number;
  /** The virtual IPs that each host has in addition. */
  readonly duplicateVips?: readonly string[];
  /** The virtual IPs that the change configures. */
  readonly vips?: readonly string[];
}

function contextOf(
  names: readonly string[],
  stdoutOf: (host: string, fact: string) => string,
): StepContext<NoVars> {
  const hosts = names.map(
    (name): RoleHost<NoVars> => ({ ...knownHost(name, { vars: { keepalived_vips: VIPS } }), vars: {} }),
  );
  const query: StepContext<NoVars>['query'] = async (asked, fact) =>
    new Map(
      asked.map(({ name }) => [name, fact.parse({ code: 0, stdout: stdoutOf(name, fact.name), stderr: '' })]),
    );
  return context(hosts, {}, { query }).context;
}

/** Runs the steps. @returns for each step the tasks that ran, as host and first word */
async function rolled({
  names,
  holders,
  failing,
  state = 'running',
  states,
  observed,
  logins,
  isConverged,
  isSimultaneous = false,
  check = false,
  formerHolder,
  planned,
  observeError,
  rejectsLogins,
  vipsLostAfter = Infinity,
  duplicateVips = [],
  vips,
}: World): Promise<readonly string[][]> {
  const lostAt = performance.now() + vipsLostAfter * 1000;
  const vipsOf = (host: string) =>
    host === formerHolder
      ? [FORMER_VIP]
      : VIPS.filter((vip, index) => holders[index] === host || duplicateVips.includes(vip));
  const steps = proxySteps<NoVars>({
    name: 'keepalived',
    pidFile: '/run/pid',
    configure: () => () => [task('write'), task('start', 'service')],
    changeOf: async () => ({
      isSimultaneous,
      ...(vips && { vips }),
      async observe(_, changed) {
        assert.notDeepEqual(changed, []);
        observed?.push(...changed.map(({ name }) => name));
        if (observeError) throw observeError;
      },
      async testLogins(_, changed, held) {
        logins?.push([...changed.map(({ name }) => name), ...held].join());
        if (changed.some(({ name }) => name === rejectsLogins))
          throw new PlayError({ kind: 'failed', what: 'no login' });
      },
      cycleOf: ({ tasks }) => ({
        paths: [],
        activate: sh`:`,
        change: tasks,
        verify: [task('test')],
        resume: [task('resume')],
      }),
    }),
  });
  const base = contextOf(names, (host, fact) =>
    fact === 'IPv4 addresses'
      ? addresses([`192.0.2.${names.indexOf(host) + 1}`, ...(performance.now() < lostAt ? vipsOf(host) : [])])
      : fact.startsWith('VRRP')
        ? FORMER_VIP
        : (states?.[host] ?? state),
  );
  const alive = new Set(base.hosts);
  const log: string[][] = [];
  for (const step of [steps.changeStandby, steps.changeActive, steps.resume, steps.commit]) {
    const layout = await step({
      ...base,
      hosts: [...alive],
      check,
      differing: async (_, tasks) => (isConverged ? [] : tasks),
    });
    planned?.push(...[...alive].flatMap(layout));
    log.push(
      [...alive].flatMap((host) => {
        const words = (inRescue: boolean) =>
          layout(host).flatMap((each) =>
            isRescue(each) === inRescue ? `${host.name} ${each.title.split(' ')[0]}` : [],
          );
        const failed = words(false).findIndex((word) => word === failing || word.endsWith('check'));
        if (failed < 0) return words(false);
        alive.delete(host);
        return [...words(false).slice(0, failed + 1), ...words(true)];
      }),
    );
  }
  return log;
}

/** One to three proxies, with every placement of two virtual IPs. */
const WORLDS: readonly World[] = ['a', 'ab', 'abc'].flatMap(([...names]) =>
  names.flatMap((first) => names.map((second) => ({ names, holders: [first, second] }))),
);

describe('a rolling change of the proxies', () => {
  useSimulatedClock();

  const PAIR: World = { names: ['a', 'b'], holders: ['a', 'a'] };
  const tasksMatching = async (pattern: RegExp, world: Partial<World>) =>
    (await rolled({ ...PAIR, ...world })).flat().filter((word) => pattern.test(word));

  const OUTCOMES: Readonly<Record<string, readonly [Partial<World>, string]>> = {
    'discards the backups if the virtual IPs stay in place': [{}, 'discard'],
    'rolls back if Keepalived releases the virtual IPs seconds after the change': [
      { vipsLostAfter: 5 },
      'restore',
    ],
    'rolls back if no host takes a new virtual IP': [{ vips: ['192.0.2.202'] }, 'restore'],
    'ignores a virtual IP that had two holders before the change': [{ duplicateVips: VIPS }, 'discard'],
  };
  for (const [title, [world, outcome]] of Object.entries(OUTCOMES))
    it(title, async () => {
      assert.deepEqual(await tasksMatching(/restore|discard/, world), [`a ${outcome}`, `b ${outcome}`]);
    });

  it('leaves the active proxy unchanged if the changed standby could not take over', async () => {
    const observeError = new PlayError({ kind: 'failed', what: 'no failover' });
    assert.deepEqual(await tasksMatching(/write|restore|report/, { observeError }), [
      'b write',
      'a restore',
      'a report',
      'b restore',
      'b report',
    ]);
  });

  it('reports the failed test, and runs pending handlers after the restore', async () => {
    const planned: Task[] = [];
    const observeError = new PlayError({ kind: 'failed', what: 'no failover' });
    await rolled({ ...PAIR, observeError, planned });
    const [test, restore, flush] = planned.slice(-4);
    assert.throws(() => test?.say?.(undefined), observeError);
    assert.deepEqual([restore?.type, flush?.type], ['command', flushHandlers().type]);
  });

  it('does not start a rollback when the run is interrupted', async () => {
    const observeError = new Error('interrupted');
    await assert.rejects(rolled({ ...PAIR, observeError }), observeError);
  });

  it('only predicts the change in check mode', async () => {
    assert.deepEqual(await tasksMatching(/^a/, { check: true, vipsLostAfter: 1 }), [
      'a write',
      'a start',
      'a resume',
    ]);
  });

  const ORDERS: Readonly<Record<string, readonly [Partial<World>, readonly string[]]>> = {
    'changes all standbys before the active proxy': [{ names: ['a', 'b', 'c'] }, ['bc', 'a']],
    'changes the holder of a removed virtual IP last': [{ holders: [], formerHolder: 'a' }, ['b', 'a']],
    'does not count a converged proxy as the test': [
      {
        names: ['a', 'b', 'c'],
        holders: ['b', 'c'],
        isConverged: true,
        state: 'running unfinished',
        states: { a: 'running' },
      },
      ['ab', 'c'],
    ],
    'tests one proxy first if none has a virtual IP': [{ holders: [] }, ['a', 'b']],
    'changes active proxies together if their settings must match': [
      { holders: ['a', 'b'], isSimultaneous: true },
      ['', 'ab'],
    ],
  };
  for (const [title, [world, order]] of Object.entries(ORDERS))
    it(title, async () => {
      const written = (await rolled({ ...PAIR, ...world })).map((words) =>
        words.flatMap((word) => (word.endsWith('write') ? word.charAt(0) : [])).join(''),
      );
      assert.deepEqual(written, [...order, '', '']);
    });

  it('neither tests nor stops a converged proxy while another proxy changes', async () => {
    for (const a of ['running', 'drained']) {
      const states = { a, b: 'running unfinished' };
      assert.deepEqual(
        await tasksMatching(/a (back|test|stop|restore)/, { isConverged: true, states, failing: 'b test' }),
        [],
      );
    }
  });

  it('rolls back every proxy, wherever it fails', async () => {
    for (const world of WORLDS)
      for (const failing of world.names.flatMap((name) =>
        ['write', 'test', 'resume'].map((word) => `${name} ${word}`),
      )) {
        const ends = (await rolled({ ...world, failing }))
          .flat()
          .filter((word) => /restore|discard/.test(word));
        assert.deepEqual(
          ends.sort(),
          world.names.map((name) => `${name} restore`),
          JSON.stringify([world, failing]),
        );
      }
  });

  it('never changes an active proxy after a standby has failed', async () => {
    for (const world of WORLDS)
      for (const standby of world.names.filter((name) => !world.holders.includes(name))) {
        const log = (await rolled({ ...world, failing: `${standby} test` })).flat();
        assert.deepEqual(
          world.holders.filter((name) => log.includes(`${name} write`)),
          [],
          JSON.stringify(world),
        );
      }
  });

  const STOPPED: World = { names: ['a', 'b'], holders: ['b', 'b'], states: { a: '' }, failing: 'a test' };

  it('never changes the active proxy after a standby that was stopped has failed', async () => {
    assert.ok(!(await rolled(STOPPED)).flat().includes('b write'));
  });

  it('stops that standby again', async () => {
    const planned: Task[] = [];
    assert.deepEqual((await rolled({ ...STOPPED, planned }))[0], [
      'a write',
      'a start',
      'a test',
      'a stop',
      'a report',
    ]);
    const stop = planned.find(isRescue)?.assess({ code: 0, stdout: '', stderr: '' }, []).apply();
    assert.match(String(stop?.script), /systemctl stop '?keepalived/);
  });

  it('logs in once through each changed proxy, with the virtual IPs that it holds', async () => {
    for (const [world, expected] of [
      [PAIR, ['b', `a,${VIPS}`]],
      [{ names: ['a'], holders: [] }, ['a']],
      [{ names: ['a'], holders: ['a'] }, [`a,${VIPS[0]}`]],
    ] as const) {
      const logins: string[] = [];
      await rolled({ ...world, logins });
      assert.deepEqual(logins, expected);
    }
  });

  it('treats a drained service that was started by hand as running', async () => {
    assert.deepEqual(await tasksMatching(/start/, { state: 'running drained' }), ['b start', 'a start']);
  });

  it('does not roll back for invalid input', async () => {
    const observeError = new PlayError({ kind: 'input', what: 'invalid' });
    await assert.rejects(rolled({ ...PAIR, observeError }), observeError);
  });

  it('does not expect a drained standby to take over', async () => {
    const observed: string[] = [];
    await rolled({ names: ['a', 'b', 'c'], holders: ['c', 'c'], states: { a: 'drained' }, observed });
    assert.deepEqual(observed, ['b']);
  });

  it('tests one proxy first if each has a virtual IP', async () => {
    const [first] = await rolled({ names: ['a', 'b'], holders: ['a', 'b'] });
    assert.deepEqual(first, ['a back', 'a write', 'a start', 'a test']);
  });

  const CASES: Readonly<Record<string, readonly [Partial<World>, string]>> = {
    'adds nothing to a converged run': [{ isConverged: true }, 'write start'],
    'adds nothing to a first run': [{ state: '' }, 'write start'],
    'does not start a drained service': [{ state: 'drained' }, 'back write test resume discard'],
    'tests what an interrupted run has written': [
      { state: 'running unfinished', isConverged: true },
      'back write start test resume discard',
    ],
  };
  for (const [title, [world, words]] of Object.entries(CASES))
    it(title, async () => {
      assert.deepEqual(
        (await rolled({ names: ['a'], holders: [], ...world })).flat(),
        words.split(' ').map((word) => `a ${word}`),
      );
    });
});

describe('the watch of the virtual IPs', () => {
  it('takes the samples of the stable period in one query, and starts again after a gap', async () => {
    const [right, gap] = [addresses(VIPS), addresses([])];
    const replies = [[right, gap, right], [right, right, right], [gap]];
    const run = contextOf(['a'], () => replies.shift()?.join('\n---\n') ?? gap);
    assert.deepEqual((await watchVips(run, VIPS, { within: 60, stableFor: 1 })).wrong, []);
    assert.equal(replies.length, 1);
  });

  it('does not trust its first sample', async () => {
    const samples = [addresses(VIPS)];
    const run = contextOf(['a'], () => samples.shift() ?? addresses(VIPS.slice(1)));
    assert.deepEqual((await watchVips(run, VIPS, { within: 0, stableFor: 60 })).wrong, [
      { vip: VIPS[0], holders: [] },
    ]);
  });
});

inEveryShell('the takeover of a service with another PID file', (box) => {
  it('has a rollback', async () => {
    box().rebase('/var/lib/ts-play');
    box().standIn('systemctl');
    const base = contextOf(['a'], () => '');
    const layout = await proxySteps<NoVars>({
      name: 'haproxy',
      pidFile: box().path('pid'),
      isAdopting: () => true,
      configure: () => () => [task('write')],
      changeOf: async () => ({
        isSimultaneous: false,
        cycleOf: ({ tasks }) => ({ paths: [], activate: sh`:`, change: tasks }),
      }),
    }).changeStandby({
      ...base,
      differing: async (_, tasks) => tasks,
      query: async (hosts, fact) =>
        fact.name === 'state of haproxy'
          ? new Map([['a', fact.parse(await box().run(fact.script))]])
          : base.query(hosts, fact),
    });
    assert.equal(
      base.hosts.flatMap(layout).find(isRescue)?.title,
      'restore the previous configuration of haproxy',
    );
  });
});

inEveryShell('a stopped service that a package installs', (box) => {
  it('gets its handlers only if the installation can start it', async () => {
    box().rebase('/var/lib/ts-play');
    box().standIn('systemctl', 'echo ActiveState=inactive');
    const base = contextOf(['a'], () => '');
    const notified = async () => {
      const layout = await proxySteps<NoVars>({
        name: 'haproxy',
        pidFile: box().path('pid'),
        startsWhenInstalled: () => true,
        startFiles: [box().path('unit'), box().path('users')],
        configure: () => () => [{ ...task('write'), options: { notify: restart('haproxy') } }],
        changeOf: () => assert.fail('no running service changes'),
      }).changeStandby({
        ...base,
        differing: async (_, tasks) => tasks,
        query: async (_, fact) => new Map([['a', fact.parse(await box().run(fact.script))]]),
      });
      return base.hosts.flatMap(layout).flatMap(({ options }) => options.notify ?? []).length;
    };
    assert.equal(await notified(), 0);
    writeFileSync(box().path('users'), '');
    assert.equal(await notified(), 1);
  });
});

describe('a change of the proxies after which logins fail', () => {
  const hostsThat = async (word: string, rejectsLogins: string) =>
    (await rolled({ names: ['a', 'b'], holders: ['a', 'a'], rejectsLogins, vips: [] }))
      .flat()
      .filter((each) => each.endsWith(word));

  it('never reaches the active proxy if they fail at the standby', async () => {
    assert.deepEqual(await hostsThat('write', 'b'), ['b write']);
    assert.ok((await hostsThat('restore', 'b')).includes('b restore'));
  });

  it('is rolled back on all proxies if they fail at the active proxy', async () => {
    assert.deepEqual(await hostsThat('restore', 'a'), ['a restore', 'b restore']);
  });
});

describe('a change of the proxies in check mode', () => {
  it('tells drift which tasks only follow the edit', async () => {
    const planned: Task[] = [];
    await rolled({ names: ['a'], holders: ['a', 'a'], check: true, planned });
    assert.deepEqual(
      planned.map(({ title, followUpFor }) => [title, followUpFor]),
      [
        ['write', undefined],
        ['start', undefined],
        ['resume', 'a'],
      ],
    );
  });
});
