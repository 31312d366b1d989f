import assert from 'node:assert/strict';
import { leadingHosts } from '../../../lib/features/turns/earlier-turns.ts';
import { PlayError, type RunEvent, sh } from '../../../lib/index.ts';
import { handlerTask } from '../../../lib/model/handler.ts';
import type { HostWork } from '../../../lib/run/prepare/work.ts';
import { undoPlay } from '../../../lib/run/schedule/batch-work.ts';
import { PlayHosts } from '../../../lib/run/schedule/play-hosts.ts';
import { originOf } from '../../../lib/run/schedule/step-options.ts';
import { inventory, names, role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

describe('the hosts of a batch', () => {
  const LOST = new PlayError({ kind: 'unreachable', what: 'lost' });
  const hostsOf = (events: RunEvent[] = []) =>
    new PlayHosts(
      'p',
      [...inventory.hosts.values()],
      {
        options: {},
        emit: (event: RunEvent) => events.push(event),
        forks: { add: (work: () => unknown) => work() },
      } as never,
      1,
    );

  it('leave in the same phases when an executor replays their failures', async () => {
    const failures = new Map<string, PlayError>();
    for (const isReplay of [false, true]) {
      const [hosts, log] = [hostsOf(), [] as string[]];
      hosts.failures = {
        failure: (...key) => failures.get(key.join()),
        dropped: (host, phase, error) => void failures.set(`${host},${phase}`, error),
      };
      await hosts.onAll(async ({ name }) => void log.push(name), ['h3', 'unknown']);
      if (!isReplay) hosts.drop('h1', LOST);
      await hosts.onAll(async ({ name }) => {
        if (name === 'h2' && !isReplay) throw new Error('broken');
        log.push(name);
      });
      assert.deepEqual(
        [log.join(), hosts.failed, hosts.unreachable],
        ['h3,h1,h2,h9,h3,h9', ['h1', 'h2'], ['h1']],
      );
    }
  });

  it('fail once, and are not all unreachable because one is', () => {
    const events: RunEvent[] = [];
    const hosts = hostsOf(events);
    hosts.finish('h9');
    hosts.dropAll(LOST.at({ host: 'h2' }));
    hosts.drop('h1', LOST);
    hosts.leave('h1');
    assert.deepEqual(
      [events.map(({ type }) => type), hosts.failed],
      [['host-failed', 'unreachable', 'host-failed'], names],
    );
  });

  it('begin with a failed turn, after the host of a task with once', async () => {
    const handler = handlerTask('r', { name: 'restart', script: sh`:`, oneAtATime: 'app' });
    for (const [once, failed, check, expected] of [
      [true, ['h3'], false, 'h1,h3'],
      [false, ['h3'], false, 'h3'],
      [true, [], false, ''],
      [true, ['h3'], true, ''],
    ] as const) {
      const turns: object[] = [];
      const session = async () => ({
        roundTrips: 0,
        ask: () => turns.push(...failed.map((host) => ({ host }))),
      });
      const batch = {
        hosts: { left: [{}] },
        shells: { session },
        running: {
          options: { check },
          pool: { isDeferred: () => false },
        },
      };
      const steps = [
        { tasks: new Map() },
        { first: 'h1', tasks: new Map([['h1', [action({ name: 'a' }, { once }), handler]]]) },
      ];
      assert.equal(
        (await leadingHosts(steps as never, batch as never, { open: () => turns } as never)).join(),
        expected,
      );
    }
  });

  it('pass a later task with once to the next host with the free strategy', async () => {
    for (const [failing, expected] of [
      ['', 'h1'],
      ['h1', 'h2'],
      ['h1 h2', 'h3'],
    ] as const) {
      const site = new Site((host, { code }) =>
        failing.includes(host) && code.includes('do prepare') ? { code: 1 } : undefined,
      );
      await site.run([
        {
          strategy: 'free',
          preTasks: [action({ name: 'prepare' })],
          tasks: [action({ name: 'migrate' }, { once: true }), action({ name: 'start' })],
        },
      ]);
      assert.equal(names.filter((name) => site.host(name).done.includes('migrate')).join(), expected);
      assert.equal(site.host('h3').done.at(-1), 'start');
    }
  });

  it('report the output, the changes and the errors of ad hoc work', async () => {
    const site = new Site(undefined, ['h3']);
    const work: HostWork = {
      title: 'work',
      async run({ host, session, print }) {
        assert.equal(await session(), await session());
        print('stderr', 'Permission denied');
        print('stdout', 'done');
        if (host.name === 'h2') throw new PlayError({ kind: 'failed', what: 'broken' });
        return { status: 'changed', code: 0, changes: [{ what: 'run' }] };
      },
    };
    const play = { name: 'p', work };
    await site.run([play, { hosts: 'all', roles: [role('r', async () => () => [])()] }], {
      forks: 1,
      user: 'ops',
    });
    assert.deepEqual(
      site
        .of('task')
        .map(({ id, role, status, code, changes, error }) => [
          id,
          role,
          status,
          code,
          changes.length,
          error?.next,
        ]),
      [
        ['p/1', 'tasks', 'changed', 0, 1, undefined],
        ['p/2', 'tasks', 'failed', undefined, 0, 'to do it as root, add -b'],
      ],
    );
    assert.deepEqual(
      [
        site.of('applying').length,
        site.of('output').length,
        site.of('unreachable')[0]?.host,
        site.of('play')[1]?.hosts,
      ],
      [2, 4, 'h3', ['h1', 'h9']],
    );
  });
});

describe("a play's undo tasks", () => {
  it('inherit its login and its variables, but not its roles or its batches', () => {
    for (const inherited of [{}, { become: false, remoteUser: 'ann', vars: {} }]) {
      const common = { hosts: 'web', env: { A: '1' }, varsFiles: ['f'], ...inherited };
      const { name, play, roles, batches } = undoPlay(
        { name: 'p', roles: [{}], play: { ...common, serial: 1 } } as never,
        [],
      );
      assert.deepEqual([play, roles, batches], [{ ...common, name, tasks: [] }, [], [[]]]);
    }
  });
});

describe('the origin of a task', () => {
  it('identifies its list only if the names of its play and its role are unique', () => {
    const [own, other] = [action({ name: 'a' }, { on: 'db' }), thing({ name: 'b', value: '1' })];
    const origin = (plays: string, roles: string) =>
      originOf(
        own,
        [own, other],
        'h',
        {
          role: 'r',
          index: 0,
          planned: { name: 'p', play: { name: 'p' }, roles: [...roles].map((name) => ({ use: { name } })) },
        } as never,
        {
          options: { playbookName: '/a/site.ts' },
          playbook: { plays: [...plays].map((name) => ({ name })) },
        } as never,
      );
    const { list, target, others } = origin('pq', 'rs');
    assert.deepEqual(
      [list, target, origin('pp', 'r').list, origin('p', 'rr').list],
      ['["site.ts","p","r",0,"h"]', 'db', undefined, undefined],
    );
    assert.deepEqual(
      others.map(({ type, isReadable, want }) => [type, isReadable, want()]),
      [['thing', true, { name: 'b', value: '1' }]],
    );
  });
});
