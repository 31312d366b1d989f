// What a step does around its tasks: the removals of `pruned`, and the test of a new login.
import assert from 'node:assert/strict';
import {
  block,
  confirmed,
  definePlay,
  defineRole,
  defineTask,
  file,
  type Play,
  PlayError,
  pruned,
  type RunOptions,
  action as script,
  sh,
  type TaskList,
  withResult,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { simulateSleep } from '../../support/simulated-clock.ts';
import { Site } from '../site.ts';
import { action, ThingHost, thingType } from '../things.ts';

describe('the removals of a step @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const write = (name: string, options = {}) => file({ path: at(name), content: '' }, options);
  const list = (names: string, more = {}, options = {}) =>
    pruned({ name: 'list', tasks: [...names].map((name) => write(name, options)), ...more });
  async function run(tasks: TaskList, options: Partial<RunOptions> = {}, play: Partial<Play> = {}) {
    const played = await world().run(
      { plays: [{ ...definePlay({ name: 'p', hosts: 'all', tasks }), ...play }] },
      { playbookName: 'site.ts', undo: false, ...options },
    );
    const codes = played.events.flatMap((event) => (event.type === 'warning' ? event.code : []));
    return { ...played, outcome: [played.exitCode, world().sh('echo $(ls)'), ...codes].join() };
  }
  const DRY = { check: true };

  describe('that would empty a block', () => {
    beforeEach(() => run(list('ab')));

    it('stop the block before its first change, also after an earlier change, and can be rescued', async () => {
      assert.equal((await run([write('x'), list('c')])).outcome, '2,a b x');
      assert.equal((await run(block({ tasks: list('c'), rescue: [write('y')] }))).outcome, '0,a b x y,task');
    });

    it('are only a warning in a plan and in drift', async () => {
      for (const options of [{ ...DRY, basis: true }, { drift: true }] as const) {
        const { events, outcome } = await run(list('c'), options);
        assert.match(outcome, /,a b,unconfirmed-removal$/);
        assert.ok(!events.some((event) => 'error' in event));
      }
    });

    it('are accepted with the name of the block, with the declaration, and from a plan', async () => {
      const allow = ['unconfirmed-removal'] as const;
      const outcomes = [
        await run(list('c'), { ...DRY, confirmRemoval: 'other' }),
        await run(list('c'), { ...DRY, confirmRemoval: ['other', 'list'] }),
        await run(list('c'), DRY, { allow }),
        await run(list('c', { maxRemoved: 1 }), DRY, { allow }),
        await run(list('c'), { refuse: () => undefined }),
      ];
      assert.deepEqual(
        outcomes.map(({ outcome }) => outcome),
        ['2,a b', '0,a b', '0,a b', '2,a b', '0,c'],
      );
    });
  });

  it('are named if tags prevent them', async () => {
    await run(list('ac'));
    const tasks = [write('a', { tags: ['t'] }), write('b')];
    const { said, outcome } = await run(pruned({ name: 'list', tasks }), { tags: ['t'] });
    assert.equal(outcome, '0,a c,task');
    assert.match(said, /keeps \S+c until/);
  });

  it('are named at the end of a run whose tags exclude the whole block', async () => {
    await run(list('ab'));
    const { said } = await run([list('a'), write('x', { tags: ['x'] })], { tags: ['x'] });
    assert.match(said, /keeps \S+\/b until/);
  });

  it('spare a file that an earlier follow-up task has written', async () => {
    await run(list('ab'));
    const preTasks = withResult(write('x'), () => [write('b')]);
    assert.equal((await run(list('a'), {}, { preTasks })).outcome, '0,a b x');
  });

  it('are predicted only once for a block that two plays have', async () => {
    await run(list('ab'));
    const play = definePlay({ name: 'p', hosts: 'all', tasks: list('a') });
    const { events } = await world().run({ plays: [play, { ...play, name: 'q' }] }, DRY);
    const removals = events.filter((event) => event.type === 'task' && event.task.endsWith('b absent'));
    assert.equal(removals.length, 1);
  });

  it('name a block without an origin, but not as drift', async () => {
    await run(list('a'));
    world().sh('rm ../ts-play-pruned/list/.origin*');
    const other = pruned({ name: 'other', tasks: [] });
    const outcomes = [await run(other, { drift: true }), await run(other, { ...DRY, playbookName: '' })];
    assert.deepEqual(
      outcomes.map(({ outcome }) => outcome),
      ['0,a,orphaned-block', '0,a,orphaned-block'],
    );
  });

  describe('that fail', () => {
    /** It can be removed only after the file `b`. */
    const flag = defineTask<object, boolean>({
      name: 'flag',
      title: () => 'flag',
      resources: () => [{ kind: 'flag', id: 'f', state: 'set' }],
      fact: () => ({ name: 'flag', script: sh`test -e ${at('f')}`, parse: ({ code }) => code === 0 }),
      diff: (isSet) => (isSet ? [] : [{ what: 'flag' }]),
      apply: () => sh`touch ${at('f')}`,
      removal: () => ({ script: sh`test ! -e ${at('b')}; rm -f ${at('f')}`, exists: (isSet) => isSet }),
    });
    const first = (...more: TaskList) => pruned({ name: 'first', tasks: [write('k'), more] });
    beforeEach(() => run([first(flag({})), list('abc')]));

    it('are tried again after a later block, without a second question', async () => {
      const asked: string[] = [];
      const confirm: RunOptions['confirm'] = async ({ task }) => asked.push(task) > 0;
      const { outcome, said } = await run(list('ac'), { confirm }, { preTasks: first() });
      assert.deepEqual([outcome, asked], ['0,a c k,retry', ['flag absent', `file ${at('b')} absent`]]);
      assert.match(said, /"flag absent" failed: .*tried again after pruned "list"$/);
    });

    it('fail the host if the later block does not help', async () => {
      assert.equal((await run([first(), list('ab')])).outcome, '2,a b f k,retry');
    });

    it('are not postponed to a block that has already run', async () => {
      assert.equal((await run(first(), {}, { preTasks: list('abc') })).outcome, '2,a b c f k');
    });
  });
});

describe('the login after a step that may have closed it @quick', () => {
  simulateSleep();
  const firewall = (options = {}) => script({ title: 'close', run: sh`iptables -F` }, options);
  /** Only the first login to each host works. */
  async function run(play: Partial<Play>, failure: Partial<PlayError> = { code: 'login-refused' }) {
    const [site, known] = [new Site(), new Set<string>()];
    const connect: RunOptions['connect'] = async ({ name }) => {
      if (known.has(name)) throw new PlayError({ kind: 'unreachable', what: 'refused', code: failure.code });
      known.add(name);
      return site.host(name);
    };
    const later = { hosts: 'h1', tasks: [action({ name: 'later' })] };
    const { exitCode } = await site.run([{ hosts: 'h1', tasks: [firewall()], ...play }, later], {
      connect,
    });
    const warnings = site.of('warning');
    const outcome = [
      exitCode,
      ...site.host('h1').done,
      ...warnings.map(({ code, host }) => `${code} ${host}`),
    ];
    return { site, outcome: outcome.join(), text: warnings[0]?.text ?? '' };
  }

  it('fails as a task of its own, which no block rescues', async () => {
    const { site, outcome } = await run({
      tasks: block({ tasks: [firewall()], rescue: [action({ name: 'r' })] }),
    });
    const { task, status, changes, error } = site.of('task').at(-1) ?? {};
    assert.deepEqual(
      [outcome, site.of('role').at(-1)?.tasks, task, status, changes],
      ['2', ['test a new login'], 'test a new login', 'failed', []],
    );
    assert.match(error?.what ?? '', /new login failed after "close"/);
  });

  it('causes a warning at the end of the run if the play allows it', async () => {
    const { outcome, text } = await run({ allow: ['lock-out'] });
    assert.equal(outcome, '0,later,lock-out h1');
    assert.match(text, /^a new login fails after "close"/);
    assert.match(
      (await run({ allow: ['lock-out'] }, { code: 'connection-settings' })).text,
      /can't be tested after "close"/,
    );
  });

  it('causes a warning about the host of the change if the play or the role allows it', async () => {
    const allow = ['lock-out'] as const;
    assert.equal((await run({ allow, tasks: [firewall({ on: 'h9' })] })).outcome, '0,later,lock-out h9');
    const roles = [defineRole({ name: 'r', allow, tasks: [firewall()] })()];
    assert.equal((await run({ roles, tasks: [] })).outcome, '0,later,lock-out h1');
  });

  it('becomes root if only a task has done so', async () => {
    for (const [options, expected] of [
      [{}, false],
      [{ as: 'root' }, true],
    ] as const) {
      const logins: ThingHost[] = [];
      const connect = async () => {
        const host = new ThingHost();
        logins.push(host);
        return host;
      };
      await new Site().run([{ hosts: 'h1', tasks: [firewall(options)] }], {
        connect,
        user: 'ops',
      });
      assert.deepEqual([logins.length, logins[1]?.commands.join().includes('sudo')], [2, expected]);
    }
  });

  it('is the one that confirmed declares', async () => {
    const site = new Site((_, { code }) =>
      code.includes('ln -s confirmed') ? 'confirmed\nlog\n' : undefined,
    );
    const ports: unknown[] = [];
    const connect: RunOptions['connect'] = async ({ name, vars }) => {
      ports.push(vars['ansible_port']);
      return site.host(name);
    };
    const reversible = defineTask({ ...thingType, undo: () => ({}) })({ name: 'port', value: '2222' });
    const tasks = confirmed({ tasks: [reversible], login: { port: 2222 } });
    const { exitCode } = await site.run([{ hosts: 'h1', tasks }], { connect, user: 'ops' });
    assert.deepEqual(
      [exitCode, ports, site.of('warning').map(({ code, host }) => `${code} ${host}`)],
      [0, [undefined, 2222], ['undo-record h1']],
    );
  });

  it('is not tested after the unknown scripts of a self-contained role', async () => {
    const tasks = [script({ title: 'unknown', run: sh`:` })];
    const roles = [defineRole({ name: 'r', selfContained: true, tasks })()];
    assert.deepEqual(
      [(await run({ roles, tasks: [] })).outcome, (await run({ tasks })).outcome],
      ['0,later', '2'],
    );
  });
});
