import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { connectLocal } from '../../../lib/connection/local.ts';
import { unpack } from '../../../lib/extras/temporal/sealed.ts';
import type { Checkpoint } from '../../../lib/extras/temporal/worker/attempt.ts';
import { Replies } from '../../../lib/extras/temporal/worker/replies.ts';
import {
  action,
  command,
  defineConnection,
  file,
  type GateContext,
  type Play,
  type Playbook,
  PlayError,
  parseInventory,
  playSteps,
  pruned,
  type RunOptions,
  run,
  secret,
  sh,
  withResult,
} from '../../../lib/index.ts';
import { Workplace } from '../../cli/command.ts';
import { seededBytes } from '../../support/seeded-bytes.ts';
import { attempted } from './support/attempts.ts';

const inventory = parseInventory(
  'all: {hosts: {a: {ansible_connection: switched}, b: {ansible_connection: local}}}',
  'hosts.yml',
);
const LEFT = /leaves the rest to another one/;

describe('the next attempt of a run on Temporal @full', function () {
  this.timeout(240_000);
  let place: Workplace;
  const key = process.env['TS_PLAY_HASH_KEY'];
  beforeEach(() => {
    place = new Workplace();
    process.env['TS_PLAY_HASH_KEY'] = 'of all workers';
  });
  afterEach(() => {
    place.dispose();
    delete process.env['TS_PLAY_HASH_KEY'];
    if (key !== undefined) process.env['TS_PLAY_HASH_KEY'] = key;
  });

  const log = (title: string, options = {}) =>
    action({ title, run: sh`echo ${title} | tee -a ${place.path('log')}` }, options);
  const logging = (name: string, more: Partial<Play> = {}, options = {}): Play => ({
    name,
    hosts: 'all',
    tasks: (host) => [log(`${name}-${host.name}`, options)],
    ...more,
  });
  function takeLog(): string {
    const path = place.path('log');
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    rmSync(path, { force: true });
    return text.trim().replaceAll('\n', ' ');
  }
  const options: RunOptions = { inventory, forks: 1 };
  function without(down: 'a' | undefined, playbook: Playbook): Playbook {
    const off = () => Promise.reject(new PlayError({ kind: 'unreachable', what: 'it is switched off' }));
    const prepare = () => ({ user: '', open: down ? off : async () => connectLocal() });
    return { ...playbook, connections: [defineConnection({ names: ['switched'], prepare })] };
  }

  /** @param make gets whether it is for the first worker, which leaves after so many changes */
  async function handedOver(
    make: (isFirst: boolean) => Playbook,
    changes: number,
    [before, after]: readonly ('a' | undefined)[] = [],
  ) {
    const folder = place.path('.');
    const first = await attempted(without(before, make(true)), options, { folder, changes });
    assert.match(String(first.ending), LEFT);
    const next = await attempted(without(after, make(false)), options, { folder, left: first.stored });
    return { ending: next.ending, log: takeLog(), errors: next.errors.join('\n') };
  }

  /** Hands the run over after each of its changes. @param down is unreachable until then */
  async function assertLikeLocal(make: (isFirst: boolean) => Playbook, expected: string, down?: 'a') {
    const { exitCode } = await run(without(down, make(true)), options);
    assert.equal(takeLog(), expected);
    for (let changes = 1; changes < expected.split(' ').length; changes += 1) {
      const { ending, log, errors } = await handedOver(make, changes, [down]);
      assert.deepEqual([ending, log], [exitCode, expected], `after ${changes}: ${errors}`);
    }
  }

  function asking(ask = () => log('ask')): Playbook {
    let answer = 'nothing';
    const remember = withResult(ask(), ({ stdout, code }) => {
      answer = `${stdout.slice(0, 3)}${code}`;
      return [log(`then-${answer}`)];
    });
    const use = { name: 'use', hosts: 'all', tasks: () => [log(`use-${answer}`)] };
    return { plays: [{ name: 'ask', hosts: 'a', tasks: remember }, use] };
  }

  it('calls the function of withResult with the first result @ci', async () => {
    await assertLikeLocal(() => asking(), 'ask then-ask0 use-ask0 use-ask0');
    const script = sh`echo no | tee -a ${place.path('log')}; exit 3`;
    const failing = () => command({ run: script, creates: place.path('none') }, { ignoreFailure: true });
    await assertLikeLocal(() => asking(failing), 'no then-no3 use-no3 use-no3');
  });

  for (const [title, script] of [
    ['has a secret', () => sh`echo ask; echo ${secret('k7-of-the-shop')} >&2`],
    ['is encrypted for another worker', () => sh`echo ask`],
  ] as const)
    it(`fails all hosts, but cleans up, if the result ${title} @ci`, async () => {
      const make = (isFirst: boolean) => {
        if (!isFirst && title.includes('another')) process.env['TS_PLAY_HASH_KEY'] = 'of another worker';
        const { plays } = asking(() => action({ title: 'ask', run: script() }));
        return { plays: [...plays, logging('end', { always: true })] };
      };
      const { ending, log, errors } = await handedOver(make, 2);
      assert.deepEqual([ending, log], [2, 'then-ask0 end-a end-b']);
      assert.match(errors, /^its outcome is unknown: a result of withResult was lost/);
    });

  for (const [changes, exitCode, expected, title] of [
    [1, 2, 'use-b', 'only the host of a lost result'],
    [2, 0, 'then use-a use-b', 'no host for the lost result of a finished step'],
  ] as const)
    it(`fails ${title}, if callbacks share no variable`, async () => {
      const make = () => {
        const ask = action({ title: 'ask', run: sh`echo ${secret('k7-of-the-shop')}` });
        const plays: Play[] = [
          { name: 'ask', hosts: 'a', allow: ['failed-play'], tasks: withResult(ask, () => [log('then')]) },
          logging('use'),
        ];
        return without(undefined, { plays });
      };
      const given = { folder: place.path('.'), code: { hasCallbacks: true } };
      const first = await attempted(make(), options, { ...given, changes });
      const next = await attempted(make(), options, { ...given, left: first.stored });
      assert.deepEqual([next.ending, takeLog()], [exitCode, expected]);
    });

  it('stores no results beyond their room in a heartbeat', () => {
    const checkpoint = { version: 1, outcomes: {}, signals: 0, bytes: 0 };
    const replies = new Replies(checkpoint);
    const isLostAfter = (name: string) => {
      replies.keep(name, { code: 0, stdout: seededBytes(150_000, name).toString('base64'), stderr: '' });
      return new Replies(checkpoint).isLost(name);
    };
    assert.deepEqual(['one', 'two', 'three'].map(isLostAfter), [false, true, true]);
    assert.ok(JSON.stringify(checkpoint).length < 1000);
  });

  it('fails the other hosts if the host of a result is gone', async () => {
    const { ending, log, errors } = await handedOver(() => asking(), 2, [undefined, 'a']);
    assert.deepEqual([ending, log], [4, 'ask then-ask0']);
    assert.match(errors, /its outcome is unknown: a result of withResult was lost/);
  });

  it('fails the host if the function of withResult now makes other tasks', async () => {
    const make = (isFirst: boolean) => {
      const tasks = withResult(log('ask'), () => (isFirst ? [log('one'), log('two')] : []));
      return { plays: [{ name: 'p', hosts: 'a', tasks: [...tasks, log('end')] }] };
    };
    const { ending, log: lines, errors } = await handedOver(make, 2);
    assert.deepEqual([ending, lines], [2, 'ask one']);
    assert.match(errors, /its outcome is unknown: .* other tasks/);
  });

  it('leaves a host alone that was unreachable, also in undo and always', async () => {
    const one = logging('one', { anyErrorsFatal: true, undo: (host) => [log(`undo-${host.name}`)] });
    const plays = [one, logging('two', {}, { once: true }), logging('end', { always: true })];
    const lock = { name: 'attempts', hosts: 'all' };
    await assertLikeLocal(() => ({ plays, lock }), 'one-b undo-b two-b end-b', 'a');
  });

  for (const where of ['tasks', 'withResult'])
    it(`fails a host again whose function of ${where} had failed, and undoes its play`, async () => {
      const make = (isFirst: boolean) => {
        const tasksOf = (name: string) => {
          if (isFirst && name === 'a') throw new Error('only the first time');
          return [log(`two-${name}`)];
        };
        const quiet = file({ path: place.path('none'), state: 'absent' });
        const step = playSteps('step', [
          (_context) => (host) =>
            where === 'tasks' ? tasksOf(host.name) : withResult(quiet, () => tasksOf(host.name)),
        ]);
        const undo: Play['undo'] = (host) => [log(`undo-${host.name}`)];
        return { plays: [logging('one', { roles: [step], undo }), logging('end')] };
      };
      await assertLikeLocal(make, 'two-b one-b undo-a undo-b end-b');
    });

  it('runs a task with once and a state on no second host, if the first is gone', async () => {
    const make = () => {
      const migrate = (name: string) => {
        const creates = place.path(`migrated-${name}`);
        return command(
          { run: sh`echo migrate-${name} >> ${place.path('log')}; : > ${creates}`, creates },
          { title: 'migrate', once: true },
        );
      };
      return { plays: [logging('p', { tasks: ({ name }) => [migrate(name), log(`end-${name}`)] })] };
    };
    const gone = await handedOver(make, 1, [undefined, 'a']);
    assert.deepEqual([gone.ending, gone.log], [4, 'migrate-a end-b']);
    rmSync(place.path('migrated-a'));
    const there = await handedOver(make, 1);
    assert.deepEqual([there.ending, there.log], [0, 'migrate-a end-a end-b']);
  });

  it('remembers a task with once of an earlier batch, if its host is gone @ci', async () => {
    const tasks: Play['tasks'] = ({ name }) => [
      log(`begin-${name}`),
      log('migrate', { once: true }),
      log(`end-${name}`),
    ];
    const playbook = { plays: [logging('p', { serial: 1, tasks })] };
    const folder = place.path('.');
    const first = await attempted(without(undefined, playbook), options, { folder, changes: 4 });
    assert.match(String(first.ending), LEFT);
    assert.deepEqual(Object.values(unpack<Checkpoint>(first.stored ?? '').once?.hosts ?? {}), ['a']);
    await attempted(without('a', playbook), options, { folder, left: first.stored });
    assert.equal(takeLog(), 'begin-a migrate end-a begin-b end-b');
  });

  it('shares the result of a task with once that the first worker has run', async () => {
    const tasks: Play['tasks'] = ({ name }) =>
      withResult(log('token', { once: true }), ({ stdout }) => [log(`${stdout}-${name}`)], { shared: true });
    await assertLikeLocal(() => ({ plays: [logging('p', { tasks })] }), 'token token-a token-b');
  });

  it("finishes a handler's tasks, wherever the first worker has left them", async () => {
    const notify = {
      name: `safe ${process.pid}`,
      tasks: [log('drain', { on: 'b' }), log('restart'), log('resume', { on: 'b' })],
    };
    const make = () => ({ plays: [logging('p', { hosts: 'a' }, { notify })] });
    for (const changes of [1, 2, 3]) {
      const { ending, log } = await handedOver(make, changes);
      assert.match(`${ending} ${log}`, /^0 p-a (?:drain (?:restart )?)?drain restart resume$/);
    }
  });

  it('finishes the removals of a pruned block', async () => {
    const name = `spec-${process.pid}`;
    const listing = (names: readonly string[]) => () => ({
      plays: [
        logging('p', {
          hosts: 'a',
          tasks: [
            ...pruned({
              name,
              maxRemoved: 2,
              tasks: names.map((each) => file({ path: place.path(each), content: '' })),
            }),
            log('end'),
          ],
        }),
      ],
    });
    for (const names of [['x', 'y'], []]) {
      assert.equal((await handedOver(listing(names), 1)).ending, 0);
      assert.deepEqual(
        ['x', 'y'].filter((each) => existsSync(place.path(each))),
        names,
      );
    }
  });

  it('does not stop at a gate that had held before the changes of the run', async () => {
    const check = () => (existsSync(place.path('log')) ? ['it is changed'] : []);
    const gates = [{ name: 'untouched', at: ['preflight', 'before'], within: 3600, check }] as const;
    const plays = [logging('one', { gates, serial: 1 }), logging('two')];
    await assertLikeLocal(() => ({ plays }), 'one-a one-b two-a two-b');
  });

  it('does not begin a batch that a gate had refused', async () => {
    const make = (isFirst: boolean) => {
      const check = ({ next }: GateContext) => (isFirst && next[0]?.name === 'b' ? ['not yet'] : []);
      return {
        plays: [
          logging('one', { gates: [{ name: 'ready', check }], serial: 1 }),
          logging('end', { always: true }),
        ],
      };
    };
    await assertLikeLocal(make, 'one-a end-a end-b');
  });

  it('checks a gate again that no change has followed', async () => {
    const make = (isFirst: boolean) => {
      const gates = [{ name: 'ready', check: () => (isFirst ? [] : ['no longer']) }];
      return { plays: [logging('one'), logging('two', { gates })] };
    };
    const { ending, log: lines } = await handedOver(make, 2);
    assert.deepEqual([ending, lines], [2, 'one-a one-b']);
  });

  it('does not undo a play that had succeeded, if a host is gone since', async () => {
    const undo = (name: string) => ({ undo: [log(`undo-${name}`)] });
    const plays = [logging('one', undo('one')), logging('two', undo('two'))];
    const { ending, log: lines } = await handedOver(() => ({ plays }), 2, [undefined, 'a']);
    assert.deepEqual([ending, lines], [4, 'one-a one-b two-b undo-two']);
  });
});
