// Tasks with `once` in a run that resumes or follows a failed run.
import assert from 'node:assert/strict';
import { withEarlierRuns } from '../../../lib/features/resume/earlier-runs.ts';
import {
  block,
  type Play,
  type RunOptions,
  type ScriptResult,
  type Task,
  withResult,
} from '../../../lib/index.ts';
import { Progress } from '../../../lib/journal/progress.ts';
import { names, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const once = (name: string, options = {}) => action({ name }, { once: true, ...options });
const deploy = action({ name: 'deploy' });
const done = (site: Site) => names.map((name) => site.host(name).done.join());
const codes = (site: Site) => site.of('warning').map(({ code }) => code);

describe('a task with once that has succeeded before its role failed', () => {
  /** Fails at `deploy`, and then resumes. `between` may damage the stored results. */
  async function resume(play: Partial<Play>, between = (_: Map<string, ScriptResult>) => {}) {
    const results = new Map<string, ScriptResult>();
    const first = new Site((_, { code }) =>
      code.includes('do deploy') ? { code: 1 } : code.includes('do token') ? 'first' : undefined,
    );
    await first.run([play], withEarlierRuns<Partial<RunOptions>>({}, { results }));
    between(results);
    const resumed = new Progress();
    for (const event of first.events) resumed.take(event);
    const site = new Site((_, { code }) => (code.includes('do token') ? 'second' : undefined));
    const options: Partial<RunOptions> = { finished: (...role) => resumed.finished(...role) };
    const { errors } = await site.run([play], withEarlierRuns(options, { results, resumed }));
    return { done: done(site), codes: codes(site), errors };
  }
  const tasks = [once('migrate'), deploy];

  it('is skipped', async () => {
    assert.deepEqual(await resume({ tasks }), {
      done: ['deploy', 'deploy', 'deploy'],
      codes: [],
      errors: [],
    });
  });

  it('runs again if the play allows it', async () => {
    const expected = { done: ['migrate,deploy', 'deploy', 'deploy'], errors: [] };
    assert.deepEqual(await resume({ tasks, allow: ['repeated-once'] }), { ...expected, codes: [] });
  });

  it('stops the run if a cleanup may have reverted it', async () => {
    const { done, errors } = await resume({ tasks: block({ tasks, always: [action({ name: 'end' })] }) });
    assert.equal(done[0], 'end');
    assert.match(errors[0]?.why ?? '', /the rule repeated-once/);
  });

  const sharing = (title: string) =>
    withResult(once('token', { title }), ({ stdout }) => [action({ name: stdout })], { shared: true });
  const shared = { tasks: [...sharing('token'), deploy] };

  it('gives every host its stored result', async () => {
    assert.deepEqual(await resume(shared), {
      done: names.map(() => 'first,deploy'),
      codes: [],
      errors: [],
    });
  });

  it('stores the result of each task separately', async () => {
    const other = withResult(once('other'), ({ stdout }) => [action({ name: `other${stdout}` })], {
      shared: true,
    });
    const { done } = await resume({ tasks: [...other, ...shared.tasks] });
    assert.deepEqual(
      done,
      names.map(() => 'other,first,deploy'),
    );
  });

  it('fails every host if its result is not stored', async () => {
    const { done, errors } = await resume(shared, (results) => results.clear());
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
  async function run(tasks: readonly Task[], more: Partial<Play> = {}, failed = 'h2') {
    const site = new Site();
    const options = withEarlierRuns<Partial<RunOptions>>({}, { failed: [[failed]] });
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

  it('stays on the usual host with the declaration', async () => {
    assert.deepEqual(await run([once('m')], { allow: ['failed-host-later'] }), ['m||']);
  });
});

describe('the hosts that wait for a failed task with once', () => {
  async function run(tasks: NonNullable<Play['tasks']>) {
    const site = new Site((_, { code }) => (code.includes('do migrate') ? { code: 1 } : undefined));
    const { errors } = await site.run([{ tasks }]);
    return { h2: done(site)[1], codes: codes(site), error: errors.find(({ host }) => host === 'h2')?.what };
  }

  it('continue if the task ignores its failure', async () => {
    const found = await run([once('migrate', { ignoreFailure: true }), deploy]);
    assert.deepEqual(found, { h2: 'deploy', codes: [], error: undefined });
  });

  it('fail if a follow-up task has failed, but not for a later task', async () => {
    const migrate = action({ name: 'migrate' });
    const following = await run([...withResult(once('ask'), () => [migrate]), deploy]);
    assert.match(following.error ?? '', /has not succeeded on the first host/);
    const later: Play['tasks'] = ({ name }) => [
      ...withResult(once('ask'), () => []),
      name === 'h1' ? migrate : deploy,
    ];
    assert.equal((await run(later)).h2, 'deploy');
  });

  it('learn that the first host does not have the task', async () => {
    const { error } = await run(({ name }) => (name === 'h1' ? [deploy] : [once('a'), deploy]));
    assert.match(error ?? '', /the first host has not run it/);
  });
});
