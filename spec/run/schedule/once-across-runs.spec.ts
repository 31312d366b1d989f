// Tasks with `once` in a run that resumes or follows a failed run.
import assert from 'node:assert/strict';
import {
  block,
  type Play,
  type RunOptions,
  type ScriptResult,
  type Task,
  withResult,
} from '../../../lib/index.ts';
import { Progress } from '../../../lib/journal/progress.ts';
import { withEarlierRuns } from '../../../lib/run/prepare/earlier-runs.ts';
import { names, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const once = (name: string, options = {}) => action({ name }, { once: true, ...options });
const deploy = action({ name: 'deploy' });
const done = (site: Site) => names.map((name) => site.host(name).done.join());
const codes = (site: Site) => site.of('warning').map(({ code }) => code);

describe('a task with once that has succeeded before its role failed', () => {
  /** Fails at `deploy`, and then resumes. `between` may damage the stored results. */
  async function resume(play: Partial<Play>, strict: 2 | 3, between = (_: Map<string, ScriptResult>) => {}) {
    const results = new Map<string, ScriptResult>();
    const first = new Site((_, { code }) =>
      code.includes('do deploy') ? { code: 1 } : code.includes('do token') ? 'first' : undefined,
    );
    await first.run([play], withEarlierRuns<Partial<RunOptions>>({ strict }, { results }));
    between(results);
    const resumed = new Progress();
    for (const event of first.events) resumed.take(event);
    const site = new Site((_, { code }) => (code.includes('do token') ? 'second' : undefined));
    const options: Partial<RunOptions> = { strict, finished: (...role) => resumed.finished(...role) };
    const { errors } = await site.run([play], withEarlierRuns(options, { results, resumed }));
    return { done: done(site), codes: codes(site), errors };
  }
  const tasks = [once('migrate'), deploy];

  it('is skipped at level 3', async () => {
    assert.deepEqual(await resume({ tasks }, 3), {
      done: ['deploy', 'deploy', 'deploy'],
      codes: [],
      errors: [],
    });
  });

  it('runs again below level 3, with a warning unless the play allows it', async () => {
    const expected = { done: ['migrate,deploy', 'deploy', 'deploy'], errors: [] };
    assert.deepEqual(await resume({ tasks }, 2), { ...expected, codes: ['repeated-once'] });
    assert.deepEqual(await resume({ tasks, allow: ['repeated-once'] }, 3), { ...expected, codes: [] });
  });

  it('stops the run at level 3 if a cleanup may have reverted it', async () => {
    const { done, errors } = await resume({ tasks: block({ tasks, always: [action({ name: 'end' })] }) }, 3);
    assert.equal(done[0], 'end');
    assert.match(errors[0]?.why ?? '', /repeated-once is an error/);
  });

  const sharing = (title: string) =>
    withResult(once('token', { title }), ({ stdout }) => [action({ name: stdout })], { shared: true });
  const shared = { tasks: [...sharing('token'), deploy] };

  it('gives every host its stored result', async () => {
    assert.deepEqual(await resume(shared, 3), {
      done: names.map(() => 'first,deploy'),
      codes: [],
      errors: [],
    });
  });

  it('stores the result of each task separately', async () => {
    const other = withResult(once('other'), ({ stdout }) => [action({ name: `other${stdout}` })], {
      shared: true,
    });
    const { done } = await resume({ tasks: [...other, ...shared.tasks] }, 3);
    assert.deepEqual(
      done,
      names.map(() => 'other,first,deploy'),
    );
  });

  it('fails every host if its result is not stored', async () => {
    const { done, errors } = await resume(shared, 3, (results) => results.clear());
    assert.deepEqual(done, ['', '', '']);
    assert.match(errors[0]?.what ?? '', /shared result of "token" is not available/);
  });

  it('stores no result in check mode', async () => {
    const results = new Map<string, ScriptResult>();
    await new Site().run([shared], withEarlierRuns<Partial<RunOptions>>({ check: true }, { results }));
    assert.equal(results.size, 0);
  });
});

describe('a task with once, if a host goes first after its failure', () => {
  async function run(tasks: readonly Task[], more: Partial<Play> = {}, failed = 'h2', strict: 2 | 3 = 3) {
    const site = new Site();
    const options = withEarlierRuns<Partial<RunOptions>>({ strict }, { failed: [[failed]] });
    const { errors } = await site.run([{ serial: 1, tasks, ...more }], options);
    const said = [
      ...site.of('warning').map(({ text }) => text),
      ...errors.map(({ what }) => `error: ${what}`),
    ];
    return [
      done(site).join('|'),
      ...said.flatMap(
        (text) => /^(error: )?.*usually on (\w+), but (\w+)/.exec(text)?.slice(1).join(' ').trim() ?? [],
      ),
    ];
  }

  it('runs an action there, with a warning that names the usual host', async () => {
    assert.deepEqual(await run([once('m')]), ['|m|', 'h1 h2']);
    assert.deepEqual(await run([once('m')], { order: 'reverse_inventory' }), ['|m|', 'h3 h2']);
  });

  it('stops if the state or the result may depend on the host', async () => {
    for (const tasks of [
      [thing({ name: 't', value: 'new' }, { once: true })],
      withResult(once('m'), () => []),
    ])
      assert.deepEqual(await run(tasks), ['||', 'error:  h1 h2']);
  });

  it('says nothing if the host is the usual one, is named, or is random', async () => {
    assert.deepEqual(await run([once('m')], {}, 'h1'), ['m||']);
    assert.deepEqual(await run([once('m', { on: 'h3' })]), ['||m']);
    assert.equal((await run([once('m')], { order: 'shuffle' })).length, 1);
  });

  it('stays on the usual host below level 3, and with the declaration', async () => {
    assert.deepEqual(await run([once('m')], {}, 'h2', 2), ['m||']);
    assert.deepEqual(await run([once('m')], { allow: ['failed-host-later'] }), ['m||']);
  });
});

describe('the hosts that wait for a failed task with once', () => {
  async function run(tasks: NonNullable<Play['tasks']>, options: Partial<RunOptions>) {
    const site = new Site((_, { code }) => (code.includes('do migrate') ? { code: 1 } : undefined));
    const { errors } = await site.run([{ tasks }], options);
    return { h2: done(site)[1], codes: codes(site), error: errors.find(({ host }) => host === 'h2')?.what };
  }

  it('continue without strict, with one warning', async () => {
    assert.deepEqual(await run([once('migrate'), deploy], {}), {
      h2: 'deploy',
      codes: ['failed-once'],
      error: undefined,
    });
  });

  it('continue if the task ignores its failure', async () => {
    const found = await run([once('migrate', { ignoreFailure: true }), deploy], { strict: true });
    assert.deepEqual(found, { h2: 'deploy', codes: [], error: undefined });
  });

  it('fail if a follow-up task has failed, but not for a later task', async () => {
    const migrate = action({ name: 'migrate' });
    const following = await run([...withResult(once('ask'), () => [migrate]), deploy], { strict: true });
    assert.match(following.error ?? '', /has not succeeded on the first host/);
    const later: Play['tasks'] = ({ name }) => [
      ...withResult(once('ask'), () => []),
      name === 'h1' ? migrate : deploy,
    ];
    assert.equal((await run(later, { strict: true })).h2, 'deploy');
  });

  it('learn that the first host does not have the task', async () => {
    const { error } = await run(({ name }) => (name === 'h1' ? [deploy] : [once('a'), deploy]), {
      strict: true,
    });
    assert.match(error ?? '', /the first host has not run it/);
  });
});
