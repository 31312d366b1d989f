import assert from 'node:assert/strict';
import type { Handler, Task, TaskOptions } from '../../../lib/model/task.ts';
import { check } from '../../../lib/tasks/commands/check.ts';
import { flushHandlers } from '../../../lib/tasks/commands/flush-handlers.ts';
import { until } from '../../../lib/tasks/commands/until.ts';
import type { ScriptAnswer } from '../../../lib/testing/scripted-host.ts';
import type { SentPart } from '../../../lib/testing/sent-payload.ts';
import { sh } from '../../../lib/util/sh.ts';
import { othersFirst } from '../../support/latch.ts';
import { names, role, Site } from '../site.ts';
import { convergeOn, ThingHost, thing } from '../things.ts';

/** Makes the service use its configuration: `port` gets the value of `conf`. */
const restart: Handler = { name: 'restart web', script: sh`do restart` };
const reload: Handler = { name: 'reload web', script: sh`do reload` };
const MARKER = 'r--restart%20web';

const conf = (value: string, options: TaskOptions = { notify: restart }) =>
  thing({ name: 'conf', value }, options);
const more = (value: string, options: TaskOptions = { notify: restart }) =>
  thing({ name: 'more', value }, options);
const listens = (port: string, within = 0.3, options: TaskOptions = {}) =>
  until(
    {
      that: `${port} is open`,
      probe: sh`get port`,
      holds: ({ stdout }) => stdout === port || `open is ${stdout}`,
      within,
      every: 0.02,
    },
    options,
  );

type Override = (part: SentPart, host: ThingHost) => ScriptAnswer | undefined;

/** A host whose service uses the configuration of its last restart, and fails with the configuration `broken`. */
class Web extends ThingHost {
  constructor(
    running: string,
    values: Readonly<Record<string, string>> = {},
    override: Override = () => undefined,
  ) {
    super({ conf: running, more: 'new', port: running, ...values }, (part, host) => {
      const overridden = override(part, host);
      if (overridden !== undefined || !part.code.includes('do restart')) return overridden;
      const broken = [...host.values.values()].includes('broken');
      host.values.set('port', broken ? 'nothing' : (host.values.get('conf') ?? ''));
      return broken ? { code: 1, stderr: 'bad configuration' } : undefined;
    });
  }

  /** An earlier run changed the configuration and ended before the restart. */
  withPending(...markers: readonly string[]): this {
    for (const marker of markers.length > 0 ? markers : [MARKER]) this.pending.add(marker);
    return this;
  }
}

describe('handlers before a task that waits', () => {
  const tasks = (port: string) => [
    conf(port),
    thing({ name: 'more', value: 'new' }, {}),
    listens(port),
    thing({ name: 'last', value: 'old' }),
  ];
  const settled = ['conf ok', 'more ok', 'restart web changed', 'wait until 81 is open ok', 'last ok'];

  it('run if this run notified them, and are reported once', async () => {
    const host = new Web('80');
    const { summary, applying } = await convergeOn(host, tasks('81'));
    assert.deepEqual(summary, ['conf changed', ...settled.slice(1)]);
    assert.deepEqual(applying, ['conf', 'restart web']);
    assert.deepEqual(host.done, ['restart']);
    assert.equal(host.pending.size, 0);
  });

  it('run if they are pending from an earlier run, even if nothing changes', async () => {
    const host = new Web('80', { conf: '81' }).withPending();
    assert.deepEqual((await convergeOn(host, tasks('81'))).summary, settled);
    assert.deepEqual(host.done, ['restart']);
  });

  it('run before the condition is checked, because it may hold only until the restart', async () => {
    const seen: string[] = [];
    const host = new Web('80', {}, ({ code }) => {
      if (code.includes('do restart')) seen.push('restart');
      if (code === 'get port') seen.push('judged');
      return undefined;
    });
    const { summary } = await convergeOn(host, [conf('81'), listens('80')]);
    assert.equal(summary.at(-1), 'wait until 80 is open failed');
    assert.equal(seen.at(-1), 'judged');
    assert.ok(seen.indexOf('restart') >= 0);
  });

  it('need no extra round trip if none is pending', async () => {
    const host = new Web('81');
    const { summary } = await convergeOn(host, tasks('81'));
    assert.deepEqual(summary, [
      'conf ok',
      'more ok',
      'wait until 81 is open ok',
      'last ok',
      'restart web ok',
    ]);
    assert.equal(host.batches.length, 1);
  });

  it('need no extra round trip if the tags select only the wait', async () => {
    const host = new Web('81');
    const selected = ({ type }: Task) => type === 'until' || type === 'handler';
    await convergeOn(host, tasks('81'), { selected });
    assert.equal(host.batches.length, 1);
  });

  it('are found in the first round trip, even after later changes', async () => {
    const host = new Web('80', { conf: '81', more: 'old' }).withPending();
    const { summary } = await convergeOn(host, tasks('81'));
    assert.deepEqual(summary, ['conf ok', 'more changed', ...settled.slice(2)]);
  });

  it('run even if the tags exclude the task that notifies them, but not before an excluded wait', async () => {
    const without = (left: string) => (task: Task) => !task.title.includes(left);
    const wait = new Web('80', { conf: '81' }).withPending();
    assert.deepEqual((await convergeOn(wait, tasks('81'), { selected: without('conf') })).summary, [
      'conf skipped',
      ...settled.slice(1),
    ]);
    const noWait = new Web('80', { conf: '81' }).withPending();
    assert.deepEqual((await convergeOn(noWait, tasks('81'), { selected: without('wait') })).summary, [
      'conf ok',
      'more ok',
      'wait until 81 is open skipped',
      'last ok',
      'restart web changed',
    ]);
  });

  it('run after the task that fixes what made them fail', async () => {
    const host = new Web('80');
    const broken = await convergeOn(host, tasks('broken'));
    assert.deepEqual(broken.summary, [
      'conf changed',
      'more ok',
      'restart web failed',
      'wait until broken is open skipped',
      'last skipped',
    ]);
    assert.match(broken.results[2]?.error?.why ?? '', /bad configuration/);
    assert.equal(host.pending.size, 1);
    assert.deepEqual((await convergeOn(host, tasks('81'))).summary, ['conf changed', ...settled.slice(1)]);
  });

  it('run at the end if only tasks after the wait notify them', async () => {
    const host = new Web('80', { conf: '81' }).withPending();
    const { summary } = await convergeOn(host, [listens('80'), conf('81')]);
    assert.deepEqual(summary, ['wait until 80 is open ok', 'conf ok', 'restart web changed']);
    const guarded = new Web('80', { conf: '81' }).withPending();
    assert.deepEqual((await convergeOn(guarded, [listens('82'), conf('81')])).summary, [
      'wait until 82 is open failed',
      'conf skipped',
      'restart web skipped',
    ]);
    assert.deepEqual(guarded.done, []);
  });

  it('run again at the end if a later task notifies them, and are still reported once', async () => {
    const host = new Web('80', { more: 'old' });
    const { summary, applying, results } = await convergeOn(host, [conf('81'), listens('81'), more('new')]);
    assert.deepEqual(summary, [
      'conf changed',
      'wait until 81 is open ok',
      'more changed',
      'restart web changed',
    ]);
    assert.deepEqual(applying, ['conf', 'restart web', 'restart web over', 'more', 'restart web']);
    assert.deepEqual(host.done, ['restart', 'restart']);
    assert.deepEqual(results.at(-1)?.changes, [{ what: 'pending', to: 'run' }]);
  });

  it('are reported as changed if a task fails or the connection is lost after they ran', async () => {
    for (const how of [{ code: 1 }, 'LOSE'] as const) {
      const results: string[] = [];
      const host = new Web('80', { more: 'old' }, ({ id, code }) =>
        id === 'apply' && code.includes('put more') ? how : undefined,
      );
      const play = [conf('81'), listens('81'), more('new')];
      const running = convergeOn(host, play, { onResult: (line) => void results.push(line) });
      if (how === 'LOSE') await assert.rejects(running, { kind: 'unreachable' });
      else assert.equal((await running).ok, false);
      assert.ok(results.includes('restart web changed'), `${how}: ${results}`);
      assert.equal(results.filter((line) => line.startsWith('restart')).length, 1);
    }
  });

  it('are not listed as interrupted if they had already ended', async () => {
    const abort = new AbortController();
    const site = new Site();
    const host = new Web('80', { more: 'old' }, ({ id, code }) => {
      if (id !== 'apply' || !code.includes('put more')) return undefined;
      void othersFirst().then(() => abort.abort(new Error('ctrl-c')));
      return 'STALL';
    });
    site.hosts.set('h1', host);
    const tasks = [conf('81'), listens('81'), more('new')];
    const result = await site.run([{ tasks, hosts: 'h1' }], { signal: abort.signal });
    assert.deepEqual(
      result.interrupted.map(({ task }) => task),
      ['more'],
    );
    assert.equal(result.hosts['h1']?.changed, 2);
  });

  it('count as failed if only their last run fails', async () => {
    const host = new Web('80', { more: 'old' });
    const { summary } = await convergeOn(host, [conf('81'), listens('81'), more('broken')]);
    assert.equal(summary.at(-1), 'restart web failed');
    assert.equal(summary.length, 4);
    assert.deepEqual(
      [...host.pending].map((name) => name.split('@')[0]),
      [MARKER],
    );
  });

  describe('pending from an earlier run, if a task after the wait notifies them too,', () => {
    const play = [conf('81'), listens('81'), more('new')];

    it('run only after that task if the condition holds', async () => {
      const host = new Web('81', { more: 'broken' }).withPending();
      const { summary, warnings } = await convergeOn(host, play);
      assert.deepEqual(summary, [
        'conf ok',
        'wait until 81 is open ok',
        'more changed',
        'restart web changed',
      ]);
      assert.deepEqual(host.done, ['restart']);
      assert.deepEqual(warnings, []);
    });

    it('run before the wait if the condition is false', async () => {
      const host = new Web('80', { conf: '81' }).withPending();
      const { summary, applying } = await convergeOn(host, play);
      assert.deepEqual(summary, ['conf ok', 'wait until 81 is open ok', 'more ok', 'restart web changed']);
      assert.deepEqual(applying, ['restart web', 'restart web over', 'wait until 81 is open']);
      assert.deepEqual(host.done, ['restart']);
    });

    it('cause only a warning if they fail before the wait, which then continues', async () => {
      const host = new Web('80', { more: 'broken' }).withPending();
      // The condition becomes true without the handler.
      const elsewhere = until({
        that: 'it is there',
        probe: sh`get other`,
        holds: ({ stdout }) => {
          host.values.set('other', 'there');
          return stdout === 'there' || 'not yet';
        },
        within: 60,
        every: 0.02,
      });
      const { summary, warnings } = await convergeOn(host, [conf('80'), elsewhere, more('new')]);
      assert.deepEqual(summary, [
        'conf ok',
        'wait until it is there ok',
        'more changed',
        'restart web changed',
      ]);
      assert.equal(warnings.length, 1);
      assert.match(
        warnings[0] ?? '',
        /"restart web", pending from an earlier run, .* and failed: .*bad configuration/s,
      );
    });
  });

  it('run in the order in which they are first notified', async () => {
    const host = new Web('80', { more: 'old' });
    const play = [conf('81'), more('new', { notify: reload }), listens('81')];
    assert.deepEqual((await convergeOn(host, play)).summary, [
      'conf changed',
      'more changed',
      'restart web changed',
      'reload web changed',
      'wait until 81 is open ok',
    ]);
    assert.deepEqual(host.done, ['restart', 'reload']);
  });

  it('run once before several waits', async () => {
    const host = new Web('80');
    const { summary } = await convergeOn(host, [conf('81'), listens('81'), listens('81')]);
    assert.deepEqual(summary.slice(1), ['restart web changed', ...Array(2).fill('wait until 81 is open ok')]);
    assert.deepEqual(host.done, ['restart']);
  });

  it('also run before a wait on another host', async () => {
    const { summary } = await convergeOn(new Web('80'), [conf('81'), listens('81', 0.3, { on: 'h2' })]);
    assert.deepEqual(summary, ['conf changed', 'restart web changed', 'wait until 81 is open ok']);
  });

  describe('of another role', () => {
    const roles = [role('one', () => () => [conf('81')])(), role('two', () => () => [listens('81')])()];
    const pendingSite = () => {
      const site = new Site();
      for (const name of names)
        site.hosts.set(name, new Web('80', { conf: '81' }).withPending('one--restart%20web'));
      return site;
    };

    it('run at the end of its step, before a wait of a later role or of the play', async () => {
      for (const play of [{ roles }, { roles: roles.slice(0, 1), tasks: [listens('81')] }]) {
        const site = pendingSite();
        assert.equal((await site.run([play])).exitCode, 0);
        assert.deepEqual(
          site.of('task').flatMap(({ host, task, status }) => (host === 'h1' ? [`${task} ${status}`] : [])),
          ['conf ok', 'restart web changed', 'wait until 81 is open ok'],
        );
      }
    });

    it('are listed if the wait fails in a run without that role', async () => {
      const site = pendingSite();
      assert.equal((await site.run([{ roles }], { roles: ['two'] })).exitCode, 2);
      const [results] = site.of('task');
      assert.equal(results?.error?.why, 'open is 80\npending handler: restart web (role one)');
      assert.match(results?.error?.next ?? '', /run its role too/);
    });

    it('are not blamed if a wait within a handler fails', async () => {
      const site = pendingSite();
      const notify = { name: 'roll', oneAtATime: 'roll', tasks: [listens('82')] };
      await site.run([{ tasks: [thing({ name: 'more', value: '1' }, { notify })] }]);
      const said = JSON.stringify(site.of('task').map(({ error }) => error));
      assert.match(said, /open is 80/);
      assert.match(said, /resolve the error that h\d has reported/);
      assert.doesNotMatch(said, /pending handler:|run its role|repair/);
    });
  });

  describe('in check mode', () => {
    const changed = (summary: readonly string[]) =>
      summary.filter((line) => line.endsWith(' changed')).sort();

    const cases: readonly [string, () => Web, readonly Task[]][] = [
      ['a change', () => new Web('80'), tasks('81')],
      ['a pending restart', () => new Web('80', { conf: '81' }).withPending(), tasks('81')],
      ['nothing', () => new Web('81'), tasks('81')],
      [
        'a change before and one after the wait',
        () => new Web('80', { more: 'old' }),
        [conf('81'), listens('81'), more('new')],
      ],
      ['one after the wait', () => new Web('81', { more: 'old' }), [conf('81'), listens('81'), more('new')]],
    ];
    for (const [what, host, play] of cases) {
      it(`are predicted without a change: ${what}`, async () => {
        const touched = host();
        const predicted = await convergeOn(touched, play, { check: true });
        assert.deepEqual([touched.done, touched.applied], [[], []]);
        const real = await convergeOn(host(), play);
        assert.equal(real.ok, true);
        assert.deepEqual(changed(predicted.summary), changed(real.summary));
        assert.equal(predicted.summary.length, real.summary.length);
      });
    }
  });
});

describe('a task that fails while handlers are pending', () => {
  const answers = check({
    that: '81 is open',
    probe: sh`get port`,
    holds: ({ stdout }) => stdout === '81' || `open is ${stdout}`,
  });

  it('lists them, and what to do about it', async () => {
    for (const host of [new Web('80'), new Web('80', { conf: '81' }).withPending()]) {
      const { results } = await convergeOn(host, [conf('81'), answers]);
      assert.equal(results[1]?.status, 'failed');
      assert.match(
        results[1]?.error?.why ?? '',
        /open is 80\npending until the end of the step: restart web$/,
      );
      assert.match(results[1]?.error?.next ?? '', /flushHandlers\(\)/);
    }
  });

  it('does not list handlers that only a later task notifies', async () => {
    for (const play of [[answers], [answers, conf('81')]]) {
      const { results } = await convergeOn(new Web('80').withPending(), play);
      assert.equal(results[0]?.error?.why, 'open is 80');
    }
  });
});

describe('flushHandlers', () => {
  const tasks = [conf('81'), flushHandlers(), thing({ name: 'port', value: '81' }, { title: 'port' })];

  it('runs the pending handlers at its place', async () => {
    const host = new Web('80');
    const { summary } = await convergeOn(host, tasks);
    assert.deepEqual(summary, ['conf changed', 'restart web changed', 'flush handlers ok', 'port ok']);
    assert.deepEqual(host.done, ['restart']);
    assert.equal(host.pending.size, 0);
  });

  it('runs a handler that an earlier run left pending', async () => {
    const host = new Web('80', { conf: '81' }).withPending();
    const { summary } = await convergeOn(host, tasks);
    assert.deepEqual(summary, ['conf ok', 'restart web changed', 'flush handlers ok', 'port ok']);
  });

  it('runs nothing when nothing is pending, and no handler of tasks behind it', async () => {
    const host = new Web('81');
    const { summary } = await convergeOn(host, [
      conf('81'),
      flushHandlers(),
      more('old', { notify: reload }),
    ]);
    assert.deepEqual(summary, [
      'conf ok',
      'flush handlers ok',
      'more changed',
      'restart web ok',
      'reload web changed',
    ]);
    assert.deepEqual(host.done, ['reload']);
  });

  it('ends the step when a handler fails', async () => {
    const host = new Web('80');
    const { summary } = await convergeOn(host, [conf('broken'), flushHandlers(), listens('broken')]);
    assert.deepEqual(summary.slice(0, 2), ['conf changed', 'restart web failed']);
    assert.ok(summary.includes('flush handlers skipped'));
  });

  it('shows in check mode what it would run at its place, and changes nothing', async () => {
    const host = new Web('80');
    const { summary } = await convergeOn(host, tasks, { check: true });
    assert.deepEqual(summary.slice(0, 3), ['conf changed', 'restart web changed', 'flush handlers ok']);
    assert.deepEqual(host.done, []);
  });
});
