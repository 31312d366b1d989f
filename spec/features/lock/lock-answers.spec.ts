// lock.spec.ts has real locks. These hosts only give answers, so that waiting takes no time.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { withLock } from '../../../lib/features/lock/lock.ts';
import { PlayError, type RunEvent } from '../../../lib/index.ts';
import type { Running } from '../../../lib/run/schedule/running.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { inventory } from '../../run/site.ts';
import { elapsed, simulateSleep } from '../../support/simulated-clock.ts';

describe('a run that needs a lock', () => {
  simulateSleep();
  const LOST = new PlayError({ kind: 'unreachable', what: 'lost' });
  const script = (run: string, lock = 'db') => `1 2 0 ${run} ${JSON.stringify({ lock, task: 'migrate' })}`;

  /** Each attempt takes one answer. Every answer but the last ends at once, and `held cut` ends with a lost connection. */
  async function lock(
    answers: (string | PlayError)[],
    options: Partial<Running['options']> = {},
    underway = '',
  ) {
    const [log, events]: [string[], RunEvent[]] = [[], []];
    const session = {
      name: 'h1',
      async hold() {
        const line = answers.shift() ?? LOST;
        if (line instanceof PlayError) throw line;
        const ended =
          answers.length > 0
            ? Promise.resolve(line === 'held cut' ? LOST : undefined)
            : new Promise(() => {});
        return { line, ended, release: () => log.push(`release ${line.slice(0, 4)}`) };
      },
      recover: async () => log.push('reconnect'),
      ask: async () => [{ stdout: underway }],
      outlast: async () => options.wait || options.follow,
      follow: async (_: unknown, print: (...words: string[]) => void) => print('stdout', 'half done'),
    };
    const locked = [inventory.hosts.get('h1')];
    const running = {
      options,
      locked,
      plays: [{ play: {}, hosts: locked }],
      playbook: { lock: { name: 'db' } },
      ids: { last: 0 },
      author: { run: 'own', lock: 'db', who: 'me', playbook: 'site', since: 'today', process: '1' },
      connections: { route: () => ({ user: 'root' }) },
      pool: { attempts: {}, session: async () => session, isContacted: () => true },
      emit: (event: RunEvent) => events.push(event),
      stop: ({ code, why, where }: PlayError) => log.push(`stop ${code} ${why} ${where.host}`),
    } as unknown as Running;
    await inNewScope(() => withLock(running, async () => log.push(await turn('work'))));
    return { log: log.join(), events };
  }

  for (const [title, answers, expected] of [
    ['takes it again after a lost connection', ['held cut', 'held '], 'reconnect,work,release held'],
    [
      'tolerates a run that gives it back at once',
      ['held cut', 'busy ann', 'held ', 'busy ann', 'held '],
      'reconnect,work,release held',
    ],
    [
      'stops if another run keeps it',
      ['held cut', 'busy ann', 'busy ann'],
      'reconnect,stop locked ann h1,work,release busy',
    ],
    ['continues if its host stays unreachable', ['held cut', LOST], 'reconnect,work,release held'],
    [
      'ignores its own scripts and other locks',
      [`held ${script('own')}\x1e${script('other', 'web')}`],
      'work,release held',
    ],
  ] as const)
    it(title, async () => assert.deepEqual(await lock([...answers]), { log: expected, events: [] }));

  it('reports a busy lock differently from an error', async () => {
    for (const [answer, reason, code] of [
      ['busy ann', /^ann; .*ends$/, 'locked'],
      ['no flock', /^h1: no flock$/],
      ['', /no answer/],
      [`held ${script('own')}\x1e${script('other')}`, /changing the host: .*migrate/],
    ] as const) {
      const {
        log,
        events: [gate],
      } = await lock([answer]);
      assert.equal(gate?.type, 'gate');
      assert.deepEqual(
        [log, gate.code, gate.play, gate.moment, gate.gate],
        [`release ${answer.slice(0, 4)}`, code, 'all', 'before', 'the lock "db"'],
      );
      assert.match(gate.reasons.join(), reason);
    }
    await assert.rejects(lock([new PlayError({ kind: 'aborted', what: 'interrupted' })]), {
      kind: 'aborted',
    });
  });

  it('waits with one warning', async () => {
    assert.deepEqual(await lock(['busy ann', 'busy bob', 'held '], { wait: true }, script('other')), {
      log: 'release busy,release busy,work,release held',
      events: [{ type: 'warning', code: 'waiting-for-lock', host: 'h1', text: 'waiting: ann' }],
    });
    assert.ok(elapsed() >= 2 && elapsed() <= 6);
  });

  it('tries a busy lock once if it is on the first host, where its rival leads', async () => {
    assert.equal((await lock(['busy ann', 'held '])).log, 'release busy');
  });

  it('shows the task that it follows as a play', async () => {
    const play = 'other run on h1';
    const of = { play, host: 'h1', role: 'follow' };
    const ref = { ...of, id: `${play}/1`, task: 'migrate' };
    for (const answer of ['busy ann', `held ${script('other')}`]) {
      const { events, log } = await lock(
        [answer, 'held '],
        { follow: true },
        `1 2 0 idle {"lock":"db"}\n${script('other')}`,
      );
      assert.match(log, /work/);
      assert.deepEqual(
        events.filter(({ type }) => type !== 'warning'),
        [
          { type: 'play', play, hosts: ['h1'] },
          { type: 'role', ...of, tasks: ['migrate'] },
          { type: 'applying', ...ref },
          { type: 'output', ...ref, stream: 'stdout', line: 'half done' },
          { type: 'applied', ...ref },
          { type: 'role-end', ...of, ok: true },
          { type: 'play-end', play },
        ],
      );
    }
  });
});

describe('a lock on several hosts', () => {
  simulateSleep();
  /** The playbook lists h3 first. A host without further answers is unreachable. Returns the attempts and the outcome. */
  async function lock(
    answers: Record<string, string[]>,
    options: Partial<Running['options']> = {},
    plays: object[] = [],
  ) {
    const log: string[] = [];
    const sessionOn = (name: string) => ({
      name,
      async hold() {
        log.push(name);
        const line = answers[name]?.shift() ?? 'busy ann';
        return { line, ended: new Promise(() => {}), release() {} };
      },
      async ask() {
        log.push(`ask ${name}`);
        return [{ stdout: '' }];
      },
    });
    async function session({ name }: { readonly name: string }) {
      if (name === 'h9' && !answers[name]) throw new PlayError({ kind: 'aborted', what: 'interrupted' });
      if (!answers[name]) throw new PlayError({ kind: 'unreachable', what: 'lost' });
      return sessionOn(name);
    }
    const running = {
      options,
      plays,
      locked: ['h3', 'h1', 'h2'].map((name) => inventory.hosts.get(name)),
      playbook: { lock: { name: 'db' } },
      author: { run: 'own', lock: 'db', who: 'me', playbook: 'site', since: 'today', process: '1' },
      connections: { route: () => ({ user: 'root' }) },
      pool: { attempts: {}, session },
      emit: (event: RunEvent) =>
        event.type === 'gate' && log.push(`refused ${event.code} ${event.reasons.length}`),
    } as unknown as Running;
    await inNewScope(() => withLock(running, async () => log.push('work')));
    return log.join();
  }
  const free = () => ({ h1: ['held '], h2: ['held '], h3: ['held '] });

  it('is taken in the order of their names', async () => {
    assert.equal(await lock(free(), { wait: true }), 'h1,h2,h3,work');
  });

  it('is tried again by the run that has the first reachable host', async () => {
    assert.equal(await lock({ ...free(), h3: ['busy ann', 'held '] }), 'h1,h2,h3,h3,work');
    assert.equal(await lock({ h2: ['held '], h3: ['busy ann', 'held '] }), 'h2,h3,h3,work');
  });

  it('is given up at once by a run without that host, and after two seconds by the other', async () => {
    assert.deepEqual(
      [await lock({ ...free(), h1: [], h2: [] }), elapsed()],
      ['h1,h2,h3,refused locked 1', 0],
    );
    assert.match(await lock({ ...free(), h2: [] }), /^h1,h2,h3(,h2){6,7},refused locked 1$/);
  });

  it('is not tried again after an error', async () => {
    assert.equal(await lock({ ...free(), h2: ['no flock'] }), 'h1,h2,h3,refused undefined 1');
    assert.equal(await lock({ h1: ['no flock'], h2: [] }), 'h1,h2,refused locked 2');
  });

  it('looks for running scripts on the other hosts of the run, unless they need no shell', async () => {
    const hosts = ['h1', 'h9'].map((name) => inventory.hosts.get(name));
    assert.match(await lock({ ...free(), h9: [] }, {}, [{ play: {}, hosts }]), /^(?!.*ask h1).*ask h9/);
    assert.equal(await lock(free(), {}, [{ play: { inProcess: true }, hosts }]), 'h1,h2,h3,work');
    await assert.rejects(lock(free(), {}, [{ play: {}, hosts }]), { kind: 'aborted' });
  });
});
