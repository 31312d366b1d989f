// A function stands in for Ansible here. spec/extras/ansible runs the real program.

import assert from 'node:assert/strict';
import { standIn } from '../../../../lib/extras/ansible/play/stand-in.ts';
import type {
  ExternalJob,
  ExternalOutcome,
  PlayJob,
  RolesJob,
  RunnableRole,
} from '../../../../lib/extras/ansible/run/jobs.ts';
import { defineRole, PlayError, type RunOptions, sh } from '../../../../lib/index.ts';
import { asRoleUse } from '../../../../lib/model/role.ts';
import { eachWorld, rewriting } from '../../../features/undo/world.ts';
import { names, role, Site } from '../../../run/site.ts';
import { action } from '../../../run/things.ts';
import { command, externalPlay } from './stand-ins.ts';

const BROKEN = new PlayError({ kind: 'failed', what: 'broken' });
const tasks = [action({ name: 'later' })];
let site: Site;

const report = (job: ExternalJob, host: string, role: number, status: ExternalOutcome['status']) =>
  job
    .begin({ host, role, title: 'module', tags: [] })
    .end({ status, changes: [], ...(status === 'failed' && { error: BROKEN }) });
const continued = () => names.filter((name) => site.host(name).done.includes('later')).join();
const ends = (name: string) =>
  site
    .of('role-end')
    .flatMap(({ host, role, ok }) => (host === name ? `${role} ${ok}` : []))
    .join();
const warnings = () =>
  site.of('warning').flatMap(({ code, host = '', text }) => (code === 'ansible' ? `${host}:${text}` : []));

describe('the roles of another program', () => {
  const world = eachWorld();
  const connect = async () => {
    site.connected.push('local');
    return rewriting(world(), []);
  };
  let jobs: RolesJob[];
  /** Runs the roles a, b and c, and then a typed task. The role c does not apply to h3. */
  function play(
    work: (job: RolesJob) => unknown,
    keys = {},
    options: Partial<RunOptions> = {},
    typed: ReturnType<typeof asRoleUse>[] = [],
  ) {
    site = new Site();
    jobs = [];
    const run = async (job: RolesJob) => {
      jobs.push(job);
      await work(job);
    };
    const roles = ['a', 'b', 'c'].map((name) =>
      asRoleUse({
        ...role(
          name,
          async () => (host) => (name === 'c' && host.name === 'h3' ? [] : [standIn(() => `task ${name}`)]),
        )(),
        tags: [name],
        foreign: { program: 'other', check: () => [], run } as RunnableRole,
      }),
    );
    return site.run([{ roles: [...roles, ...typed], tasks, ...keys }], options);
  }

  it('run in one call for each batch, with the settings of the play', async () => {
    const schema = (name: string) =>
      ({
        type: 'object',
        additionalProperties: false,
        properties: {
          [name]: { type: 'string', default: 'x', description: 'd' },
          [`${name}_unset`]: { type: 'string', description: 'd' },
        },
      }) as const;
    const typed = defineRole({
      name: 'typed',
      description: 'd',
      prefix: 't_',
      vars: schema('t_port'),
      steps: [async () => () => []],
    })();
    const defaults: string[] = [];
    await play(
      (job) => defaults.push(...job.roleDefaults('h1').keys()),
      { serial: 2, throttle: 2, tags: ['p'], env: { A: '1' }, vars: schema('color') },
      { skipTags: [] },
      [typed],
    );
    assert.deepEqual(
      jobs.map(({ hosts }) => hosts),
      [['h1', 'h2'], ['h3']],
    );
    const [, job] = jobs;
    assert.ok(job);
    assert.deepEqual(
      [
        job.playHosts,
        job.selected,
        job.check,
        job.drift,
        job.hasStartTask,
        job.removedHosts,
        job.context.options.forks,
      ],
      [names, [0, 1, 2], false, false, false, [], 2],
    );
    assert.deepEqual(
      job.roles.map(({ tags, skippedHosts }) => `${tags}:${skippedHosts}`),
      ['p,a:', 'p,b:', 'p,c:h3'],
    );
    assert.deepEqual(
      [job.environments, [...job.playDefaults.keys()], defaults],
      [new Map([['h3', { A: '1' }]]), ['color'], ['t_port', 't_port']],
    );
    assert.equal(ends('h1'), 'a true,b true,c true,typed true,tasks true');
    assert.deepEqual(
      site.of('task').map(({ task }) => task),
      ['later', 'later', 'later'],
    );
  });

  it('obey the selection of roles, tags and the start task', async () => {
    await play(() => {}, {}, { roles: ['b'] });
    assert.deepEqual(
      jobs[0]?.selected.map((at) => jobs[0]?.roles[at]?.tags),
      [['b']],
    );
    await play(() => {}, {}, { tags: ['c'] });
    assert.deepEqual(jobs[0]?.hosts, ['h1', 'h2']);
    await play(() => {}, {}, { startAtTask: 'task b' });
    assert.equal(jobs[0]?.hasStartTask, true);
    await play(() => {}, {}, { finished: (_play, _host, role) => Number(role === 'a') });
    assert.equal(jobs[0]?.hasStartTask, false);
    await play(() => {}, {}, { startAtTask: 'later' });
    assert.deepEqual([jobs.length, continued()], [0, 'h1,h2,h3']);
  });

  it('end where a host has failed or was lost', async () => {
    await play(async (job) => {
      await report(job, 'h1', 1, 'failed');
      await report(job, 'h1', 2, 'failed');
      job
        .begin({ host: 'h2', role: 1, title: 't', tags: [] })
        .lose(new PlayError({ kind: 'unreachable', what: 'lost' }));
    });
    assert.deepEqual(
      [ends('h1'), ends('h2'), continued()],
      ['a true,b false,c false', 'a true,b false', 'h3'],
    );
    assert.deepEqual(
      site.of('unreachable').map(({ host }) => host),
      ['h2'],
    );
  });

  it('tell a later batch which hosts have failed', async () => {
    await play((job) => job.drop('h1', BROKEN), { serial: 2, maxFailed: 2 });
    assert.deepEqual([jobs[1]?.removedHosts, jobs[1]?.mayFail], [['h1'], 1]);
  });

  it('fail all their hosts if the program fails', async () => {
    await play(() => assert.fail('crash'));
    assert.deepEqual([site.of('host-failed').map(({ host }) => host), continued()], [names, '']);
  });

  for (const [hosts, endsPlay, expected] of [
    [['h1'], false, 'h2,h3'],
    [null, false, 'h3'],
    [null, true, ''],
  ] as const)
    it(`can end the play for ${hosts ?? (endsPlay ? 'all hosts' : 'a batch')}`, async () => {
      await play((job) => jobs.length === 1 && job.leave(hosts, endsPlay), { serial: 2 });
      assert.equal(continued(), expected);
    });

  it('need one confirmation for each host, except in check mode', async () => {
    const asked: unknown[] = [];
    const confirm: RunOptions['confirm'] = async ({ host, role, task, changes, isRescue }) => {
      asked.push([role, task, changes, isRescue]);
      return host === 'h3' ? assert.fail('no terminal') : host === 'h1';
    };
    await play(() => {}, {}, { confirm });
    assert.deepEqual(
      [jobs[0]?.hosts, asked[0]],
      [['h1'], ['a', 'all tasks of a, b, c', [{ what: 'run' }], false]],
    );
    assert.deepEqual(
      site
        .of('task')
        .slice(0, 2)
        .map(({ host, status, changes }) => [host, status, changes]),
      [
        ['h2', 'skipped', []],
        ['h3', 'failed', []],
      ],
    );
    await play(() => {}, {}, { confirm, check: true });
    assert.deepEqual(jobs[0]?.hosts, names);
    await play(() => {}, {}, { confirm: async () => false });
    assert.equal(jobs.length, 0);
  });

  it('get one undo record for each role that changes a contacted host', async () => {
    await play(
      async (job) => {
        await job.host('h1', {}).run(command);
        await report(job, 'h1', 0, 'ok');
        for (const host of ['h1', 'h1', 'h2']) await report(job, host, 1, 'changed');
      },
      { hosts: 'h1,h2', tasks: [] },
      { undo: world().store, connect, wait: true },
    );
    assert.deepEqual(
      site.of('applying').map(({ role, record }) => role + (record?.host ?? '')),
      ['a', 'b', 'bh1', 'b', 'b'],
    );
    assert.deepEqual(
      site.of('role').flatMap(({ host, role, tasks }) => (host === 'h1' && role === 'b' ? [tasks] : [])),
      [[]],
    );
    assert.match(world().sh('cat ../store/*/*.about'), /role b/);
  });

  it('keep their statuses in check mode, and pass predictions to later roles', async () => {
    const statuses = ['changed', 'would change', 'unknown'] as const;
    let counts: number[] = [];
    const reader = role('reader', async ({ pending }) => {
      counts = names.map((name) => pending(name).length);
      return () => [];
    })();
    await play(
      async (job) => {
        for (const [at, status] of statuses.entries()) await report(job, `h${at + 1}`, 0, status);
      },
      { tasks: [] },
      { check: true },
      [reader],
    );
    assert.deepEqual(
      [site.of('task').map(({ status }) => status), site.of('applying'), counts],
      [statuses, [], [0, 1, 1]],
    );
  });

  it('show messages, and each warning once for each host', async () => {
    await play((job) => {
      for (const host of [undefined, 'h1', 'h1']) job.warn('old', host);
      job.begin({ host: 'h1', role: 0, title: 't', tags: [] }).show('hello');
    });
    assert.deepEqual(warnings(), [':old', 'h1:old']);
    assert.deepEqual(
      site.of('report').map(({ title, data }) => [title, data]),
      [['h1: t', { host: 'h1', text: 'hello' }]],
    );
  });

  it('can copy files in both directions', async () => {
    world().sh('echo one >a');
    await play(
      async (job) => {
        const host = job.host('h1', {});
        await host.put('copy', world().at('a'), world().at('b'));
        await host.run({ ...command, script: sh`echo two >>${world().at('b')}` });
        await host.get(world().at('b'), world().at('c'));
      },
      { hosts: 'h1', tasks: [] },
      { connect, wait: true },
    );
    assert.equal(world().sh('cat c'), 'one\ntwo');
  });

  it('share the connection until the login differs or is reset', async () => {
    const counts: number[] = [];
    const { exitCode } = await play(
      async (job) => {
        const use = async (login = {}) => {
          await job.host('h1', login).run(command);
          counts.push(site.connected.length);
        };
        await use({ ansible_user: job.host('h1', {}).login });
        await use({ ansible_port: 2222 });
        await use({ ansible_port: 2222 });
        job.resetConnection('h1');
        await use();
        job.expectRestart('h1')();
        await use();
      },
      { hosts: 'h1', tasks: [] },
      { connect, check: true },
    );
    assert.deepEqual([counts, exitCode], [[1, 2, 2, 3, 4], 0]);
  });
});

describe('a play of another program', () => {
  let jobs: PlayJob[];
  function play(
    work: (job: PlayJob) => unknown,
    { failed = [] as string[], isAborted = false, hosts = names, before = {} } = {},
    options: Partial<RunOptions> = {},
  ) {
    site = new Site((host, { code }) => (host === 'h1' && code.includes('do bad') ? { code: 1 } : undefined));
    jobs = [];
    const run = async (job: PlayJob) => {
      jobs.push(job);
      await job.start(names);
      await work(job);
      return { failed, isAborted };
    };
    const placeholder = externalPlay(run, { hosts });
    return site.run([{ tasks: [], ...before }, placeholder, { tasks }], options);
  }

  it('starts without the failed hosts, and decides which hosts continue', async () => {
    await play(() => {}, { before: { tasks: [action({ name: 'bad' })] }, failed: ['h2'] });
    assert.deepEqual(
      [jobs[0]?.removedHosts, jobs[0]?.hasStartTask, site.of('play')[1]?.hosts, continued(), warnings()],
      [['h1'], false, ['h2', 'h3'], 'h1,h3', []],
    );
    assert.deepEqual(site.of('play-end')[1], { type: 'play-end', play: 'other' });
    assert.equal(ends('h2'), 'tasks true,a true,tasks true');
  });

  it('reports halted hosts as unfinished, and no role that has not begun', async () => {
    await play(
      async (job) => {
        await report(job, 'h1', 1, 'failed');
        await report(job, 'h2', 0, 'ok');
        job.halt(['h2']);
      },
      { failed: ['h1'], before: { hosts: 'h9' } },
    );
    assert.deepEqual(
      [ends('h1'), ends('h2'), continued(), site.of('play-end')[1]?.unfinished],
      ['tasks false', 'a false', 'h3', ['h2']],
    );
    assert.match(warnings().join(), /stops: h1 failed; .*: h2$/);
  });

  it('leaves no change open on a host that was never reached', async () => {
    await play((job) => job.begin({ host: 'h1', role: 0, title: 't', tags: [] }).lose(BROKEN), {
      isAborted: true,
      before: { hosts: 'h9' },
    });
    assert.deepEqual(
      site.of('applied').map(({ host }) => host),
      ['h1'],
    );
  });

  it('ends the run if the program aborts or fails', async () => {
    await play(() => {}, { isAborted: true });
    assert.equal(continued(), '');
    await play(() => assert.fail('crash'));
    assert.deepEqual([site.of('host-failed').length, site.of('play').length], [3, 2]);
  });

  it('is skipped before the start task', async () => {
    await play(() => {}, {}, { startAtTask: 'later' });
    assert.deepEqual([jobs.length, site.of('play').length, continued()], [0, 3, 'h1,h2,h3']);
    await play(() => {}, {}, { startAtTask: 'module' });
    assert.equal(jobs[0]?.hasStartTask, true);
  });

  it('is skipped by resume only if all its hosts are known to have finished', async () => {
    const finished: RunOptions['finished'] = (play, host, role) =>
      Number(play === 'other' && role === 'tasks' && host !== 'h3');
    for (const [hosts, expected] of [
      [
        ['h1', 'h2'],
        [0, 0],
      ],
      [names, [1, 0]],
      [[], [1, 1]],
    ] as const) {
      await play(() => {}, { hosts: [...hosts] }, { finished });
      assert.deepEqual([jobs.length, warnings().length], expected);
    }
  });
});
