import assert from 'node:assert/strict';
import { handlersOf, handlerTask, notified, withDistinctHandlers } from '../../lib/model/handler.ts';
import { listPending, parsePending } from '../../lib/model/handler-marker.ts';
import type { Handler, Task } from '../../lib/model/task.ts';
import { StepMarkers, StepOrder } from '../../lib/run/converge/step-markers.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { lines, sh } from '../../lib/util/sh.ts';
import { thing } from '../run/things.ts';
import { converge, inEveryShell, look, whats } from '../support/sandbox.ts';

const named = (name: string, script = sh`:`): Handler => ({ name, script });
const notifying = (...notify: Handler[]): Task => thing({ name: 't', value: 'v' }, { notify });
const markPending = (role: string, handlers: readonly Handler[]) =>
  lines(...handlers.map((each) => handlerTask(role, each).mark(notifying(each), 'step')));

describe('handlers', () => {
  it('are listed once, in the order of the notify lists', () => {
    const tasks = [notifying(named('b'), named('a')), notifying(named('c'), named('b')), notifying()];
    assert.deepEqual(
      handlersOf(tasks).map(({ name }) => name),
      ['c', 'b', 'a'],
    );
    assert.deepEqual(notified(thing({ name: 't', value: 'v' })), []);
    assert.deepEqual(notified(thing({ name: 't', value: 'v' }, { notify: named('x') })).length, 1);
  });

  it('of one name with different scripts all count', () => {
    const tasks = [sh`a`, sh`b`, sh`a`].map((script) => notifying(named('x', script)));
    assert.deepEqual(
      handlersOf(withDistinctHandlers(tasks)).map(({ name, script }) => `${name}: ${script}`),
      ['x: a', 'x (2): b'],
    );
  });

  inEveryShell('and their markers', (box) => {
    beforeEach(() => box().rebase('/var/lib/ts-play'));
    const stepOf = (play: string, name: string, script: string) => {
      const notify = named('restart', sh`: ${script}`);
      const task = thing({ name, value: 'v' }, { notify });
      return [task, handlerTask('tasks', notify, [task], play)] as const;
    };
    const isPending = async (handler: Task) => (await look(box(), handler)).changes.length > 0;
    const [task, handler] = stepOf('shop', 'conf', 'shop');
    const mark = async () =>
      assert.equal((await box().run(handler.mark(task, 'step'), { setE: true })).code, 0);

    it('count for the same script or a corrected one, but not for others of that name', async () => {
      await mark();
      assert.equal(await isPending(stepOf('renamed', 'moved', 'shop')[1]), true);
      assert.equal(await isPending(stepOf('shop', 'conf', 'corrected')[1]), true);
      assert.equal(await isPending(stepOf('blog', 'conf', 'blog')[1]), false);
      const other = stepOf('shop', 'other', 'blog');
      assert.equal(await isPending(other[1]), false);
      const warnings: string[] = [];
      new StepMarkers({ tasks: other }, new StepOrder(), {
        host: 'h',
        warn: (text) => warnings.push(text),
      }).visible(other[1], await box().run(other[1].probe.script));
      assert.match(warnings.join(), /another handler named "restart" is pending.* --drop \w{16}/);
    });

    it('of earlier releases count', async () => {
      await box().run(sh`mkdir -p /var/lib/ts-play/owed; touch /var/lib/ts-play/owed/tasks--restart`);
      assert.deepEqual(whats((await converge(box(), handler)).changes), ['pending']);
    });

    it('of a running step are left to it, and count for steps after its end', async () => {
      const order = new StepOrder();
      const begin = () =>
        new StepMarkers({ tasks: [task, handler] }, order, { host: 'h', warn: (text) => assert.fail(text) });
      const [own, beside] = [begin(), begin()];
      await box().run(lines(own.before(task)));
      const reply = await box().run(handler.probe.script);
      own.end();
      assert.deepEqual(
        [own, beside, begin()].map((step) => handler.assess(step.visible(handler, reply), []).changes.length),
        [1, 0, 1],
      );
    });

    for (const [place, blocked] of [
      ['.local/state/ts-play', ['var/lib']],
      ['var/tmp', ['var/lib', '.local']],
    ] as const) {
      it(`are private in ${place} without ${blocked.join(' and ')}, and never behind a link`, async () => {
        await box().run(
          sh`mkdir -p var/tmp canary; touch ${blocked}; cd var/tmp; ln -s ../../canary ts-play-owed-0`,
        );
        await mark();
        const { stdout } = await box().run(
          sh`ls canary; stat -c %a $(find ${place} -type d -name '*owed-*')`,
        );
        assert.equal(stdout, '700');
        assert.deepEqual(whats((await converge(box(), handler)).changes), ['pending']);
      });
    }
  });
});

describe('handlers of a role', () => {
  inEveryShell('pending on a host', (box) => {
    beforeEach(() => box().rebase('/var/lib/ts-play'));
    const ran = () => sh`echo ran >>${box().path('ran')}`;
    const run = async (script: ReturnType<typeof markPending>) => {
      const reply = await box().run(script ?? sh`false`, { setE: true });
      assert.equal(reply.code, 0, reply.stderr);
    };

    it('run only while they are pending', async () => {
      const handler = named('restart it', ran());
      const task = handlerTask('web', handler);
      assert.deepEqual((await look(box(), task)).changes, []);
      await run(markPending('web', [handler]));
      await run(markPending('web', [handler]));
      assert.deepEqual(whats((await converge(box(), task)).changes), ['pending']);
      assert.deepEqual((await converge(box(), task)).changes, []);
    });

    it('stay pending if they fail', async () => {
      const handler = named('restart', sh`false`);
      await run(markPending('web', [handler]));
      await assert.rejects(converge(box(), handlerTask('web', handler)), /ended with 1/);
      assert.deepEqual(whats((await look(box(), handlerTask('web', handler))).changes), ['pending']);
    });

    it('are no longer pending after a script that calls exit 0 or ends with a comment', async () => {
      for (const script of [sh`exit 0`, sh`: # done`, sh``]) {
        const handler = named('restart', script);
        await run(markPending('web', [handler]));
        await converge(box(), handlerTask('web', handler));
      }
    });

    it('never share a marker, even with similar names', async () => {
      const names = ['a b', 'a_b', 'a%20b', '../x', 'new\nline'];
      const handlers = names.map((name) => named(name));
      for (const role of ['web', 'we b', 'we_b']) await run(markPending(role, handlers));
      for (const [i, handler] of handlers.entries()) {
        await converge(box(), handlerTask('web', handler));
        for (const [j, other] of handlers.entries()) {
          const { changes } = await look(box(), handlerTask('web', other));
          assert.deepEqual(whats(changes), j <= i ? [] : ['pending'], `${names[j]} after ${names[i]}`);
        }
      }
      assert.deepEqual(whats((await look(box(), handlerTask('we b', named('a b')))).changes), ['pending']);
    });

    it('can be listed by name, also if there were never any', async () => {
      const listed = async () => [...parsePending(await box().run(listPending))].sort();
      assert.deepEqual(await listed(), []);
      await run(markPending('a role', [named('restart x'), named('ü--\n%'), named('-')]));
      assert.deepEqual(await listed(), [
        '- (role a role)',
        'restart x (role a role)',
        'ü--\n% (role a role)',
      ]);
    });

    it('show no secrets', () => {
      const task = handlerTask('r', named('reload', sh`login ${secret('hunter22')}`));
      const script = task.assess({ code: 0, stdout: 'pending', stderr: '' }, []).apply().script;
      assert.doesNotMatch(String(script), /hunter22/);
    });
  });
});
