import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  block,
  debug,
  definePlaybook,
  fail,
  file,
  parseInventory,
  playSteps,
  type RunEvent,
  type RunOptions,
  run,
  sh,
  type Task,
  type WrittenPlay,
} from '../../lib/index.ts';

const inventory = parseInventory('all: {hosts: {here: {ansible_connection: local}}}', 'hosts.yml');

describe("the engine's support for rolling changes", () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-hooks-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const at = (name: string) => join(directory, name);
  const write = (name: string) => file({ path: at(name), content: 'new' }, { title: name, tags: [name] });
  const copying = (name: string): Task => ({
    ...write(name),
    prelude: () => sh`cp ${at(name)} ${at(`${name}.copy`)}`,
  });

  async function warningsOf(
    play: Partial<WrittenPlay>,
    options: Partial<RunOptions> = {},
  ): Promise<readonly string[]> {
    const events: RunEvent[] = [];
    const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', ...play }] });
    await run(playbook, { inventory, onEvent: (event) => events.push(event), ...options });
    return events.flatMap((event) => (event.type === 'warning' ? event.text : []));
  }

  it('tells a step whether the run has changed something', async () => {
    const roles = [
      playSteps('r', [() => () => [write('a')], ({ hasChanged, warn }) => warn(String(hasChanged?.()))]),
    ];
    const runs = [
      await warningsOf({ roles }, { check: true }),
      await warningsOf({ roles }),
      await warningsOf({ roles }),
    ];
    assert.deepEqual(runs.flat(), ['false', 'true', 'false']);
  });

  it('tells a step which selected tasks differ', async () => {
    writeFileSync(at('a'), 'new');
    const tasks = ['a', 'b', 'c'].map(write);
    const role = playSteps('r', [
      async ({ differing, warn }) => {
        for (const { title } of (await differing?.('here', tasks)) ?? []) warn(title);
        return () => tasks;
      },
    ]);
    assert.deepEqual(await warningsOf({ roles: [role] }, { skipTags: ['c'] }), ['b']);
  });

  for (const count of [1, 3, 8])
    it(`runs each prelude only before its change, with ${count} adjacent files`, async () => {
      const names = [...'abcdefgh'].slice(0, count);
      for (const name of names) writeFileSync(at(name), name);
      await warningsOf({ tasks: names.map(copying) });
      await warningsOf({ tasks: names.map(copying) });
      assert.deepEqual(
        names.map((name) => readFileSync(at(`${name}.copy`), 'utf8')),
        names,
      );
    });

  it('makes no change whose prelude fails', async () => {
    await warningsOf({ tasks: [copying('missing')] });
    assert.equal(existsSync(at('missing')), false);
  });

  it('gives a rescue the error that it handles', async () => {
    const seen: (string | undefined)[] = [];
    const reporter: Task = { ...debug(''), say: (rescued) => String(seen.push(rescued?.what)) };
    await warningsOf({ tasks: block({ tasks: [fail('disk alarm')], rescue: [reporter] }) });
    assert.deepEqual(seen, ['disk alarm']);
  });

  it('warns about the temporary states that a run has not ended', async () => {
    const start = (id: string): Task => ({ ...write(id), temporary: { id, warning: `${id} is drained` } });
    const end = (id: string): Task => ({ ...write(`${id}.end`), temporary: { id } });
    const tasks = [start('a'), end('a'), start('b'), fail('stop'), end('b'), start('c')];
    assert.deepEqual(await warningsOf({ tasks }), ['b is drained']);
  });
});
