// lock.spec.ts has real locks. These hosts only give answers, so that waiting takes no time.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { PlayError, type RunEvent } from '../../../../lib/index.ts';
import { withLock } from '../../../../lib/run/schedule/hosts/lock.ts';
import type { Running } from '../../../../lib/run/schedule/running.ts';
import { inNewScope } from '../../../../lib/util/run-scope.ts';
import { elapsed, simulateSleep } from '../../../support/simulated-clock.ts';
import { inventory } from '../../site.ts';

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
