import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { iniSetting, line, replace, type Script, sh, textBlock } from '../../../../lib/index.ts';
import { type Played, World } from '../../../undo/world.ts';

describe('consecutive edits of one file', () => {
  let world: World;
  let path: string;
  beforeEach(() => {
    world = new World();
    path = world.at('conf');
    writeFileSync(path, 'old\n');
  });
  afterEach(() => world.remove());

  const text = () => readFileSync(path, 'utf8');
  const tasksOf = ({ events }: Played) => events.filter((event) => event.type === 'task');
  const statuses = (played: Played) =>
    tasksOf(played)
      .map(({ status }) => status)
      .join(' ');
  const handler = (name: string) => ({ name, script: sh`echo ${name} >>${`${world.top}/log`}` });
  /** The handlers that have run since the last call. */
  const handled = () => world.sh('touch ../log; xargs <../log; : >../log');
  const validate = (candidate: Script) => sh`! grep bad ${candidate}`;
  const adding = (...names: readonly string[]) =>
    names.map((name) => line({ path, line: name, validate }, { notify: handler(name) }));

  it('take two round trips for 100 changes', async () => {
    const names = Array.from({ length: 100 }, (_, n) => `line ${n}`);
    const played = await world.change(names.map((name) => line({ path, line: name })));
    assert.match(statuses(played), /^(?:changed ?){100}$/);
    assert.equal(text(), `old\n${names.join('\n')}\n`);
    assert.equal(played.roundTrips, 2);
  });

  it('report the same results and diffs as separate writes', async () => {
    const results = async (options: { timeLimit?: number }) => {
      writeFileSync(path, 'old\n');
      const tasks = [
        iniSetting({ path, section: 'a', key: 'port', value: 1 }, options),
        line({ path, line: 'port = 1' }, options),
        replace({ path, match: 'old', with: '# new' }, options),
        textBlock({ path, content: 'more = 1' }, options),
      ];
      const played = await world.change(tasks, { diff: true });
      const told = tasksOf(played).map(({ status, changes, diff }) => ({ status, changes, diff }));
      return [played.roundTrips, told, text()];
    };
    const [[shared, ...together], [separate, ...alone]] = [
      await results({}),
      await results({ timeLimit: 600 }),
    ];
    assert.deepEqual(together, alone);
    assert.deepEqual([shared, separate], [2, 4]);
  });

  it('notify only for their own changes, and undo repeats all these handlers', async () => {
    await world.change(adding('a', 'old', 'b', 'c'));
    assert.equal(handled(), 'a b c');
    assert.equal((await world.undo()).exitCode, 0);
    assert.deepEqual([text(), handled()], ['old\n', 'a b c']);
  });

  it('stop at the edit that fails its validation, and leave no handler of a later edit pending', async () => {
    const played = await world.play(adding('a', 'b', 'bad', 'c'));
    assert.match(statuses(played), /^changed changed failed(?: skipped)*$/);
    assert.equal(text(), 'old\na\nb\n');
    await world.change([...adding('a', 'b'), line({ path, line: 'old' }, { notify: handler('c') })]);
    assert.equal(handled(), 'a b');
  });

  it('keep the validation of an edit when the next edit has none', async () => {
    const played = await world.play([...adding('bad'), line({ path, line: 'a' })]);
    assert.match(statuses(played), /^failed/);
    assert.equal(text(), 'old\n');
  });

  it('stop at an edit that has no result', async () => {
    const endless = replace({ path, match: 'b', with: 'bb', validate });
    assert.match(
      statuses(await world.play([...adding('a', 'b'), endless, ...adding('c')])),
      /^changed changed failed/,
    );
    assert.equal(text(), 'old\na\nb\n');
  });

  it('make no change that is not confirmed', async () => {
    const tasks = ['a', 'b', 'c'].map((name) => line({ path, line: name }, { title: name }));
    await world.change(tasks, { confirm: async ({ task }) => task !== 'b' });
    assert.equal(text(), 'old\na\nc\n');
  });
});
