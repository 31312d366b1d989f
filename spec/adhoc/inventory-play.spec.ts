import assert from 'node:assert/strict';
import { chmodSync, readFileSync, statSync } from 'node:fs';
import {
  inventoryPlay,
  loadInventory,
  moveHost,
  type Play,
  type RunEvent,
  type RunOptions,
  run,
} from '../../lib/index.ts';
import { Tree } from '../inventory/tree.ts';

const BEFORE = '[brokers]\na\n[spares]\nb\n';
const AFTER = '[brokers]\na\nb\n[spares]\n';

describe('the play that edits the inventory @ci', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree();
  });
  afterEach(() => tree.dispose());

  const text = () => readFileSync(tree.path('hosts'), 'utf8');

  /** Returns a function that runs the play, on a controller that can open no shell. */
  async function prepared(write: boolean, content = BEFORE, later: readonly Play[] = []) {
    const inventory = await loadInventory(tree.write('hosts', content));
    const edit = moveHost(inventory, 'b', { from: 'spares', to: 'brokers', orByHand: true });
    const plays = [{ ...inventoryPlay(edit, { write }), anyErrorsFatal: true }, ...later];
    return async (options: Partial<RunOptions> = {}) => {
      const events: RunEvent[] = [];
      const connect = () => Promise.reject(new Error('no shell'));
      // A lock contacts the hosts of all other plays.
      const playbook =
        later.length > 0 ? { plays } : { plays, lock: { name: 'cluster', hosts: 'ungrouped' } };
      const result = await run(playbook, {
        inventory,
        connect,
        onEvent: (event) => events.push(event),
        ...options,
      });
      assert.ok(!events.some(({ type }) => type === 'connecting'));
      const said = events.flatMap((event) => ('text' in event ? [event.text] : [])).join('\n');
      return { ...result, said, task: result.tasks[0] };
    };
  }

  it('writes the file once, and keeps its mode', async () => {
    const play = await prepared(true);
    chmodSync(tree.path('hosts'), 0o640);
    assert.equal((await play()).task?.status, 'changed');
    assert.equal(text(), AFTER);
    assert.equal(statSync(tree.path('hosts')).mode & 0o777, 0o640);
    assert.equal((await play()).task?.status, 'ok');
  });

  it('writes nothing in check mode, without confirmation, or with write: false', async () => {
    const play = await prepared(true);
    const { task } = await play({ check: true, diff: true });
    assert.equal(task?.status, 'would change');
    assert.match(task?.diff ?? '', /^\+/m);
    assert.equal((await play({ confirm: async () => false })).task?.status, 'skipped');
    assert.equal(text(), BEFORE);
    assert.match((await (await prepared(false))()).said, /^@@ /m);
    assert.equal(text(), BEFORE);
  });

  it('keeps what the user wrote during the run, and stops the run', async () => {
    const play = await prepared(true, BEFORE, [{ name: 'later', hosts: 'brokers', tasks: [] }]);
    tree.write('hosts', `${BEFORE}c\n`);
    const { exitCode, task, said } = await play();
    assert.equal(exitCode, 2);
    assert.match(task?.error?.what ?? '', /was changed during the run/);
    assert.match(said, /plays not started: later/);
    assert.equal(text(), `${BEFORE}c\n`);
  });

  it('says what is left to the user', async () => {
    const { exitCode, said } = await (await prepared(true, '[spares:children]\nnew\n[new]\nb\n'))();
    assert.equal(exitCode, 0);
    assert.match(said, /make it now, .*: move b from the group new to the group brokers/);
  });
});
