// How the work of another program ends, and what it leaves for later plays and runs.

import assert from 'node:assert/strict';
import type { PlayJob } from '../../../../lib/extras/ansible/run/jobs.ts';
import { withEarlierRuns } from '../../../../lib/features/resume/earlier-runs.ts';
import { defineRole, type Play, PlayError, type RunOptions } from '../../../../lib/index.ts';
import { Progress } from '../../../../lib/journal/progress.ts';
import { eachWorld, rewriting } from '../../../features/undo/world.ts';
import { names, Site } from '../../../run/site.ts';
import { action } from '../../../run/things.ts';
import { command, externalPlay, externalRole } from './stand-ins.ts';

const later = { tasks: [action({ name: 'later' })] };
const ABORTED = new PlayError({ kind: 'aborted', what: 'interrupted' });
const begin = (job: Pick<PlayJob, 'begin'>, host = 'h1', role = 0, tags: string[] = []) =>
  job.begin({ host, role, title: 'module', tags });

const playOf = (work: (job: PlayJob) => unknown, hosts = names, more = {}) =>
  externalPlay(async (job) => {
    await job.start(hosts);
    await work(job);
    return { failed: [], isAborted: false };
  }, more);

async function run(plays: readonly Partial<Play>[], options: Partial<RunOptions> = {}) {
  const site = new Site();
  const result = await site.run(plays, options);
  return { ...result, site, continued: names.filter((name) => site.host(name).done.length > 0).join() };
}

describe('the end of another program', () => {
  it('blames no host after an interrupt, also at a question', async () => {
    const abort = () => Promise.reject(ABORTED);
    for (const [play, options] of [
      [{ roles: [externalRole(abort)] }, {}],
      [playOf(abort), {}],
      [{ roles: [externalRole(async () => {})] }, { confirm: abort }],
      [playOf(() => {}), { confirm: abort }],
    ] as const) {
      const { site, exitCode, continued } = await run([play, later], options);
      assert.deepEqual([exitCode, site.of('host-failed'), site.of('task'), continued], [130, [], [], '']);
    }
  });

  it('is an error of the run if the program fails before it has hosts', async () => {
    const { site, exitCode, continued } = await run([
      externalPlay(() => Promise.reject(new PlayError({ kind: 'failed', what: 'crash' }))),
      later,
    ]);
    assert.deepEqual(
      [exitCode, site.of('error').map(({ error }) => error.what), continued],
      [2, ['crash'], ''],
    );
  });

  it('names the role in which the program has failed', async () => {
    const { site } = await run([{ roles: [externalRole(() => assert.fail('crash'))] }]);
    assert.match(site.of('host-failed')[0]?.error.where ?? '', /role a/);
  });

  it('leaves the hosts that its roles have halted unfinished', async () => {
    const program = externalRole(async (job) => {
      await begin(job, 'h1').end({
        status: 'failed',
        changes: [],
        error: new PlayError({ kind: 'failed', what: 'x' }),
      });
      job.halt(['h2', 'h3']);
    });
    const { site, continued } = await run([{ roles: [program], maxFailed: 0, serial: 3 }, later]);
    assert.deepEqual([site.of('play-end')[0]?.unfinished, continued], [['h2', 'h3'], '']);
  });

  it('names the halted hosts of a play, also if none has failed', async () => {
    const { site, continued } = await run([playOf((job) => job.halt(['h1', 'h2'])), later]);
    assert.deepEqual(
      [site.of('warning').map(({ text }) => text), continued],
      [['play "other" stops; hosts not finished: h1, h2'], 'h3'],
    );
  });

  it('accepts any tag to skip, because it does not report skipped tasks', async () => {
    const play = playOf((job) => begin(job).end({ status: 'ok', changes: [] }), names, { hasIncludes: true });
    const { site, exitCode } = await run([play], { skipTags: ['hidden'] });
    assert.deepEqual([exitCode, site.of('warning')], [0, []]);
  });

  it('accepts the tags of its plays and of the tasks that it has reported', async () => {
    const play = playOf((job) => begin(job, 'h1', 0, ['found']).end({ status: 'ok', changes: [] }), names, {
      hasIncludes: true,
    });
    const codes = [];
    for (const tag of ['own', 'found', 'typo'])
      codes.push(
        await run([play], { tags: [tag] }).then(
          ({ exitCode }) => exitCode,
          () => 'refused',
        ),
      );
    assert.deepEqual(
      codes.map((code) => code === 0),
      [true, true, false],
    );
  });
});

describe('the pending handlers of another program', () => {
  const notifying = playOf(async (job) => {
    job.pendingHandlers.set('h1', ['restart', 'reload']).set('h2', []);
    for (const host of names) await begin(job, host).end({ status: 'changed', changes: [] });
  });

  async function resume(work: (job: PlayJob) => unknown) {
    const resumed = new Progress();
    for (const event of (await run([notifying])).site.events) resumed.take(event);
    return run([playOf(work)], withEarlierRuns<Partial<RunOptions>>({}, { resumed }));
  }

  it('are in the results of their host', async () => {
    const { site } = await run([notifying]);
    const expected = [['restart', 'reload'], [], undefined];
    for (const events of [site.of('task'), site.of('role-end').filter(({ role }) => role === 'a')])
      assert.deepEqual(
        events.map(({ pending }) => pending),
        expected,
      );
    assert.ok(site.of('applying').every((event) => !('pending' in event)));
  });

  it('are announced by a resumed run, and given to the program', async () => {
    let given: unknown;
    const { site, exitCode } = await resume((job) => {
      given = [...job.pendingHandlers];
      job.pendingHandlers.delete('h1');
    });
    const [{ text = '', ...warning } = {}, ...others] = site.of('warning');
    const pending = ['restart', 'reload'];
    assert.deepEqual(
      [given, warning, others, exitCode],
      [
        [['h1', pending]],
        { type: 'warning', code: 'pending-handler', play: 'other', host: 'h1', pending },
        [],
        0,
      ],
    );
    assert.match(text, /"restart", "reload"$/);
  });

  it('fail a resumed run that has not run them', async () => {
    const { site, exitCode } = await resume(() => {});
    assert.deepEqual([exitCode, site.of('error')[0]?.error.why], [2, 'h1: restart\nh1: reload']);
  });
});

describe("the undo record of another program's play", () => {
  const world = eachWorld();
  async function records(host: string, options: Partial<RunOptions> = {}) {
    const play = playOf(
      async (job) => {
        await job.host(host, {}).run(command);
        await begin(job, host, 1).end({ status: 'changed', changes: [] });
      },
      [host],
    );
    const connect = async () => rewriting(world(), []);
    const { site, exitCode } = await run([play], { undo: world().store, connect, wait: true, ...options });
    assert.equal(exitCode, 0);
    return site.of('applying').flatMap(({ record }) => record?.host ?? []);
  }

  it('names the play, also on a host that the play has found only during the run', async () => {
    assert.deepEqual(await records('h9'), ['h9']);
    assert.match(world().sh('cat ../store/*/*.about'), /"title":"play other"/);
  });

  it('is not written outside the inventory, in check mode, or if records are off', async () => {
    const found = [
      await records('added'),
      await records('h1', { check: true }),
      await records('h1', { undo: false }),
    ];
    assert.deepEqual([found.flat(), world().sh('ls ..')], [[], 'root']);
  });
});

describe('the variables of typed roles that another program gets', () => {
  const world = eachWorld();
  /** Their names, and those that a warning names. The file of the role `typed` has one variable. */
  async function seen(file: string, mayRead: boolean) {
    world().sh("echo 'kernel: linux' >Linux.yml");
    const defaults: string[] = [];
    const program = externalRole(async (job) => void defaults.push(...job.roleDefaults('h1').keys()), {
      mayRead: () => mayRead,
    });
    const roles = [
      program,
      defineRole({ name: 'typed', varsFiles: world().at(file) })(),
      defineRole({ name: 'closed', selfContained: true, defaults: { hidden: 1 } })(),
    ];
    const { site } = await run([{ hosts: 'h1', roles }]);
    return [defaults, site.of('warning').flatMap(({ text }) => /do not see (\w+)/.exec(text)?.[1] ?? [])];
  }

  it('lack those of self-contained roles', async () => {
    assert.deepEqual(await seen('Linux.yml', true), [['kernel'], []]);
  });

  it('lack those that need unread facts, with a warning if the program may use them', async () => {
    assert.deepEqual(await seen('{{ ansible_system }}.yml', true), [[], ['kernel']]);
    assert.deepEqual(await seen('{{ ansible_system }}.yml', false), [[], []]);
  });
});
