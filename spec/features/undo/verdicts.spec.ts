import assert from 'node:assert/strict';
import { logInBefore } from '../../../lib/features/undo/confirmed/new-login.ts';
import { pendingTimers } from '../../../lib/features/undo/confirmed/pending.ts';
import { action, command, group, PlayError, restart, sh, type Task } from '../../../lib/index.ts';
import type { Confirmation } from '../../../lib/model/flow/confirmation.ts';
import { handlerTask } from '../../../lib/model/handler.ts';
import { Cause } from '../../../lib/util/cause.ts';
import { elapsed, simulateSleep } from '../../support/simulated-clock.ts';
import { changeOf, REFUSED, SILENT, SimulatedStep, writing } from './simulated-step.ts';

const reload = (options = {}) => command({ run: sh`reload`, changedWhen: false }, options);
const script = (options = {}) => action({ title: 'script', run: sh`:` }, options);

describe('the verdict of confirmed @ci', () => {
  simulateSleep();
  function begin(
    answers: SimulatedStep['answers'],
    {
      isLast = true,
      login = undefined as Confirmation['login'],
      step = new SimulatedStep(),
      task = writing('/f'),
    } = {},
  ) {
    step.answers = answers;
    step.records.enter({ within: 30, login }, isLast);
    step.apply(task);
    return step;
  }

  for (const [title, login, log] of [
    ['through the new login', undefined, 'login root,new confirm,new forget,outdate'],
    [
      'through a new port, which the run follows',
      { port: 2222 },
      'fallback,login root,new confirm,new forget,outdate',
    ],
    [
      'by the owner of the timer if the user changes',
      { user: 'ann' },
      'login ann,old confirm,old forget,outdate',
    ],
  ] as const)
    it(`is sent ${title}`, async () => {
      const step = begin(['confirmed\nlog'], { login });
      step.apply(writing('/g'));
      await step.records.decide();
      assert.deepEqual([step.log.join(), step.warnings], [log, []]);
    });

  it('warns once if the timer would not survive a reboot', async () => {
    for (const user of ['root', 'ops']) {
      const step = begin(['confirmed\nunguarded\nlog'], { step: new SimulatedStep({}, { user }) });
      await step.records.decide();
      assert.equal(step.warnings.length, 1);
    }
  });

  it('only checks for other timers if nothing has changed', async () => {
    const task = reload();
    const step = begin([0], { task });
    await step.records.decide();
    assert.deepEqual(step.log, ['old others cached']);
    await assert.rejects(begin([1], { task }).records.decide(), { kind: 'failed', what: 'busy' });
  });

  it('reverts after two refusals, and reports the log and the trash', async () => {
    const step = begin(['reverted\nfailed\n/trash\nlog\none\ntwo']);
    step.failures = [REFUSED, REFUSED];
    await assert.rejects(step.records.decide(), {
      kind: 'failed',
      what: /changes, with errors: a new login failed$/,
      why: /^h refused the login\nbad key\none\ntwo\n.* \/trash$/,
      next: /set login/,
    });
    assert.equal(step.log.join(), 'login root,login root,old revert,old forget,outdate');
  });

  it('retries a silent host with growing pauses until the deadline', async () => {
    const step = begin(['reverted\nlog'], { task: { ...writing('/f'), type: 'undo' } });
    step.failures = Array(20).fill(SILENT);
    await assert.rejects(step.records.decide(), {
      what: /changes of undo: /,
      why: 'no route',
      next: /--login-user/,
    });
    assert.deepEqual(step.loginTimes, [0, 1, 3, 7, 15, 23]);
  });

  it('passes on the advice for a declared login', async () => {
    const step = begin(['reverted\nlog'], { login: { user: 'ann' } });
    step.failures = [REFUSED, REFUSED];
    await assert.rejects(step.records.decide(), { next: 'add a key' });
  });

  it('tells an expired timer from a failed task', async () => {
    await assert.rejects(begin(['reverted\nlog']).records.decide(), {
      what: /changes: .* within 30 s/,
      next: /more time/,
    });
    await assert.rejects(begin(['reverted\nlog\nfailed\n/x'], { isLast: false }).records.decide(), {
      what: /changes: they did not all succeed/,
      why: undefined,
    });
  });

  it('does not take the success of the previous block for its own', async () => {
    const step = begin(['confirmed']);
    await step.records.decide();
    await assert.rejects(
      begin(['reverted\nlog'], { step, isLast: false }).records.decide(),
      /did not all succeed/,
    );
  });

  it('fails for missing records only if all tasks have succeeded', async () => {
    await assert.rejects(begin(['none']).records.decide(), { kind: 'failed', what: /lost the records/ });
    assert.match(`${await begin(['none']).records.abandon()}`, /no change/);
  });

  it('is requested again after a lost connection, and after a refusal only when the timer has expired', async () => {
    const step = begin([SILENT, 1, 'reverted\nlog', SILENT]);
    step.failures = [SILENT, undefined, REFUSED];
    assert.match(`${await step.records.abandon()}`, /not confirmed within 30 s/);
    assert.deepEqual(step.loginTimes, [3, 6, 9, 33]);
  });

  for (const [isLast, what] of [
    [true, /did not arrive/],
    [false, /could not be asked/],
  ] as const)
    it(`is unknown 90 seconds after the deadline if the tasks ${isLast ? 'succeeded' : 'failed'}`, async () => {
      const step = begin(Array(99).fill(SILENT), { isLast });
      await assert.rejects(step.records.decide(), { kind: 'unreachable', what, where: { host: step.name } });
      assert.equal(elapsed(), 120);
    });

  it('is left to the host after an interrupt', async () => {
    const step = begin([], { step: new SimulatedStep({ signal: AbortSignal.abort() }) });
    assert.match(`${await step.records.abandon()}`, /timer expires/);
    assert.deepEqual(step.log, []);
  });

  it('rejects an irreversible change unless it is delegated, and warns of a command that it cannot repeat', () => {
    const step = begin([]);
    assert.throws(() => step.apply(script()), /can't revert "script"/);
    assert.equal(step.apply(script({ on: 'db' })).before, undefined);
    step.apply(reload({ as: 'ann' }));
    assert.match(step.warnings.join(), /can't repeat "command reload"/);
  });

  it('makes later guards test the declared login', async () => {
    const step = new SimulatedStep({ guardsLogins: true });
    step.apply(script());
    begin(['confirmed'], { step, login: { user: 'ann' } });
    await step.records.verifyLogins(false);
    assert.equal(step.log.length, 0);
    await step.records.decide();
    assert.equal(step.log.splice(0).at(-1), 'old discard');
    step.apply(script());
    await step.records.verifyLogins(false);
    assert.deepEqual(step.log, ['login ann', 'close']);
  });

  it('is explained to later runs while it is missing', () => {
    const warnings: string[] = [];
    const { onNotice } = pendingTimers(undefined, (text) => void warnings.push(text));
    for (const notice of ['pending /s/a', 'dead /s/b', 'other /s/c']) onNotice(notice);
    assert.match(warnings.join('\n'), /^.*ln -s confirmed \/s\/a\/verdict\n.*sh \/s\/b\/revert$/);
  });
});

describe('the guard of a login @ci', () => {
  simulateSleep();
  const guarded = (step = {}, host = {}) =>
    new SimulatedStep({ guardsLogins: true, setting: false, ...step }, host);
  const notify = { name: 'restart sshd', script: sh`:` };

  it('covers the changes that may affect the login, and no others', () => {
    const files = (paths: string) => paths.split(' ').map((path) => writing(path));
    const risky: Task[] = [
      ...files('/etc/ssh/moduli /srv/ops /srv/ops/.bashrc /etc/sudoers'),
      writing('/f', { notify }),
      handlerTask('r', notify),
      handlerTask('r', { ...notify, name: 'app' }),
      script(),
      group({ name: 'g' }),
      writing('/etc/sudoers', { as: 'root' }),
      ...['authorizedKey', 'firewall'].map((type) => ({ ...writing('/f'), type })),
    ];
    const harmless = [
      ...files('/f /srv/ops/f /srv/.a/f /srv/devops'),
      script({ on: 'db' }),
      handlerTask('r', restart('app')),
      { ...writing('/etc/sudoers'), type: 'undo' },
    ];
    for (const task of [...risky, ...harmless])
      assert.equal(
        guarded({}, { user: 'ops' }).apply(task).recording !== undefined,
        risky.includes(task),
        task.title,
      );
    assert.equal(
      guarded().apply({ ...changeOf(script()), apply: { script: sh`:`, restartSeconds: 9 } }).recording,
      undefined,
    );
    assert.equal(guarded({ isSelfContained: true }).apply(script()).recording, undefined);
    assert.ok(guarded({ isSelfContained: true }).apply(changeOf(script(), {}, sh`iptables -F`)).recording);
  });

  it('saves the account and the keys once, and reloads sshd only for its files', () => {
    const saved = (step: SimulatedStep, task: Task) => {
      const text = String(step.apply(task).recording?.before);
      return ['chpasswd', 'keep keys', 'reload-or-restart', 'sudo -n', 'setsid', '.snapshot']
        .filter((word) => text.includes(word))
        .join();
    };
    const [root, user] = [guarded(), guarded({}, { user: 'ops' })];
    assert.deepEqual(
      [script({ as: 'root' }), script(), writing('/etc/sudoers'), writing('/etc/ssh/x')].map((task) =>
        saved(root, task),
      ),
      ['chpasswd,keep keys,.snapshot', '', '.snapshot', 'reload-or-restart,.snapshot'],
    );
    assert.deepEqual(
      [script(), script({ as: 'root' })].map((task) => saved(user, task)),
      ['keep keys', 'keep keys,sudo -n'],
    );
  });

  it('keeps its copies until the step ends', async () => {
    const step = guarded();
    step.apply(script());
    for (const isFinal of [false, true, true])
      assert.equal(await step.records.verifyLogins(isFinal), undefined);
    assert.equal(step.log.join(), 'login root,close,login root,close,old discard');
  });

  for (const [refusals, what, last] of [
    [2, /"script"; .*rolled back/, 'two'],
    [4, /rolled back/, 'two\n.* /archive'],
    [6, /could not be restored/, 'two\n.* /archive'],
  ] as const)
    it(`reports what it has restored after ${refusals} refusals`, async () => {
      const step = guarded({}, { user: 'ops' });
      step.apply(script(), script({ as: 'root' }));
      step.failures = Array(refusals).fill(REFUSED);
      step.answers = ['reverted\nfailed\n/trash\nlog\none\ntwo', '/archive'];
      const error = await step.records.verifyLogins(false);
      assert.equal(error?.kind, 'failed');
      assert.match(error.what, what);
      assert.match(`${error.why}`, new RegExp(`^h refused the login\nbad key\none\n${last}$`));
      assert.match(`${error.next}`, refusals === 6 ? /^repair.*lock-out/ : /^correct.*lock-out/);
      assert.deepEqual(
        step.log.filter((line) => !/login root|close/.test(line)),
        ['old revert', ...(refusals > 2 ? ['old sudo restore'] : []), 'outdate'],
      );
    });

  it("only warns, and rolls nothing back, if the controller's credential has expired", async () => {
    const failing = (cause: Cause) => {
      const step = guarded();
      step.apply(script());
      step.failures = Array(9).fill(new PlayError({ ...REFUSED.toTrouble(), cause }));
      return step;
    };
    const step = failing(new Cause('lost-credential', 'the certificate has expired'));
    assert.equal(await step.records.verifyLogins(false), undefined);
    assert.deepEqual(step.log, ['login root', 'login root']);
    assert.match(
      step.warnings.join(),
      /can't be tested after "script" .*because the certificate has expired/,
    );
    assert.ok(await failing(new Cause('wrong-password', 'x')).records.verifyLogins(false));
  });

  it('restores no further files if the credential expires during the rollback', async () => {
    const step = guarded();
    step.apply(script());
    const expired = new PlayError({ kind: 'failed', code: 'connection-settings', what: 'no key' });
    step.failures = [REFUSED, REFUSED, expired, expired];
    assert.match((await step.records.verifyLogins(false))?.what ?? '', /could not be restored/);
    assert.deepEqual(
      step.log.filter((line) => line !== 'login root'),
      ['old revert', 'outdate', 'old discard'],
    );
  });

  it('names the keys that its rollback has put back', async () => {
    const step = guarded();
    step.apply(script());
    step.failures = Array(4).fill(REFUSED);
    step.answers = [
      'reverted\nkey /a/keys:from="::1" ssh-rsa AAAA0123456789abcdef ann\nlog\nkey to nothing',
      `/archive\nkey /b/keys:ssh-ed25519 AAAAx ${'c'.repeat(99)}\nno key /c:ssh-rsa AAAAy`,
    ];
    assert.deepEqual((await step.records.verifyLogins(false))?.why?.split('\n').slice(2, -1), [
      'this key is valid again in /a/keys: ssh-rsa …456789abcdef ann',
      `this key is valid again in /b/keys: ssh-ed25519 …AAAAx ${'c'.repeat(79)}`,
    ]);
  });

  it('outlasts the rate limit of ufw', async () => {
    const step = guarded();
    step.apply(script());
    step.failures = Array(6).fill(SILENT);
    assert.deepEqual([await step.records.verifyLogins(true), elapsed()], [undefined, 31]);
  });

  it('gives up early on a login that may be closed, and does not try it again', async () => {
    const step = guarded({ isLockOutAllowed: true });
    assert.equal(step.apply(script()).recording?.before, undefined);
    step.failures = Array(20).fill(SILENT);
    for (const isFinal of [false, true]) assert.equal(await step.records.verifyLogins(isFinal), undefined);
    assert.deepEqual(step.loginTimes, [0, 1, 3]);
  });

  it('leaves the test to the end of the run if it is disabled or abandoned, unless a lockout is allowed', async () => {
    for (const guardsLogins of [true, false])
      for (const isLockOutAllowed of [true, false]) {
        const step = guarded({ guardsLogins, isLockOutAllowed });
        step.apply(writing('/f'), writing('/etc/sudoers'));
        assert.equal(await step.records.abandon(), undefined);
        assert.deepEqual(step.log, isLockOutAllowed ? [] : ['later file /etc/sudoers']);
      }
  });
});

describe('the attempts of a new login @ci', () => {
  simulateSleep();
  /** The time limit of each attempt. */
  async function limits(failure: PlayError, seconds: number, isBrief = false) {
    const found: number[] = [];
    const logIn = async (limit: number) => {
      found.push(limit);
      return failure;
    };
    await logInBefore(performance.now() + seconds * 1000, { logIn }, undefined, isBrief);
    return found;
  }

  it('get the remaining time, but between 2 and 20 seconds', async () => {
    assert.deepEqual(await limits(SILENT, 23), [20, 20, 20, 16, 8]);
    assert.deepEqual(await limits(SILENT, 0), [2]);
  });

  it('end after two refusals of any kind', async () => {
    const password = new PlayError({ kind: 'unreachable', code: 'password-refused', what: 'x' });
    for (const failure of [password, new PlayError({ kind: 'failed', what: 'no sudo' })])
      assert.equal((await limits(failure, 60)).length, 2);
  });

  it('end sooner in the test at the end of a run', async () => {
    assert.deepEqual(
      [(await limits(SILENT, 60, true)).length, (await limits(REFUSED, 60, true)).length],
      [2, 1],
    );
  });
});
