import assert from 'node:assert/strict';
import { parseInventory } from '../../../lib/inventory/load.ts';
import type { HostOrder, Play } from '../../../lib/model/play.ts';
import { inOrder } from '../../../lib/run/prepare/pace.ts';
import { othersFirst } from '../../support/latch.ts';
import { role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const a = action({ name: 'a' });
const b = action({ name: 'b' });
const done = (site: Site) =>
  Object.fromEntries([...site.hosts].map(([name, host]) => [name, host.done.join('')]));

/** The applies with this text fail on these hosts. */
const failingOn = (hosts: readonly string[], text = 'do') =>
  new Site((host, { id, code }) =>
    hosts.includes(host) && id === 'apply' && code.includes(text) ? { code: 1 } : undefined,
  );

describe('order', () => {
  const { hosts } = parseInventory('all: {hosts: {b: , c: , a: }}', 'hosts.yml');
  const ordered = (order: HostOrder) =>
    inOrder([...hosts.values()], { name: 'p', hosts: 'all', order }, () => ranks.pop() ?? 0)
      .map(({ name }) => name)
      .join('');
  let ranks: number[] = [];

  it('sorts the hosts as in Ansible', () => {
    assert.equal(ordered('inventory'), 'bca');
    assert.equal(ordered('reverse_inventory'), 'acb');
    assert.equal(ordered('sorted'), 'abc');
    assert.equal(ordered('reverse_sorted'), 'cba');
    ranks = [0.5, 0.1, 0.9];
    assert.equal(ordered('shuffle'), 'cab');
  });

  it('decides which batch is first, and who runs tasks with once', async () => {
    const site = new Site();
    const once = action({ name: 'o' }, { once: true });
    await site.run([{ order: 'reverse_sorted', serial: 1, tasks: [once] }]);
    assert.deepEqual([...site.hosts.keys()], ['h3', 'h2', 'h1']);
    assert.deepEqual(done(site), { h3: 'o', h2: '', h1: '' });
  });

  it('does not change the order of the hosts that roles see as the hosts of the play', async () => {
    const seen = new Set<string>();
    const probeSet = role('look', ({ playHosts }) => {
      seen.add(playHosts.map(({ name }) => name).join());
      return () => [];
    });
    await new Site().run([{ order: 'reverse_sorted', roles: [probeSet()] }]);
    assert.deepEqual([...seen], ['h1,h2,h3']);
  });
});

describe('throttle', () => {
  const most = async (play: Partial<Play>, forks = 20) => {
    let now = 0;
    let highest = 0;
    const site = new Site(async (_, { id }) => {
      if (id !== 'apply') return undefined;
      now += 1;
      highest = Math.max(highest, now);
      await othersFirst();
      now -= 1;
      return undefined;
    });
    assert.equal((await site.run([{ tasks: [a], ...play }], { forks })).exitCode, 0);
    return highest;
  };

  it('limits how many hosts work at the same time', async () => {
    assert.equal(await most({}), 3);
    assert.equal(await most({ throttle: 2 }), 2);
    assert.equal(await most({ throttle: 2 }, 1), 1);
  });
});

describe('maxFailed', () => {
  it('lets a play continue with the next batches', async () => {
    const site = failingOn(['h1']);
    const { exitCode } = await site.run([{ serial: 1, maxFailed: 1, tasks: [a] }, { tasks: [b] }]);
    assert.equal(exitCode, 2);
    assert.deepEqual(done(site), { h1: '', h2: 'ab', h3: 'ab' });
  });

  it('counts the failures of all batches, and ends the run after too many', async () => {
    const site = failingOn(['h1', 'h2']);
    const last = { name: 'last', always: true, hosts: 'h3', tasks: [b] };
    await site.run([{ serial: 1, maxFailed: '34%', tasks: [a] }, { tasks: [b] }, last]);
    assert.deepEqual(done(site), { h1: '', h2: '', h3: 'b' });
    assert.deepEqual(
      site.of('warning').map(({ text }) => text),
      [
        'play "p1" stops: h1, h2 failed, but maxFailed is 34%; hosts not changed: h3',
        'the run stops after play "p1"; plays not started: p2',
      ],
    );
  });

  it('starts no further step on the other hosts', async () => {
    for (const strategy of ['linear', 'free'] as const) {
      const site = failingOn(['h1']);
      const roles = [role('r', () => () => [a])()];
      const slow = thing({ name: 'slow', value: 'new' });
      const tasks = ({ name }: { readonly name: string }) => (name === 'h1' ? [] : [slow]);
      await site.run([{ hosts: 'h1,h2', throttle: 1, maxFailed: 0, strategy, roles, tasks }]);
      assert.equal(site.host('h2').values.has('slow'), false, strategy);
      assert.match(
        site.of('warning')[0]?.text ?? '',
        /h1 failed, but maxFailed is 0; hosts not finished: h2$/,
      );
    }
  });

  it('counts unreachable hosts', async () => {
    const site = new Site(undefined, ['h1']);
    const { exitCode } = await site.run([{ maxFailed: 0, tasks: [a] }]);
    assert.equal(exitCode, 4);
    assert.deepEqual(Object.values(done(site)).filter(Boolean), []);
  });
});

describe('strategy', () => {
  /** Which host made which change, in order; h1 is slow. */
  const changes = async (play: Partial<Play>) => {
    const log: string[] = [];
    const site = new Site(async (host, { id, code }) => {
      if (id !== 'apply') return undefined;
      if (host === 'h1') await othersFirst();
      log.push(`${host} ${code.at(-1)}`);
      return undefined;
    });
    assert.equal((await site.run([{ hosts: 'h1,h2', ...play }])).exitCode, 0);
    return log;
  };
  const first = () => () => [a];
  const second = () => () => [b];
  const looking = ({ hosts }: { readonly hosts: readonly unknown[] }) => {
    assert.equal(hosts.length, 2);
    return () => [b];
  };

  it('linear: all hosts finish a step before the next one', async () => {
    const log = await changes({ roles: [role('r', first, second)()] });
    assert.deepEqual(log, ['h2 a', 'h1 a', 'h2 b', 'h1 b']);
  });

  it('free: a host does not wait before steps that don’t look at the hosts, and before the play’s tasks', async () => {
    const tasks = [action({ name: 'c' })];
    const log = await changes({ strategy: 'free', roles: [role('r', first, second)()], tasks });
    assert.deepEqual(log, ['h2 a', 'h2 b', 'h2 c', 'h1 a', 'h1 b', 'h1 c']);
  });

  it('free: a step that looks at the hosts still waits for all of them', async () => {
    const log = await changes({ strategy: 'free', roles: [role('r', first, looking)()] });
    assert.deepEqual(log, ['h2 a', 'h1 a', 'h2 b', 'h1 b']);
  });

  it('free: a host that fails does not begin its next step', async () => {
    const site = failingOn(['h1'], 'do a');
    await site.run([{ hosts: 'h1,h2', strategy: 'free', roles: [role('r', first, second)()] }]);
    assert.deepEqual(done(site), { h1: '', h2: 'ab' });
  });
});

describe('a play with invalid options', () => {
  const invalid: readonly (readonly [object, string])[] = [
    [
      { order: 'random' },
      `order of play "p1" must be 'inventory' or 'reverse_inventory' or 'sorted' or 'reverse_sorted' or 'shuffle', not "random"`,
    ],
    [{ throttle: 0 }, 'throttle of play "p1" must be a whole number above 0, not 0'],
    [{ maxFailed: 'some' }, 'maxFailed must be a number of hosts or a percentage, not "some"'],
    [{ maxFailed: -1 }, 'maxFailed must be a number of hosts or a percentage, not -1'],
    [{ strategy: 'host_pinned' }, 'strategy of play "p1" must be \'linear\' or \'free\', not "host_pinned"'],
  ];
  for (const [play, what] of invalid) {
    it(`is refused: ${what}`, async () => {
      await assert.rejects(new Site().run([{ tasks: [a], ...play }]), { kind: 'input', what });
    });
  }
});
