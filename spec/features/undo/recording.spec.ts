import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { footprintOf, secretPathsOf } from '../../../lib/features/undo/record/footprint.ts';
import type { RecordedStep } from '../../../lib/features/undo/recorded-step.ts';
import type { StoredTask } from '../../../lib/features/undo/store/format.ts';
import { customStore, undoSetting } from '../../../lib/features/undo/store/location.ts';
import { action, command, confirmed, file, lines, secret, sh, type Task } from '../../../lib/index.ts';
import { handlerTask } from '../../../lib/model/handler.ts';
import { changeOf, SimulatedStep, writing } from './simulated-step.ts';

const value = { name: 'unit', read: sh`get`, restore: sh`put` };
const repeat = { name: 'restart', script: sh`again` };

describe('the footprint of a change @ci', () => {
  const footprint = (files: readonly object[], want = {}, task = writing('/f')) =>
    footprintOf(
      changeOf(task, {
        want,
        leaves: () => files.map((each) => ({ kind: 'file', id: '/f', state: {}, ...each })),
      }),
      new Set(),
    );
  const scopes = (...given: Parameters<typeof footprint>) =>
    footprint(...given)
      .paths.map(({ scope, follows }) => scope + (follows ? '+' : ''))
      .join();

  it('includes content, descendants and link targets only if the change affects them', () => {
    for (const [state, scope] of [
      [{}, 'a+'],
      [{ recurse: true }, 'A+'],
      [{ type: 'file' }, 'c+'],
      [{ type: 'file', content: 'x' }, 'c+'],
      ['x', 'C+'],
      ['absent', 'C'],
      [{ exists: false }, 'C'],
      [{ type: 'link' }, 'C'],
    ] as const) {
      assert.equal(scopes([{ state }]), scope);
      assert.equal(scopes([{ state }], { secret: true }), scope.replace('c', 's').replace('C', 'S'));
    }
    assert.equal(scopes([{ state: 'x' }], { backup: true }), 'C+,b+');
    assert.equal(scopes([{}, { state: 'x' }, {}]), 'C+');
    assert.equal(scopes([{}], {}, file({ path: '/f', content: '', follow: false })), 'a');
  });

  it('omits kernel files, invalid paths and the state of ts-play', () => {
    for (const [ids, expected] of [
      ['/proc/x /sys/x a/b /a\nb', [0, false]],
      ['/var/lib/ts-play /var/cache/ts-play/x', [0, true]],
      ['/system /a/proc/x', [1, true]],
    ] as const)
      for (const id of ids.split(' ')) {
        const { paths, isComplete } = footprint([{ id }], {}, { ...writing('/f'), hasUndo: false });
        assert.deepEqual([paths.length, isComplete], expected, id);
      }
  });

  it('has no values or restarts of another user', () => {
    for (const [undo, expected] of [
      [{ values: [value] }, false],
      [{ repeat }, false],
      [{}, true],
    ] as const) {
      const found = footprintOf(changeOf(writing('/f', { as: 'ann' }), { undo: () => undo }), new Set());
      assert.deepEqual([found.values, found.repeat, found.isComplete], [[], undefined, expected]);
    }
  });

  it('treats a path as secret if any task of the step does', () => {
    const paths = secretPathsOf([file({ path: '/f', content: '', secret: true }), writing('/g')]);
    assert.deepEqual(
      ['/f', '/g'].map((path) => footprintOf(changeOf(writing(path)), paths).paths[0]?.scope),
      ['s', 'c'],
    );
  });
});

describe('the records of a step @ci', () => {
  /** The JSON line with this first key that the batch stores on the host. */
  function stored(key: string, { recording }: ReturnType<SimulatedStep['apply']>) {
    const [, json = 'null'] =
      new RegExp(`'(\\{"${key}".*\\})' >`).exec(
        lines(recording?.before, ...(recording?.functions ?? [])).reveal(),
      ) ?? [];
    return JSON.parse(json.replaceAll("'\\''", "'"));
  }
  const reload = (options = {}, more = {}) =>
    command({ run: sh`reload`, changedWhen: false, ...more }, options);
  const inPlay = (play: object, more = {}) =>
    new SimulatedStep({ playbook: { plays: [{}, play], ...more } as RecordedStep['playbook'] });

  it('are announced once for each host, with the user that undo must become', () => {
    for (const [host, become] of [
      [{}, { become: 'root' }],
      [{ user: 'ops' }, {}],
      [{ user: 'ops', isPlayLogin: true }, { become: 'ops' }],
    ] as const) {
      const { records, name } = new SimulatedStep({}, host);
      const tasks: Task[] = [reload(), handlerTask('r', repeat), { ...writing('/f'), type: 'undo' }];
      for (const task of tasks) assert.equal(records.placeOf(task), undefined);
      assert.deepEqual(
        [writing('/f'), writing('/g'), writing('/f', { on: 'db' })].flatMap(
          (task) => records.placeOf(task) ?? [],
        ),
        [name, 'db'].map((host) => ({ id: 'run1', host, ...become })),
      );
    }
  });

  it('are not written if they are disabled, or without Linux', () => {
    for (const step of [new SimulatedStep({ setting: false }), new SimulatedStep({}, { isPosixOnly: true })])
      assert.deepEqual(
        [step.records.placeOf(writing('/f')), step.apply(writing('/f')).recording],
        [undefined, undefined],
      );
    assert.deepEqual(['true', 'false', '/s'].map(undoSetting), [true, false, '/s']);
    assert.deepEqual([true, 'a/b', '/srv'].map(customStore), [undefined, undefined, '/srv']);
  });

  it('tell how the playbook protects its changes', () => {
    const steps = [
      inPlay({}),
      inPlay({ serial: 1, gates: [{}] }),
      inPlay({ throttle: 1 }, { lock: { name: 'x' } }),
      inPlay({ roles: [{}, { selfContained: true, gates: [{}] }] }),
    ];
    assert.deepEqual(
      steps
        .map((step) => stored('version', step.apply(writing('/f'))))
        .map(({ guard, isOwnGuard, isRolling }) => [guard, isOwnGuard, isRolling].join()),
      [',,', 'gates,true,true', 'the lock x,true,true', 'gates,false,'],
    );
  });

  it('separate irreversible tasks from files without a record', () => {
    const broken = changeOf(writing('/b'), { undo: () => assert.fail('broken') });
    const about = stored(
      'host',
      new SimulatedStep({}, { user: 'ops' }).apply(
        writing('/f'),
        writing('/g', { as: 'ann' }),
        broken,
        action({ title: 'make', run: sh`:` }),
        reload({ as: 'ann' }),
      ),
    );
    assert.deepEqual(
      [about.title, about.count, about.unrecorded, about.isConfirmed, about.hidesStates, about.checks],
      ['file /f', 5, ['"file /g"', '"file /b"'], false, false, undefined],
    );
    assert.match(about.lost.join(), /^"make","command reload": if it restarts/);
    assert.deepEqual(stored('host', new SimulatedStep().apply(writing('/g', { as: 'ann' }))).unrecorded, []);
  });

  it('have the handlers, checks, values and secrets that undo needs', () => {
    const notify = { name: 'n', script: sh`new`, afterUndo: sh`old ${secret('hunter-1')}`, timeLimit: 5 };
    const [task, handler] = [writing('/f', { notify, timeLimit: 7 }), handlerTask('r', notify)];
    const checks = [{}, { on: 'db' }, { as: 'ann' }].map((options) => ({
      ...writing('/c', options),
      checkAfterUndo: () => repeat,
    }));
    const step = new SimulatedStep({
      tasks: [writing('/e', { notify: repeat }), task, handlerTask('r', repeat), handler, ...checks],
    });
    const undo = () => ({ repeat, values: [{ ...value, read: sh`get ${secret('hunter-2')}` }] });
    const about = stored(
      'host',
      step.apply(changeOf(task, { undo }, sh`put ${secret('hunter-3')}`), writing('/g')),
    );
    assert.deepEqual(about.handlers, [
      { name: 'n', script: notify.afterUndo.reveal(), timeLimit: 5, rank: 1, marker: handler.markerPrefix },
    ]);
    assert.deepEqual(
      [about.checks, about.repeats],
      [[{ name: 'restart', script: 'again' }], [{ name: 'restart', script: 'again', timeLimit: 7 }]],
    );
    assert.deepEqual(
      [about.masked, about.hidesStates, about.tasks[0]],
      [['hunter-1', 'hunter-2'], true, { values: [about.values[0].key], handlers: ['n'] }],
    );
    assert.equal(stored('host', step.apply(task)).phase, about.phase);
    assert.equal(step.apply(handler).recording, undefined);
    assert.notEqual(stored('host', step.apply(task)).phase, about.phase);
  });

  it('fail a task of confirmed whose footprint is unknown', () => {
    const [task] = confirmed({ tasks: [writing('/f')] });
    assert.ok(task);
    assert.throws(
      () => new SimulatedStep().apply(changeOf(task, { undo: () => assert.fail('broken') })),
      /broken/,
    );
  });

  it('assign no handler to a task whose changes notify none', () => {
    const task = writing('/f', { notify: repeat });
    const about = stored('host', new SimulatedStep().apply(changeOf(task, { notifies: false }), task));
    assert.deepEqual(
      about.tasks.map(({ handlers }: StoredTask) => handlers),
      [[], ['restart']],
    );
  });

  it('include a reload command only after a file, and ignore its exit code with failedWhen', () => {
    const step = new SimulatedStep({ unfinished: [{ host: 'other', id: 'run0' }] });
    assert.equal(step.apply(action({ title: 'make', run: sh`:` })).recording?.after, undefined);
    assert.equal(step.apply(reload()).recording, undefined);
    step.apply(writing('/f'));
    const results = [reload(), { ...reload({}, { failedWhen: () => false }), hasSecretOutput: true }].map(
      (task) => {
        const [{ script, isCommand }] = stored(
          'host',
          step.apply(changeOf(task, {}, sh`printf out; exit 3`)),
        ).repeats;
        const { status, stdout } = spawnSync('sh', ['-c', script], { encoding: 'utf8' });
        return [isCommand, status, stdout];
      },
    );
    assert.deepEqual(results, [
      [true, 3, 'out'],
      [true, 0, ''],
    ]);
  });

  it('warn of missing copies, unless a role is self-contained', () => {
    for (const selfContained of [false, true]) {
      const step = inPlay({ roles: [{ selfContained }] });
      for (const notice of ['secret /a b', 'unrecorded', 'other', ''])
        step.apply(writing('/f')).recording?.onNotice?.(notice);
      assert.deepEqual(
        step.warnings.map((text) => /restore (.*?):/.exec(text)?.[1]),
        selfContained ? [] : ['/a b', 'some changes'],
      );
    }
  });
});
