import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  debug,
  defineRole,
  file,
  type Play,
  prepare,
  type RunOptions,
  type Step,
  secret,
  sh,
} from '../../../../lib/index.ts';
import { eachWorld } from '../../../features/undo/world.ts';
import { inventory, role, Site } from '../../site.ts';
import { action, thing, thingValue } from '../../things.ts';

const fact = thingValue('a', sh`get a`);
const first = { tasks: () => [action({ name: 'first' }), debug('slow', { tags: ['slow'] })] };

/** A role whose step logs each call, and the number of answers that it gets. */
function logged(allow: readonly 'early-error'[] = [], ...others: Step<object>[]) {
  const log: (string | number)[] = [];
  const step: Step<object> = async ({ hosts, query }) => {
    log.push('call');
    log.push((await query(hosts, fact)).size);
    return () => [action({ name: 'undefined' }, { tags: ['late'] })];
  };
  const roles = [
    defineRole({ name: 'r', allow: [...allow, 'incomplete-query'], steps: [...others, step] })(),
  ];
  return { log, roles };
}

describe('the calls of a step with a context', () => {
  const variants: readonly (readonly [string, Partial<RunOptions>, string[]])[] = [
    ['no option', {}, []],
    ['tags', { tags: ['late'] }, []],
    ['skipped tags', { skipTags: ['slow', 'none'] }, []],
    ['diffs', { diff: true }, []],
    ['unreachable hosts', {}, ['h1', 'h2']],
  ];
  for (const [title, options, down] of variants)
    it(`depend only on allow, with ${title}`, async () => {
      const logWith = async (allow?: readonly 'early-error'[]) => {
        const { log, roles } = logged(allow);
        await new Site(undefined, down).run([{ ...first, hosts: 'rest' }, { roles }], options);
        return log;
      };
      const turn = ['call', 3 - down.length];
      assert.deepEqual(await logWith(), ['call', ...turn]);
      assert.deepEqual(await logWith(['early-error']), turn);
    });

  it('include the look-ahead only without allow', async () => {
    const both = [logged([], () => () => []), logged(['early-error'], () => () => [])];
    for (const { roles } of both) await new Site().run([{ roles }]);
    assert.deepEqual(
      both.map(({ log }) => log.join()),
      ['call,call,3,call,3', 'call,3'],
    );
  });

  it('stop at a query in a syntax check, and continue in a list', async () => {
    for (const [allow, calls, tasks] of [
      [[], ['call', 'call', 0], [action({ name: 'undefined' }).title]],
      [['early-error'], [], [null]],
    ] as const) {
      const { log, roles } = logged(allow);
      await new Site().run([{ roles }], { syntaxCheck: true });
      const { plays } = await prepare({ plays: [{ name: 'p', hosts: 'web', roles }] }, { inventory });
      assert.deepEqual([log, plays[0]?.roles[0]?.tasks], [calls, tasks]);
    }
  });

  it('stop at the first batch that needs a run', async () => {
    const { log, roles } = logged();
    await new Site().run([{ serial: 1, roles }], { syntaxCheck: true });
    assert.deepEqual(log, ['call']);
  });

  it('ignore the word undefined in a script, and leave variables cloneable', async () => {
    const log: unknown[] = [];
    const notify = { name: 'n', script: sh`undefined=${1}` };
    const use = role('r', ({ hosts }) => {
      log.push(structuredClone(hosts[0]?.vars));
      return ({ name }) => {
        log.push(name);
        return [thing({ name: 't', value: 'old' }, { notify })];
      };
    });
    await new Site().run([{ hosts: 'h1', roles: [use()] }]);
    assert.deepEqual(log, [{}, 'h1', {}, 'h1']);
  });

  it("find an unset variable that the step's function reads from the context", async () => {
    const use = role('r', ({ hosts }) => () => [action({ name: `${hosts[0]?.vars.r_password}` })]);
    await assert.rejects(new Site().run([{ roles: [use()] }]), /r_password is not set/);
  });
});

describe('a step whose role allows early-error', () => {
  it('is called once although it reads an unset variable and returns the word undefined', async () => {
    const reads: unknown[] = [];
    const step: Step<object> = ({ hosts }) => {
      reads.push(hosts[0]?.inventoryVars['port']);
      return () => [action({ name: 'x === undefined' })];
    };
    const roles = [defineRole({ name: 'r', allow: ['early-error'], steps: [step] })()];
    assert.deepEqual([(await new Site().run([{ roles }])).exitCode, reads.length], [0, 1]);
  });
});

describe('a skipped tag that only a step with a context could have', () => {
  const tagged = (tag: string) => role(tag, (_context) => () => [action({ name: tag }, { tags: [tag] })])();
  async function outcome(play: Partial<Play>, tag: string, options: Partial<RunOptions> = {}) {
    const site = new Site();
    const codes: unknown[] = [];
    const onEvent: RunOptions['onEvent'] = (event) =>
      void (event.type === 'warning' && codes.push(event.code));
    const { exitCode } = await site.run([{ hosts: 'h1', ...play }], { skipTags: [tag], onEvent, ...options });
    return [exitCode !== 0, site.host('h1').done.length, codes[0]];
  }

  it('is rejected before the run if the step needs no host', async () => {
    await assert.rejects(outcome({ roles: [tagged('reset')] }, 'rest'), /has the tag "rest"/);
  });

  it('is rejected before the run if a similar tag is known', async () => {
    await assert.rejects(outcome({ ...first, roles: [tagged('reset')] }, 'slo'), /has the tag "slo"/);
  });

  it('is accepted if a later step has it', async () => {
    assert.deepEqual(await outcome({ roles: [tagged('db1'), tagged('db2')] }, 'db2'), [false, 1, undefined]);
  });

  it('causes a warning in a syntax check if the step queries, and an error in a run', async () => {
    const { roles } = logged();
    assert.deepEqual(await outcome({ roles }, 'lat', { syntaxCheck: true }), [false, 0, 'unknown-tag']);
    assert.deepEqual(await outcome({ roles }, 'lat'), [true, 0, 'unknown-tag']);
  });
});

describe('the first task of an unreachable host', () => {
  const create = action({ name: 'create' }, { on: 'h9' });
  const delegated = async (plays: readonly Partial<Play>[]) => {
    const site = new Site(undefined, ['h2']);
    await site.run(plays);
    return site.host('h9').done.length;
  };

  it('is known from the checks before the run', async () => {
    const calls: string[] = [];
    const preTasks: Play['tasks'] = ({ name }) => (calls.push(name) > 0 && name === 'h1' ? [create] : []);
    assert.equal(
      await delegated([
        { ...first, hosts: 'h1' },
        { hosts: 'h2', preTasks, tasks: first.tasks },
      ]),
      0,
    );
    assert.deepEqual(calls, ['h2']);
    assert.equal(await delegated([{ preTasks, tasks: [create] }]), 4);
    assert.equal(await delegated([{ roles: [role('r', (_context) => () => [create])()] }]), 3);
  });

  it('is not guessed after a step that only the run knows', async () => {
    assert.equal(await delegated([{ roles: logged().roles, tasks: [create] }]), 2);
  });

  it('may need a value of an earlier play', async () => {
    let isReady = false;
    const sets = role('r', (_context) => {
      isReady = true;
      return () => [];
    });
    const tasks = () => (isReady ? [create] : assert.fail('not yet'));
    assert.equal(await delegated([{ hosts: 'h1', roles: [sets()] }, { tasks }]), 3);
  });
});

describe('a file to which an asynchronous step of a later play writes a secret', () => {
  const world = eachWorld();

  it('has masked old lines in an earlier diff', async () => {
    world().sh('echo former-word >f; echo plain-word >g');
    const write = (name: string) => file({ path: world().at(name), content: 'new\n', mode: '0644' });
    const later = () => [file({ path: world().at('f'), content: secret('k7-example') })];
    const plays = [
      { name: 'first', hosts: 'all', tasks: [write('f'), write('g')] },
      { name: 'later', hosts: 'all', roles: [role('r', () => sleep(20, later))()] },
    ];
    const { events } = await world().run({ plays }, { diff: true, check: true });
    assert.deepEqual([...new Set(JSON.stringify(events).match(/\w+-word/g))], ['plain-word']);
  });
});
