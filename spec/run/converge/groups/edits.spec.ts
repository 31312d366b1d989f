import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { iniSetting, line, replace, type Script, sh, textBlock } from '../../../../lib/index.ts';
import { type Played, World } from '../../../features/undo/world.ts';

describe('consecutive edits of one file @ci', () => {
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

  it('are not written if their validation fails, and leave none of their handlers pending', async () => {
    const played = await world.play(adding('a', 'b', 'bad', 'c'));
    assert.match(statuses(played), /^failed(?: skipped)*$/);
    assert.match(tasksOf(played)[0]?.error?.why ?? '', /^these edits fail together: .*bad/m);
    assert.equal(text(), 'old\n');
    await world.change([line({ path, line: 'old' }, { notify: ['a', 'b', 'c'].map(handler) })]);
    assert.equal(handled(), '');
  });

  it('all fail if their failures are ignored, apart from an edit that is required', async () => {
    const optional = ['bad', 'a', 'a'].map((name) =>
      line({ path, line: name, validate }, { ignoreFailure: true }),
    );
    const played = await world.play([...optional, line({ path, line: 'b', validate })]);
    assert.deepEqual([statuses(played), text()], ['ignored ignored ignored changed', 'old\nb\n']);
  });

  for (const [name, more, written] of [
    ['conf', { backup: true }, '644 644 old a b old'],
    ['conf', { mode: '0600' }, '600 old a b'],
    ['new', { create: true }, '644 a b'],
    ['new', { create: true, secret: true }, '600 a b'],
  ] as const)
    it(`are validated together with ${JSON.stringify(more)}`, async () => {
      const edits = (last: string) =>
        ['a', last].map((each) => line({ path: world.at(name), line: each, validate, ...more }));
      const files = (prefix: string) => world.sh(`{ stat -c %a ${prefix}*; cat ${prefix}*; } | xargs`);
      world.sh('chmod 644 conf');
      await world.play(edits('bad'));
      assert.equal(files(''), '644 old');
      assert.equal(statuses(await world.change(edits('b'))), 'changed changed');
      assert.equal(files(name), written);
    });

  it('show both streams of the validator, with advice that fits', async () => {
    const errorOf = async (script: Script) =>
      tasksOf(await world.play([...adding('a'), line({ path, line: 'b', validate: () => script })]))[1]
        ?.error;
    const { why = '', next = '' } = (await errorOf(sh`echo out; echo err >&2; false`)) ?? {};
    assert.match(why, /^out\nerr\nthe new content/);
    assert.match(next, /^correct the content/);
    assert.match((await errorOf(sh`no-such-validator`))?.next ?? '', /^install the program/);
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
