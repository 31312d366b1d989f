// What a `pruned` block learns about the rest of its run.
import assert from 'node:assert/strict';
import {
  definePlay,
  defineRole,
  file,
  type Play,
  playSteps,
  pruned,
  type RunOptions,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('a file that has left a pruned block @ci', () => {
  const world = eachWorld();
  const write = () => [file({ path: world().at('f'), content: 'x' })];
  const list = defineRole({ name: 'list', tasks: () => pruned({ name: 'list', tasks: [] }) });
  const other = () => defineRole({ name: 'other', tasks: write })();
  beforeEach(() => world().change(pruned({ name: 'list', tasks: write() })));

  /** The statuses of the changes. A removal that a later task reverts would give two. */
  async function changes(plays: readonly Partial<Play>[], options: Partial<RunOptions> = {}) {
    const all = plays.map((play, n): Play => ({ name: `p${n}`, hosts: 'all', ...play }));
    const { events, exitCode, said } = await world().run({ plays: all }, options);
    assert.equal(exitCode, 0, said);
    const found = events.flatMap((event) =>
      event.type === 'task' && event.status !== 'ok' && !event.auxiliary ? event.status : [],
    );
    return [...found, world().sh('ls')].join();
  }

  it('is removed if no other task of its host manages it', async () => {
    const plays = [{ roles: [list()] }, { hosts: 'localhost', tasks: [] }];
    assert.equal(await changes(plays, { check: true }), 'would change,f');
    assert.equal(await changes(plays), 'changed,');
  });

  it('stays if a later role or play manages it', async () => {
    assert.equal(await changes([{ roles: [list(), other()] }]), 'f');
  });

  it('stays if a later step of its own role manages it', async () => {
    const steps = playSteps('both', [() => () => pruned({ name: 'list', tasks: [] }), () => write]);
    assert.equal(await changes([{ roles: [steps] }]), 'f');
  });

  it('stays if a later function manages it after it has read the facts', async () => {
    const later = definePlay({
      name: 'later',
      hosts: 'all',
      tasks: ({ facts }) => (facts.hostname ? write() : []),
    });
    assert.equal(await changes([{ roles: [list()] }, later]), 'f');
  });

  it('stays if a later step that depends on the run manages it', async () => {
    const steps = playSteps('later', [
      ({ check }) =>
        () =>
          check === undefined ? [] : write(),
    ]);
    assert.equal(await changes([{ roles: [list(), steps] }]), 'f');
  });

  it('is removed by a run of only the role that has the block', async () => {
    const unrelated = defineRole({ name: 'other', tasks: [file({ path: world().at('g'), content: '' })] });
    assert.equal(await changes([{ roles: [list(), unrelated()] }], { roles: ['list'] }), 'changed,');
  });

  it('stays if a role, or a task of a play, that --role excludes manages it', async () => {
    for (const plays of [[{ roles: [list(), other()] }], [{ tasks: write }, { roles: [list()] }]]) {
      assert.equal(await changes(plays, { roles: ['list'] }), 'f');
      await world().change(pruned({ name: 'list', adopt: true, tasks: write() }));
    }
  });

  it('stays if a role that --role excludes has an error', async () => {
    const broken = defineRole({ name: 'broken', tasks: () => assert.fail('no list') });
    assert.equal(await changes([{ roles: [list(), broken()] }], { roles: ['list'] }), 'f');
  });
});
