import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { warnOfLockOuts } from '../../../../lib/features/undo/confirmed/lock-outs.ts';
import { logIn, withLogin } from '../../../../lib/features/undo/confirmed/login.ts';
import { loginRisks } from '../../../../lib/features/undo/confirmed/untested-logins.ts';
import { PlayError, type RunEvent, sh } from '../../../../lib/index.ts';
import type { InventoryHost } from '../../../../lib/inventory/inventory.ts';
import { firstLogin } from '../../../../lib/run/schedule/hosts/first-login.ts';
import { Pool, type PoolOptions } from '../../../../lib/run/schedule/hosts/pool.ts';
import { Shells } from '../../../../lib/run/schedule/hosts/shells.ts';
import type { Running } from '../../../../lib/run/schedule/running.ts';
import { Redactor } from '../../../../lib/util/secrets/redact.ts';
import { elapsed, simulateSleep } from '../../../support/simulated-clock.ts';
import { inventory } from '../../site.ts';
import { action, ThingHost } from '../../things.ts';

const [h1, h2] = [...inventory.hosts.values()] as [InventoryHost, InventoryHost];
const DOWN = new PlayError({ kind: 'unreachable', what: 'no route' });
const REFUSED = new PlayError({
  kind: 'unreachable',
  code: 'login-refused',
  what: 'h1 refused the login',
  why: 'bad key',
});
const running = (more = {}) =>
  ({
    options: { inventory },
    branch: '',
    connections: { route: () => ({ user: 'ops' }) },
    ...more,
  }) as unknown as Running;

describe('the pool of connections', () => {
  simulateSleep();
  let pool: Pool;
  let events: RunEvent[];
  let opened: ThingHost[];
  /** @param failures the errors of the first logins */
  function open(failures: (PlayError | undefined)[] = [], more: Partial<PoolOptions> = {}) {
    [events, opened] = [[], []];
    const connect = async () => {
      const failure = failures.shift();
      if (failure) throw failure;
      const host = new ThingHost({}, ({ code }) =>
        code === 'cut' && opened.length === 1
          ? 'LOSE'
          : code === 'bad'
            ? { code: 3, stdout: 'out', stderr: 'err' }
            : undefined,
      );
      opened.push(host);
      return host;
    };
    const author = { run: '0123456789ab', who: 'me', playbook: 'site', since: '' } as PoolOptions['author'];
    pool = new Pool({
      connect,
      author,
      emit: (event) => void events.push(event),
      redactor: new Redactor(),
      run: {},
      ...more,
    });
  }
  const session = (host = h1, branch?: string) => pool.session(host, undefined, branch);
  const warnings = () =>
    events.flatMap((event) => (event.type === 'warning' ? `${event.code} ${event.host}` : []));
  afterEach(() => pool.close());

  it('announces a host once, limits its shells, and closes all connections', async () => {
    open();
    const all = Promise.all(['', ...'abcdefa'].map((branch) => session(h1, branch)));
    assert.deepEqual(
      [pool.attempts, pool.isContacted(h1), pool.isContacted(h2)],
      [{ pending: 1, succeeded: 0 }, true, false],
    );
    assert.equal(new Set(await all).size, 5);
    assert.deepEqual(
      [pool.attempts, events],
      [
        { pending: 0, succeeded: 1 },
        [
          { type: 'connecting', host: 'h1' },
          { type: 'connected', host: 'h1', durationMs: 0 },
        ],
      ],
    );
    await pool.anew(h1, undefined, 5);
    await pool.close();
    assert.deepEqual(
      opened.map(({ closed }) => closed),
      [true, true],
    );
  });

  it('repeats a failed login only after the host has changed or was deferred', async () => {
    open([undefined, DOWN, REFUSED]);
    const other = await session(h2);
    await assert.rejects(session(), /no route/);
    await assert.rejects(session(), /no route/);
    pool.outdate('h1');
    await assert.rejects(session(), /refused/);
    pool.defer(h1);
    assert.ok(pool.isDeferred('h1'));
    await session();
    assert.ok(!pool.isDeferred('h1') && (await session(h2)) === other);
  });

  it('reads a host again after another process has changed it', async () => {
    open();
    await session(h2);
    const ask = async () => (await session()).ask([{ script: sh`get a` }]);
    await ask();
    await ask();
    assert.deepEqual([pool.roundTrips('h1'), pool.hasChanged], [1, false]);
    pool.outdate('h1');
    await ask();
    assert.deepEqual([pool.roundTrips('h1'), pool.hasChanged], [2, true]);
  });

  it('ends a new login after its time limit, or at an interrupt', async () => {
    mock.timers.enable({ apis: ['setTimeout'] });
    const interrupt = new AbortController();
    const connect: PoolOptions['connect'] = (_, signal) =>
      new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)));
    open([], { connect, run: { signal: interrupt.signal } });
    const logins = [5, 6].map((seconds) => pool.anew(h1, undefined, seconds).catch(({ what }) => what));
    mock.timers.tick(5000);
    // Otherwise `mock.reset` would put the simulated sleep back after it has removed it.
    mock.timers.reset();
    interrupt.abort(DOWN);
    assert.deepEqual(await Promise.all(logins), ['the login timed out after 5 s', 'no route']);
  });

  it('fails a new login whose shell does not answer', async () => {
    open([], { connect: async () => new ThingHost({}, () => 'HANG') });
    assert.match(String(await logIn({ host: h1, become: false }, 5, running({ pool }))), /does not answer/);
  });

  it('falls back to a declared login', async () => {
    open([DOWN]);
    pool.alsoVia(h1);
    await assert.doesNotReject(session());
  });

  it('waits for the first login of a host, and not for further logins', async () => {
    open([DOWN, undefined, DOWN]);
    const { signal } = new AbortController();
    await pool.logIn(h1, 10, signal);
    await assert.rejects(pool.logIn({ ...h1, loginId: 'ann' }, 10, signal), /no route/);
    assert.deepEqual(warnings(), ['login-wait h1']);
  });

  for (const restarting of ['h1', 'h2'])
    it(`reconnects h1, and warns only of an unplanned loss, while ${restarting} restarts`, async () => {
      open();
      pool.expectRestart('h3');
      pool.expectRestart(restarting);
      const shell = await session();
      await shell.ask([{ script: sh`cut` }]).catch((lost) => shell.recover(lost));
      assert.deepEqual(
        [opened.length, pool.epoch > 0, warnings()],
        [2, true, restarting === 'h1' ? [] : ['reconnect h1']],
      );
    });

  it('shows scripts with their user and their result', async () => {
    open([], { run: { scripts: true } });
    await (await session()).ask([{ script: sh`bad` }, { script: sh`bad`, as: 'ann' }]);
    const shown = { type: 'script', host: 'h1', script: 'bad', code: 3, stdout: 'out', stderr: 'err' };
    assert.deepEqual(events.slice(2), [shown, { ...shown, as: 'ann' }]);
  });

  it("starts no early command before an executor's hook", async () => {
    const calls: string[] = [];
    open([], { sessionHooks: (host) => [{ opened: async () => void calls.push(host) }] });
    await pool.session(h1, undefined, '', () => void calls.push('early'));
    assert.deepEqual(calls, ['h1']);
  });

  for (const [title, failures, isLockedOut] of [
    ['a success', [undefined, DOWN], false],
    ['one timeout', [DOWN], false],
    ['two timeouts', [DOWN, DOWN], true],
    ['a refusal', [REFUSED], true],
  ] as const)
    it(`reports ${isLockedOut ? 'a' : 'no'} lockout after ${title}`, async () => {
      open([...failures]);
      const run = running({
        pool,
        emit: (event: RunEvent) => events.push(event),
        forks: { add: (work: () => unknown) => work() },
      });
      loginRisks(run).set('h1', { host: h1, become: undefined, task: 't' });
      await warnOfLockOuts(run);
      assert.deepEqual(warnings(), isLockedOut ? ['lock-out h1'] : []);
    });
});

describe('the attempts of a first login', () => {
  simulateSleep();
  async function attempt(errors: PlayError[], seconds: number, attempts = 1) {
    const [times, progress]: [number[], number[]] = [[], []];
    const open = async () => {
      times.push(elapsed());
      throw errors[times.length - 1] ?? errors.at(-1);
    };
    const error = await firstLogin(open, {
      seconds: undefined,
      signal: undefined,
      wait: async () => ({ seconds, attempts }),
      onProgress: () => void progress.push(elapsed()),
    }).catch((thrown) => thrown);
    return { times, progress, error };
  }

  it('slow down to one in five seconds, and end at the deadline', async () => {
    const { times, progress, error } = await attempt([DOWN], 35);
    assert.deepEqual(
      [times, progress],
      [
        [0, 0.5, 1.5, 3, 5, 7.5, 10.5, 14, 18, 22.5, 27.5, 32.5, 35],
        [0, 32.5],
      ],
    );
    assert.match(error.why, /^gave up after 13 .* 35 s$/);
  });

  it('count the long pause after a refusal as several attempts', async () => {
    const { times, error } = await attempt([REFUSED], 12, 13);
    assert.deepEqual(times, [0, 6, 12]);
    assert.match(error.why, /^bad key\ngave up/);
  });

  it('reach their minimum number after the deadline', async () => {
    assert.deepEqual((await attempt([DOWN], 0, 3)).times, [0, 0, 0]);
    assert.equal((await attempt([DOWN], 0)).error, DOWN);
  });

  it('report the last error, unless sshd has blocked the address', async () => {
    const lost = new PlayError({ kind: 'unreachable', code: 'connection-lost', what: 'closed' });
    for (const [first, second, expected] of [
      [REFUSED, DOWN, DOWN],
      [DOWN, lost, lost],
      [REFUSED, lost, REFUSED],
    ] as const)
      assert.equal((await attempt([first, second], 0, 2)).error.what, expected.what);
  });

  it('end at an error that waiting cannot fix', async () => {
    for (const code of [
      'host-key-changed',
      'host-key-rejected',
      'password-refused',
      'no-common-algorithm',
      'connection-settings',
    ] as const)
      assert.deepEqual(
        (await attempt([new PlayError({ kind: 'unreachable', code, what: code })], 9)).times,
        [0],
      );
  });
});

describe('the shells of a play', () => {
  function shellsOf(become: boolean | string, { branch = '', isDeferred = false, changes = 0 } = {}) {
    const log: string[] = [];
    const session = async ({ name }: InventoryHost, { user = 'ops' } = {}, own = '') => {
      const note = (verb: string) => () => log.push(`${verb}${own}`);
      if (own === '') log.push(`${user}@${name}`);
      return {
        changes,
        ask: note('ask'),
        apply: note('apply'),
        download: note('download'),
        outdate: note('outdate'),
        *poll() {
          yield note('poll')();
        },
      };
    };
    return {
      log,
      shells: new Shells(
        { hosts: [h1], play: { become } } as never,
        running({ branch, pool: { session, isDeferred: () => isDeferred } }),
      ),
    };
  }
  const task = (options = {}) => action({ name: 't' }, options);

  it("are opened only for root, the play's user, and users that sudo cannot reach", async () => {
    for (const [become, user, expected, method = 'sudo'] of [
      [true, undefined, 'ops@h1,,'],
      [true, 'ops', 'ops@h1,,'],
      ['ann', 'ann', 'ann@h1,,ann'],
      [true, 'ann', 'root@h1,ann,'],
      [false, 'ann', 'ops@h1,ann,'],
      ['ann', 'root', 'root@h1,,root'],
      [false, 'ann', 'ann@h1,,ann', 'su'],
    ] as const) {
      const { shells, log } = shellsOf(become);
      const found = await shells.forUser(
        { ...h1, vars: { ansible_become_method: method, ansible_become: become !== false } },
        user,
      );
      assert.equal([log, found.as, found.become?.user].join(), expected);
    }
  });

  it('switch the user only for a task whose become differs from the play', () => {
    for (const [become, options, as, user] of [
      [true, { become: true }, undefined, 'root'],
      [true, { become: false }, 'ops', 'ops'],
      [false, { become: true }, 'root', 'root'],
      [false, { become: false }, undefined, 'ops'],
      [false, { become: true, as: 'ann' }, 'ann', 'ann'],
    ] as const) {
      const { shells } = shellsOf(become);
      const own = shells.withUser('h1', task(options));
      assert.deepEqual([own.options.as, own.probe.as, shells.targetOf('h1', own).user], [as, as, user]);
    }
  });

  it('include a login shell only on hosts whose tasks need it', async () => {
    const delegated = { on: 'h2', become: false };
    for (const [all, expected] of [
      [[{}, delegated], 'ops@h2,root@h1'],
      [[delegated, { on: 'h2' }], 'ops@h2,root@h1,root@h2'],
      [[{ on: 'h1', become: false }], 'ops@h1,root@h1'],
    ] as const) {
      const { shells, log } = shellsOf(true);
      await shells.forTasks(
        'h1',
        all.map((options) => task(options)),
      );
      assert.equal(log.sort().join(), expected);
    }
  });

  for (const [title, state, expected] of [
    [
      'log in to a deferred host at the first request',
      { isDeferred: true },
      'ops@h1,ask,poll,apply,download,outdate',
    ],
    [
      'read in the common shell for a branch',
      { branch: '/b' },
      'ops@h1,outdate,ask,poll,apply/b,download/b,outdate',
    ],
    [
      'read in the shell of a branch after a change',
      { branch: '/b', changes: 1 },
      'ops@h1,outdate,ask/b,poll/b,apply/b,download/b,outdate',
    ],
  ] as const)
    it(title, async () => {
      const { shells, log } = shellsOf(false, state);
      const shell = (await shells.forTasks('h1', []))(undefined);
      shell.outdate();
      await shell.ask([]);
      for await (const _ of shell.poll({ script: sh`:` }, {} as never)) break;
      await shell.apply({} as never, []);
      await shell.download('/a', '/b');
      shell.outdate();
      assert.equal(log.join(), expected);
    });
});

describe('a declared login', () => {
  it('replaces only its own settings, and must still reach root', () => {
    const host = { ...h1, vars: { ansible_port: 22, ansible_user: 'ops' } };
    for (const [become, privateKeyFile, expected] of [
      [true, '~/key', ['root', '~/key']],
      [false, 'key', [false, `${process.cwd()}/key`]],
    ] as const) {
      const next = withLogin({ host, become }, { user: 'ann', privateKeyFile }, running());
      assert.deepEqual(
        [
          next.become,
          ...['ssh_private_key_file', 'user', 'port'].map((name) => next.host.vars[`ansible_${name}`]),
        ],
        [...expected, 'ann', 22],
      );
    }
  });
});
