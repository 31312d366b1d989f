import assert from 'node:assert/strict';
import { Turns } from '../../../lib/features/turns/turns.ts';
import { defineTask } from '../../../lib/model/define-task.ts';
import type { Handler, Task } from '../../../lib/model/task.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { sh } from '../../../lib/util/sh.ts';
import { statesOf } from '../../resources.ts';
import { othersFirst } from '../../support/latch.ts';
import { action, convergeOn, ThingHost, thing, things, thingType } from '../things.ts';

const restart: Handler = { name: 'restart web', script: sh`do restart` };
const statusOf = (summary: readonly string[]) => [...new Set(summary.map((line) => line.split(' ').at(-1)))];

describe('converge', () => {
  describe('round trips', () => {
    it('needs one for 40 converged tasks', async () => {
      const host = new ThingHost(Object.fromEntries(things(40).map(({ title }) => [title, 'new'])));
      const { ok, summary, session } = await convergeOn(host, things(40));
      assert.equal(ok, true);
      assert.deepEqual(statusOf(summary), ['ok']);
      assert.equal(session.roundTrips, 1);
      assert.deepEqual(host.applied, []);
    });

    it('needs 41 if all 40 tasks change: each change is verified in its own round trip', async () => {
      const host = new ThingHost();
      const { summary, session } = await convergeOn(host, things(40));
      assert.deepEqual(statusOf(summary), ['changed']);
      assert.equal(session.roundTrips, 41);
      assert.deepEqual(host.sent(1), ['apply:set -eu\nput t1 new', '0:get t1', '1:get t2']);
    });

    it('doubles the number of probes as long as nothing changes', async () => {
      const host = new ThingHost(Object.fromEntries(things(40).map(({ title }) => [title, 'new'])));
      host.values.set('t1', 'old');
      await convergeOn(host, things(40));
      assert.deepEqual(
        host.batches.map(({ parts }) => parts.filter(({ id }) => id !== 'apply').length),
        [40, 2, 4, 8, 16, 10],
      );
    });

    it('does not probe tasks that the tags exclude', async () => {
      const host = new ThingHost();
      const selected = ({ title }: Task) => title === 't3';
      const { summary } = await convergeOn(host, things(4), { selected });
      assert.deepEqual(summary, ['t1 skipped', 't2 skipped', 't3 changed', 't4 skipped']);
      assert.deepEqual(host.sent(0), ['0:get t3']);
    });

    it('sends the same probe once', async () => {
      const host = new ThingHost({ t1: 'new' });
      const twice = [...things(1), ...things(1)];
      assert.deepEqual((await convergeOn(host, twice)).summary, ['t1 ok', 't1 ok']);
      assert.deepEqual(host.sent(0), ['0:get t1']);
    });
  });

  describe('probes', () => {
    it('drops all answers after a change', async () => {
      // Changing t1 also changes t2, so the first answer for t2 is outdated.
      const host = new ThingHost({}, ({ id, code }, { values }) => {
        if (id === 'apply' && code.includes('put t1')) values.set('t2', 'new');
        return undefined;
      });
      const { summary } = await convergeOn(host, things(3));
      assert.deepEqual(summary, ['t1 changed', 't2 ok', 't3 changed']);
      assert.deepEqual(host.applied, ['put t1 new', 'put t3 new']);
    });

    it('repairs what an earlier change broke', async () => {
      const host = new ThingHost({ t1: 'old', t2: 'new' }, ({ id, code }, { values }) => {
        if (id === 'apply' && code.includes('put t1')) values.set('t2', 'broken');
        return undefined;
      });
      assert.deepEqual((await convergeOn(host, things(2))).summary, ['t1 changed', 't2 changed']);
    });

    it('fails a task that still differs after its change, and reports the difference', async () => {
      const host = new ThingHost({}, ({ id, code }) =>
        id === 'apply' && code.includes('put t2') ? 'done, honestly\n' : undefined,
      );
      const { ok, results, summary } = await convergeOn(host, things(3));
      assert.equal(ok, false);
      assert.deepEqual(summary, ['t1 changed', 't2 failed', 't3 skipped']);
      assert.match(results[1]?.error?.what ?? '', /the host still differs/);
      assert.equal(results[1]?.error?.why, 'value old → new');
      assert.deepEqual(host.applied, ['put t1 new', 'put t2 new']);
    });

    it('ignores an early answer that can’t be parsed if a later one can', async () => {
      // t2 can't be probed before t1 exists.
      const host = new ThingHost({}, ({ id, code }, { values }) =>
        id !== 'apply' && code === 'get t2' && values.get('t1') !== 'new'
          ? { code: 127, stderr: 'not found' }
          : undefined,
      );
      assert.deepEqual((await convergeOn(host, things(3))).summary, [
        't1 changed',
        't2 changed',
        't3 changed',
      ]);
    });

    it('fails a task only after it was probed alone', async () => {
      let asked = 0;
      const host = new ThingHost({}, ({ code }) => {
        if (code !== 'get t1') return undefined;
        asked += 1;
        return { code: 1, stderr: `answer ${asked}` };
      });
      const { results, summary } = await convergeOn(host, things(2));
      assert.deepEqual(summary, ['t1 failed', 't2 skipped']);
      assert.match(results[0]?.error?.what ?? '', /answer 2/);
      assert.deepEqual(host.sent(1), ['0:get t1']);
      assert.equal(results[0]?.error?.where.task, 't1');
    });

    it('uses the second answer if the first can’t be parsed', async () => {
      let asked = 0;
      const host = new ThingHost({ t1: 'new' }, ({ code }) => {
        asked += code === 'get t1' ? 1 : 0;
        return code === 'get t1' && asked === 1 ? { code: 1 } : undefined;
      });
      assert.deepEqual((await convergeOn(host, things(1))).summary, ['t1 ok']);
    });

    it('reports the probe that hangs, not the ones after it', async () => {
      const host = new ThingHost({}, ({ id, code }) =>
        id !== 'apply' && code === 'get t2' ? 'HANG' : undefined,
      );
      const { results, summary } = await convergeOn(host, things(3));
      assert.deepEqual(summary, ['t1 changed', 't2 failed', 't3 skipped']);
      assert.match(results[1]?.error?.what ?? '', /reading the state timed out after 60 s/);
      assert.equal(results[1]?.error?.why, 'get t2');
    });

    it('continues if a probe timed out only because of others', async () => {
      let first = true;
      const host = new ThingHost({ t1: 'new', t2: 'new', t3: 'new' }, ({ code }) => {
        if (code !== 'get t2' || !first) return undefined;
        first = false;
        return 'HANG';
      });
      assert.deepEqual((await convergeOn(host, things(3))).summary, ['t1 ok', 't2 ok', 't3 ok']);
    });

    it('reports a probe that kills its shell', async () => {
      const host = new ThingHost({ t1: 'new' }, ({ code }) => (code === 'get t2' ? 'DIE' : undefined));
      const { results, summary } = await convergeOn(host, things(3));
      assert.deepEqual(summary, ['t1 ok', 't2 failed', 't3 skipped']);
      assert.match(results[1]?.error?.what ?? '', /reading the state killed the shell/);
    });
  });

  describe('a change that fails', () => {
    const failingWith = (
      doing: 'HANG' | 'DIE' | 'LOSE' | { code: number; stderr: string; stdout?: string },
    ) => new ThingHost({}, ({ id, code }) => (id === 'apply' && code.includes('put t2') ? doing : undefined));

    it('reports its first and last lines, and later tasks are skipped', async () => {
      const stderr = Array.from({ length: 40 }, (_, i) => `line ${i}`).join('\n');
      const { results, summary } = await convergeOn(failingWith({ code: 3, stderr }), things(4));
      assert.deepEqual(summary, ['t1 changed', 't2 failed', 't3 skipped', 't4 skipped']);
      assert.match(results[1]?.error?.what ?? '', /exit code 3/);
      assert.equal(results[1]?.error?.why, stderr.split('\n').toSpliced(3, 22, '…').join('\n'));
      assert.equal(results[2]?.reason, 'an earlier task failed');
    });

    it('reports stdout if stderr is empty', async () => {
      const { results } = await convergeOn(
        failingWith({ code: 1, stderr: '', stdout: 'E: broken\n' }),
        things(2),
      );
      assert.equal(results[1]?.error?.why, 'E: broken');
    });

    it('reports a timeout', async () => {
      const { results } = await convergeOn(failingWith('HANG'), things(2));
      assert.match(results[1]?.error?.what ?? '', /the change timed out after 600 s/);
    });

    it('reports that its shell was killed', async () => {
      const { results, summary } = await convergeOn(failingWith('DIE'), things(3));
      assert.deepEqual(summary, ['t1 changed', 't2 failed', 't3 skipped']);
      assert.match(results[1]?.error?.what ?? '', /the shell that made the change was killed/);
    });

    it('throws if the connection is lost, and names the task whose result is unknown', async () => {
      await assert.rejects(convergeOn(failingWith('LOSE'), things(3)), (error) => {
        assert.ok(error instanceof PlayError);
        assert.equal(error.kind, 'unreachable');
        assert.equal(error.where.task, 't2');
        assert.match(error.why ?? '', /"t2" was being applied; it is unknown whether the change was made/);
        assert.match(error.next ?? '', /again/);
        return true;
      });
    });

    it('is not mentioned if the connection is lost during a probe', async () => {
      const host = new ThingHost({}, () => 'LOSE');
      await assert.rejects(convergeOn(host, things(1)), (error) => {
        assert.ok(error instanceof PlayError && error.kind === 'unreachable');
        assert.doesNotMatch(error.why ?? '', /being applied/);
        return true;
      });
    });

    it('reports each line of output with its task', async () => {
      const host = new ThingHost({}, ({ id }, { values }) => {
        if (id !== 'apply') return undefined;
        values.set('t1', 'new');
        return 'one\n\ntwo';
      });
      assert.deepEqual((await convergeOn(host, things(1))).lines, ['t1: one', 't1: ', 't1: two']);
    });

    it('sends nothing if the apply function throws', async () => {
      const broken = defineTask({
        ...thingType,
        apply() {
          throw new Error('can not be changed');
        },
      });
      const host = new ThingHost();
      const { results } = await convergeOn(host, [broken({ name: 't1', value: 'new' })]);
      assert.equal(results[0]?.error?.what, 'can not be changed');
      assert.deepEqual(host.applied, []);
    });
  });

  describe('actions', () => {
    it('run every time, count as changed and are not verified', async () => {
      const host = new ThingHost({ t1: 'new' });
      const tasks = [action({ name: 'd1' }), ...things(1)];
      assert.deepEqual((await convergeOn(host, tasks)).summary, ['d1 changed', 't1 ok']);
      assert.deepEqual((await convergeOn(host, tasks)).summary, ['d1 changed', 't1 ok']);
      assert.deepEqual(host.done, ['d1', 'd1']);
    });
  });

  describe('check mode', () => {
    it('never sends a change', async () => {
      const host = new ThingHost({ t2: 'new' });
      const notify = { notify: restart };
      const tasks = [...things(3), action({ name: 'd' }, notify), thing({ name: 'x', value: 'y' }, notify)];
      const { ok, summary } = await convergeOn(host, tasks, { check: true });
      assert.equal(ok, true);
      assert.deepEqual(summary, [
        't1 changed',
        't2 ok',
        't3 changed',
        'd changed',
        'x changed',
        'restart web changed',
      ]);
      const ids = host.batches.flatMap(({ parts }) => parts.map(({ id }) => id));
      assert.deepEqual(
        ids.filter((id) => !/^\d+$/.test(id)),
        [],
      );
      assert.deepEqual([host.pending.size, host.done.length, host.values.size], [0, 0, 1]);
      assert.equal(host.batches.length, 1);
    });

    const needsT1 = new ThingHost({}, ({ code }) =>
      code === 'get t2' ? { code: 127, stderr: 'no such program' } : undefined,
    );

    it('reports a task as unknown if it may depend on an earlier change', async () => {
      const { results, summary, session } = await convergeOn(needsT1, things(3), { check: true });
      assert.deepEqual(summary, ['t1 changed', 't2 unknown', 't3 changed']);
      assert.match(results[1]?.reason ?? '', /no such program; it may depend on "t1"/);
      assert.equal(session.roundTrips, 1);
    });

    it('reports a task as failed if no earlier change is pending', async () => {
      const host = new ThingHost({ t1: 'new' }, ({ code }) => (code === 'get t2' ? { code: 1 } : undefined));
      const { ok, summary } = await convergeOn(host, things(3), { check: true });
      assert.equal(ok, false);
      assert.deepEqual(summary, ['t1 ok', 't2 failed', 't3 skipped']);
    });

    it('passes the pending changes to the task type', async () => {
      const seen: string[][] = [];
      const curious = defineTask({
        ...thingType,
        diff(_state: string, _want, pending) {
          seen.push(pending.map((each) => `${each.task} ${JSON.stringify(statesOf(each))}`));
          return [];
        },
      });
      await convergeOn(new ThingHost(), [...things(1), curious({ name: 'c', value: '' })], { check: true });
      assert.deepEqual(seen, [['t1 {"thing t1":"new"}']]);
    });

    it('predicts handlers: notified, pending from an earlier run, or unknown like the task that notifies them', async () => {
      const notify = { notify: restart };
      const [t1, t2] = [thing({ name: 't1', value: 'new' }), thing({ name: 't2', value: 'new' }, notify)];
      const doubt = await convergeOn(needsT1, [t1, t2], { check: true });
      assert.deepEqual(doubt.summary, ['t1 changed', 't2 unknown', 'restart web unknown']);
      assert.match(doubt.results[2]?.reason ?? '', /it runs if "t2" changes something/);

      const quiet = new ThingHost({ t2: 'new' });
      assert.deepEqual((await convergeOn(quiet, [t2], { check: true })).summary, ['t2 ok', 'restart web ok']);
      quiet.pending.add('r--restart%20web');
      assert.deepEqual((await convergeOn(quiet, [t2], { check: true })).summary, [
        't2 ok',
        'restart web changed',
      ]);
    });
  });

  describe('handlers', () => {
    const tasks = [
      thing({ name: 't1', value: 'new' }, { notify: restart }),
      thing({ name: 't2', value: 'new' }, { notify: [restart] }),
      thing({ name: 't3', value: 'new' }),
    ];

    it('run once, after all tasks, and are then no longer pending', async () => {
      const host = new ThingHost();
      const { summary } = await convergeOn(host, tasks);
      assert.deepEqual(summary, ['t1 changed', 't2 changed', 't3 changed', 'restart web changed']);
      assert.deepEqual(host.done, ['restart']);
      assert.equal(host.pending.size, 0);
      assert.deepEqual((await convergeOn(host, tasks)).summary.at(-1), 'restart web ok');
    });

    it('are marked as pending before the change, in the same round trip', async () => {
      const host = new ThingHost();
      await convergeOn(host, tasks);
      const ids = host.batches[1]?.parts.map(({ id }) => id) ?? [];
      assert.deepEqual(ids.slice(0, 2), ['before', 'apply']);
      assert.match(host.batches[1]?.parts[0]?.code ?? '', />>\S*\/r--restart%20web/);
    });

    it('prevent the change if their marker can’t be written', async () => {
      const host = new ThingHost({}, ({ id }) =>
        id === 'before' ? { code: 1, stderr: 'disk full' } : undefined,
      );
      const { results } = await convergeOn(host, tasks);
      assert.equal(results[0]?.status, 'failed');
      assert.equal(results[0]?.error?.why, 'disk full');
      assert.equal(host.values.size, 0);
    });

    for (const how of ['LOSE', 'HANG', 'DIE'] as const) {
      it(`run in the next run if this one ends right after the change (${how})`, async () => {
        let broken = true;
        const host = new ThingHost({}, ({ id }, { values }) => {
          if (id !== 'apply' || !broken) return undefined;
          values.set('t1', 'new');
          return how;
        });
        const running = convergeOn(host, tasks);
        if (how === 'LOSE') await assert.rejects(running, { kind: 'unreachable' });
        else assert.equal((await running).ok, false);
        assert.deepEqual(host.done, []);
        broken = false;
        // t1 needs no further change, but the handler that it notified still runs.
        const { summary } = await convergeOn(host, tasks.slice(0, 1));
        assert.deepEqual(summary, ['t1 ok', 'restart web changed']);
        assert.deepEqual(host.done, ['restart']);
      });
    }

    it('run in the next run if a later task fails', async () => {
      let broken = true;
      const host = new ThingHost({}, ({ id, code }) =>
        id === 'apply' && code.includes('put t3') && broken ? { code: 1 } : undefined,
      );
      assert.deepEqual((await convergeOn(host, tasks)).summary.at(-1), 'restart web skipped');
      broken = false;
      assert.deepEqual((await convergeOn(host, tasks)).summary, [
        't1 ok',
        't2 ok',
        't3 changed',
        'restart web changed',
      ]);
    });

    it('stay pending if they fail', async () => {
      let broken = true;
      const host = new ThingHost({}, ({ id, code }) =>
        id === 'apply' && code.includes('do restart') && broken ? { code: 1 } : undefined,
      );
      const { ok } = await convergeOn(host, tasks);
      assert.equal(ok, false);
      assert.equal(host.pending.size, 1);
      broken = false;
      assert.deepEqual((await convergeOn(host, tasks)).summary.at(-1), 'restart web changed');
    });

    it('run with any tags', async () => {
      const host = new ThingHost();
      const selected = (task: Task) => task.type === 'handler' || task.title === 't1';
      assert.deepEqual((await convergeOn(host, tasks, { selected })).summary, [
        't1 changed',
        't2 skipped',
        't3 skipped',
        'restart web changed',
      ]);
    });
  });

  describe('oneAtATime', () => {
    const gated = [thing({ name: 'leader', value: 'new' }, { oneAtATime: 'join' })];

    it('changes one host after the other', async () => {
      let inside = 0;
      let most = 0;
      const slow = () =>
        new ThingHost({}, async ({ id }) => {
          if (id !== 'apply') return undefined;
          inside += 1;
          most = Math.max(most, inside);
          await othersFirst();
          inside -= 1;
          return undefined;
        });
      const turns = new Turns();
      const hosts = [slow(), slow(), slow()];
      const all = await Promise.all(hosts.map((host) => convergeOn(host, gated, { turns })));
      assert.deepEqual(
        all.flatMap(({ summary }) => summary),
        Array(3).fill('leader changed'),
      );
      assert.equal(most, 1);
    });

    it('probes again when the turn comes, because another host may have made the change', async () => {
      const world = new Map<string, string>();
      const shared = () => {
        const host = new ThingHost({}, async ({ id }) => {
          if (id === 'apply') {
            await othersFirst();
            world.set('leader', 'new');
            return '';
          }
          return `${world.get('leader') ?? 'old'}\n`;
        });
        return host;
      };
      const turns = new Turns();
      const epoch = { value: 0 };
      const hosts = [shared(), shared(), shared()];
      const all = await Promise.all(hosts.map((host) => convergeOn(host, gated, { turns, epoch })));
      assert.deepEqual(all.flatMap(({ summary }) => summary).sort(), [
        'leader changed',
        'leader ok',
        'leader ok',
      ]);
      assert.equal(hosts.flatMap(({ applied }) => applied).length, 1);
    });

    it('continues with the next host if the change of a task fails', async () => {
      const turns = new Turns();
      const failing = new ThingHost({}, ({ id }) => (id === 'apply' ? { code: 1 } : undefined));
      const fine = new ThingHost();
      const [first, second] = await Promise.all([
        convergeOn(failing, gated, { turns }),
        convergeOn(fine, gated, { turns }),
      ]);
      assert.deepEqual([first.ok, second.ok], [false, true]);
    });

    describe('of a handler', () => {
      const gentle = [thing({ name: 'unit', value: 'new' }, { notify: { ...restart, oneAtATime: 'web' } })];
      const restarting = (code: number) =>
        new ThingHost({}, async (part) => {
          if (part.id !== 'apply' || !part.code.includes('do restart')) return undefined;
          await othersFirst();
          return code === 0 ? undefined : { code };
        });

      it('leaves the handlers of the other hosts pending if it fails', async () => {
        const turns = new Turns();
        const [bad, good] = [restarting(1), restarting(0)];
        const [first, second] = await Promise.all([
          convergeOn(bad, gentle, { turns, name: 'h1' }),
          convergeOn(good, gentle, { turns, name: 'h2' }),
        ]);
        assert.deepEqual([first.ok, second.ok], [false, false]);
        assert.equal(good.pending.size, 1);
        assert.ok(!good.applied.some((code) => code.includes('do restart')));
        const error = second.results.at(-1)?.error;
        assert.match(error?.what ?? '', /not started, because "restart web" failed on h1/);
        assert.match(error?.next ?? '', /resolve the error that h1 has reported, and run the playbook again/);
      });

      it('runs on the next host if it succeeds, also at the second attempt of the same host', async () => {
        const turns = new Turns();
        assert.equal((await convergeOn(restarting(1), gentle, { turns, name: 'h1' })).ok, false);
        assert.equal((await convergeOn(restarting(0), gentle, { turns, name: 'h1' })).ok, true);
        assert.equal((await convergeOn(restarting(0), gentle, { turns, name: 'h2' })).ok, true);
      });
    });
  });
});
