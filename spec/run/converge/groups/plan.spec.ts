import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  action,
  command,
  connectLocal,
  defineFact,
  defineTask,
  file,
  flushHandlers,
  parseInventory,
  type RunEvent,
  type RunOptions,
  run,
  sh,
  type Task,
  type TaskOptions,
} from '../../../../lib/index.ts';
import { orUndefined } from '../../../../lib/util/or-undefined.ts';
import { packageRoot } from '../../../../lib/util/package.ts';
import { until } from '../../../support/polling.ts';

/** After a script, root deletes the record of its account, which the login test has needed. */
const LOGIN_RECORD = process.getuid?.() === 0 ? 1 : 0;

describe('a change sequence of different types @quick', () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ts-play-sequence-'));
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const at = (name: string) => join(root, name);
  const read = (name: string) => readFileSync(at(name), 'utf8');
  const times = <T>(count: number, make: (i: number) => T) =>
    Array.from({ length: count }, (_, i) => make(i));
  const log = (text: string | number) => sh`echo ${text} >>${at('log')}`;
  const put = (name: string, options?: TaskOptions) => file({ path: at(name), content: 'x' }, options);
  const numbers = (count: number) => times(count, (i) => `${i}\n`).join('');

  /** Raises the number in a file by one. Its probe counts its own runs. */
  const counter = defineTask<{ readonly to: number; readonly adds?: number }, number>({
    name: 'counter',
    title: ({ to }) => `count to ${to}`,
    fact: () =>
      defineFact({ name: 'count', script: sh`cat ${at('count')}`, parse: ({ stdout }) => Number(stdout) }),
    diff: (count, { to }) => (count < to ? [{ what: 'count', from: `${count}`, to: `${to}` }] : []),
    after: (_, { to }) => to,
    apply: ({ adds = 1 }, _, count) => sh`echo ${count + adds} >${at('count')}`,
    expects:
      ({ to }) =>
      () => ({ test: sh`[ "$answer" -ge ${to} ]` }),
    assumes: (_, count) => sh`${count}`,
  });

  async function play(tasks: readonly Task[], options: Partial<RunOptions> = {}) {
    const inventory = parseInventory('all: { hosts: { h: } }', 'hosts.yml');
    const result = await run(
      { plays: [{ name: root, hosts: 'all', tasks }] },
      { inventory, connect: async () => connectLocal(), ...options },
    );
    const told = result.tasks.map(({ status }) => status).join(' ');
    return { ...result, trips: result.hosts['h']?.roundTrips, told };
  }

  it('runs alternating files, commands and actions in order, each with its own output', async () => {
    const output: string[] = [];
    const { trips, told } = await play(
      times(20, (i) => [
        put(`f${i}`),
        command({ run: sh`cp ${at(`f${i}`)} ${at(`c${i}`)}`, unless: sh`test -e ${at(`c${i}`)}` }),
        action({ title: `a${i}`, run: sh`test -e ${at(`c${i}`)}; ${log(i)}; echo said ${i}` }),
      ]).flat(),
      {
        onEvent: (event: RunEvent) =>
          void (event.type === 'output' && output.push(`${event.task} ${event.line}`)),
      },
    );
    assert.match(told, /^(?:changed ?){60}$/);
    assert.equal(read('log'), numbers(20));
    assert.deepEqual(
      output,
      times(20, (i) => `a${i} said ${i}`),
    );
    assert.equal(trips, 2 + LOGIN_RECORD);
  });

  it('runs no script after one that fails, or whose guard still fails', async () => {
    const step = (name: string, script = log(name)) => action({ title: name, run: script });
    const failed = await play([step('a'), step('b', sh`echo broken >&2; exit 3`), step('c')]);
    assert.equal(failed.told, 'changed failed skipped');
    assert.match(failed.tasks[1]?.error?.why ?? '', /broken/);
    const unmet = await play([step('d'), command({ run: log('e'), creates: at('never') }), step('f')]);
    assert.match(unmet.tasks[1]?.error?.what ?? '', /still differs/);
    assert.equal(read('log'), 'a\nd\ne\n');
  });

  it('skips a command whose guard an earlier one has met, and runs one whose guard it has broken', async () => {
    writeFileSync(at('old'), '');
    const { told } = await play([
      action({ title: 'swap', run: sh`mv ${at('old')} ${at('new')}` }),
      command({ run: log('new'), unless: sh`test -e ${at('new')}` }),
      command({ run: sh`${log('old')}; touch ${at('old')}`, creates: at('old') }),
      put('last'),
    ]);
    assert.equal(told, 'changed ok changed changed');
    assert.equal(read('log'), 'old\n');
  });

  it('does not run a command whose guard an earlier one has made print an error', async () => {
    writeFileSync(at('list'), '');
    const { told } = await play([
      action({ title: 'remove', run: sh`rm ${at('list')}` }),
      command({ run: log('ran'), unless: sh`cat ${at('list')} | grep -q x` }),
    ]);
    assert.equal(told, 'changed failed');
    assert.ok(!existsSync(at('log')));
  });

  it('includes tasks with `as`', async () => {
    const as = userInfo().username;
    const tasks = [
      ...times(30, (i) => put(`f${i}`, { as })),
      ...times(5, (i) => action({ title: `${i}`, run: log(i) }, { as })),
    ];
    const { trips, told } = await play(tasks);
    assert.match(told, /^(?:changed ?){35}$/);
    assert.equal(readdirSync(root).length, 31);
    assert.equal(trips, 3 + LOGIN_RECORD);
  });

  it('plans a change of a custom type for the state that it assumes', async () => {
    writeFileSync(at('count'), '0\n');
    const { trips, tasks } = await play(times(30, (i) => counter({ to: i + 1 })));
    assert.deepEqual(
      tasks.map(({ changes }) => changes[0]?.from),
      times(30, String),
    );
    assert.equal(read('count'), '30\n');
    assert.equal(trips, 2);
  });

  it('does not make a change whose assumption is wrong', async () => {
    writeFileSync(at('count'), '0\n');
    const { told } = await play([counter({ to: 1, adds: 2 }), counter({ to: 2 }), counter({ to: 3 })]);
    assert.equal(told, 'changed ok changed');
    assert.equal(read('count'), '3\n');
  });

  it('probes in linear time if each change ends its sequence @ci', async () => {
    const probes = async (count: number) => {
      rmSync(at('log'), { force: true });
      const spoiler = (i: number) =>
        command({
          run: sh`touch ${at(`${count}-${i}`)}`,
          // Each change alters the exit code of the next guard.
          unless: sh`${log(i)}; [ -e ${at(`${count}-${i}`)} ] || { [ -e ${at(`${count}-${i - 1}`)} ] && exit 3; exit 1; }`,
        });
      assert.equal((await play(times(count, spoiler))).exitCode, 0);
      return read('log').split('\n').length;
    };
    const [few, many] = [await probes(20), await probes(100)];
    assert.ok(many < 6 * few, `${few} and ${many} probes`);
  });

  it('starts no script after another host has failed with anyErrorsFatal', async () => {
    const inventory = parseInventory('all: { hosts: { a: {}, b: {} } }', 'hosts.yml');
    const wait = sh`timeout 50 sh -c 'until [ -e "$0" ]; do sleep 0.02; done' ${at('failed')}`;
    const tasks = (host: { name: string }) => [
      action({ title: 'first', run: host.name === 'a' ? sh`false` : wait }),
      action({ title: 'second', run: log('second') }),
    ];
    const onEvent = (event: RunEvent) =>
      void (event.type === 'task' && event.status === 'failed' && writeFileSync(at('failed'), ''));
    const result = await run(
      { plays: [{ name: root, hosts: 'all', anyErrorsFatal: true, tasks }] },
      { inventory, connect: async () => connectLocal(), onEvent },
    );
    assert.equal(result.exitCode, 2);
    assert.ok(!existsSync(at('log')));
  });

  it('begins no further task after its controller is killed', async () => {
    const library = pathToFileURL(join(packageRoot, 'dist/lib/index.js'));
    const program = `import * as t from '${library}';
      const step = (title, code) => t.action({ title, cwd: ${JSON.stringify(root)}, run: t.sh\`sh -c \${code}\` });
      const kill = 'kill -9 ' + process.pid + '; sleep 0.3; echo finished >>log';
      const tasks = [step('first', ':'), step('kill', kill), step('later', 'echo later >>log')];
      const inventory = t.parseInventory('all: { hosts: { h: } }', 'hosts.yml');
      await t.run({ plays: [{ name: 'p', hosts: 'all', tasks }] }, { inventory, connect: async () => t.connectLocal() });`;
    const env = { ...process.env, TS_PLAY_APPLY_NAME: `killed-${process.pid}` };
    assert.equal(
      spawnSync(process.execPath, ['--input-type=module', '-e', program], { env }).signal,
      'SIGKILL',
    );
    const isRunning = () =>
      readdirSync('/proc').some((pid) =>
        orUndefined(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.match(
          `killed-${process.pid} .*"task"`,
        ),
      );
    await until(
      async () => isRunning(),
      (running) => !running,
      30,
    );
    assert.equal(read('log'), 'finished\n');
  });

  describe('with handlers', () => {
    const notifying = (count: number, script = log) =>
      times(count, (i) => put(`f${i}`, { notify: { name: `h${i}`, script: script(i) } }));

    it('runs 50 of them in one round trip', async () => {
      const { trips, told } = await play(notifying(50));
      assert.match(told, /^(?:changed ?){100}$/);
      assert.equal(read('log'), numbers(50));
      assert.equal(trips, 4);
    });

    it('probes them with the last change, also across unchanged tasks', async () => {
      await play([put('same')]);
      const { trips, told } = await play([
        ...notifying(1),
        file({ path: at('none'), state: 'absent' }),
        put('same'),
      ]);
      assert.equal(told, 'changed ok ok changed');
      assert.equal(read('log'), '0\n');
      assert.equal(trips, 4);
    });

    it('probes the task after a flush with the last of them', async () => {
      const guarded = command({ run: log('again'), creates: at('log') });
      const { trips } = await play([...notifying(2), flushHandlers(), guarded]);
      assert.equal(read('log'), numbers(2));
      assert.equal(trips, 5);
    });

    it('keeps those after a failure pending', async () => {
      const tasks = notifying(4, (i) => sh`[ ${i} != 1 ] || [ -e ${at('mended')} ]; ${log(i)}`);
      assert.equal((await play(tasks)).exitCode, 2);
      assert.equal(read('log'), '0\n');
      writeFileSync(at('mended'), '');
      await play(tasks);
      assert.equal(read('log'), numbers(4));
    });

    it('runs at a flush only those of earlier tasks', async () => {
      const [first, second] = notifying(2, (i) => sh`[ -e ${at('mended')} ]; ${log(i)}`) as [Task, Task];
      await play([first, second]);
      writeFileSync(at('mended'), '');
      await play([first, flushHandlers(), action({ title: 'between', run: log('between') }), second]);
      assert.equal(read('log'), '0\nbetween\n1\n');
    });
  });
});
