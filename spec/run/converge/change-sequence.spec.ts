import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import {
  block,
  type Connection,
  connectLocal,
  directory,
  file,
  line,
  link,
  PlayError,
  parseInventory,
  permissions,
  type RunEvent,
  type RunOptions,
  run,
  type Script,
  sh,
  type Task,
  type TaskOptions,
  touch,
} from '../../../lib/index.ts';

describe('a series of changes @ci', () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ts-play-series-'));
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const at = (name: string) => join(root, name);
  const names = () => readdirSync(root).sort().join(' ');
  const put = (name: string, check?: Script, options?: TaskOptions) =>
    file({ path: at(name), content: 'x', validate: check && (() => check) }, { title: name, ...options });
  /** Prints a line, and waits for the file `go`. */
  const latch = () =>
    sh`echo ran >>${at('log')}; echo waiting; timeout 50 sh -c 'until [ -e "$0" ]; do sleep 0.02; done' ${at('go')}`;
  const onOutput = (act: () => void) => (event: RunEvent) =>
    void (event.type === 'output' && event.line === 'waiting' && act());

  async function play(tasks: readonly Task[], options: Partial<RunOptions> = {}) {
    const inventory = parseInventory('all: { hosts: { h: } }', 'hosts.yml');
    const result = await run(
      { plays: [{ name: root, hosts: 'all', tasks }] },
      { inventory, connect: async () => connectLocal(), ...options },
    );
    return {
      ...result,
      trips: result.hosts['h']?.roundTrips,
      told: result.tasks.map(({ status }) => status).join(' '),
    };
  }

  it('makes a directory and 200 files in at most 10 round trips', async () => {
    const files = Array.from({ length: 200 }, (_, i) => put(`d/${i}`));
    const { trips, told } = await play([directory({ path: at('d') }), ...files]);
    assert.match(told, /^(?:changed ?){201}$/);
    assert.equal(readdirSync(at('d')).length, 200);
    assert.ok(Number(trips) <= 10, `${trips} round trips`);
  });

  it('probes past unchanged tasks in the round trip of a change', async () => {
    writeFileSync(at('same'), 'x');
    // A task with a time limit is not part of a change sequence.
    const { trips, told } = await play(
      ['a', 'same', 'b'].map((name) => put(name, undefined, { timeLimit: 600 })),
    );
    assert.equal(told, 'changed ok changed');
    assert.equal(trips, 3);
  });

  it('includes every type of task for a path, and tasks without a change', async () => {
    for (const name of ['same', 'other', 'edited', 'mode', 'gone'])
      writeFileSync(at(name), name === 'same' ? 'x' : 'old\n'.repeat(30));
    writeFileSync(at('source'), Buffer.of(0, 255, 92));
    mkdirSync(at('empty'));
    const { trips, told } = await play([
      directory({ path: at('d'), mode: '2750' }),
      put('same'),
      put('other'),
      file({ path: at('binary'), source: at('source') }),
      line({ path: at('edited'), line: 'new' }),
      permissions({ path: at('mode'), mode: 'u+x', owner: String(process.getuid?.()) }),
      touch({ path: at("it's *") }),
      link({ path: at('l'), to: '[a]' }),
      file({ path: at('gone'), state: 'absent' }),
      directory({ path: at('empty'), state: 'absent' }),
      put('last'),
    ]);
    assert.equal(told, `changed ok${' changed'.repeat(9)}`);
    assert.deepEqual(readFileSync(at('binary')), readFileSync(at('source')));
    assert.equal(trips, 2);
  });

  it('stops at a failure, and marks only the handlers of tasks that began', async () => {
    const notifying = (name: string, check?: Script) =>
      put(name, check, { notify: { name, script: sh`: >${at(`ran-${name}`)}` } });
    const { tasks } = await play([
      put('a'),
      notifying('b'),
      put('c', sh`echo wrong >&2; false`),
      notifying('d'),
    ]);
    assert.match(tasks[2]?.error?.why ?? '', /wrong/);
    assert.equal(names(), 'a b');
    writeFileSync(at('d'), 'x');
    await play([notifying('b'), notifying('d')]);
    assert.equal(names(), 'a b d ran-b');
  });

  it('stops after a change that has not reached its state', async () => {
    for (const spoil of [sh`echo more >>`, sh`chmod 666 `]) {
      const spoilt = file({
        path: at('b'),
        content: 'x',
        mode: '0600',
        validate: (path) => sh`${spoil}${path}`,
      });
      const { tasks } = await play([put('a'), spoilt, put('c')]);
      assert.match(tasks[1]?.error?.what ?? '', /still differs/);
      assert.equal(names(), 'a b');
    }
  });

  it('goes on after an ignored or rescued failure', async () => {
    const { told } = await play([
      put('a'),
      put('b', sh`false`, { ignoreFailure: true }),
      put('c'),
      ...block({ tasks: [put('d'), put('e', sh`false`), put('f')], rescue: [put('g')] }),
    ]);
    assert.equal(told, 'changed ignored changed changed rescued skipped changed');
    assert.equal(names(), 'a c d g');
  });

  it('notices that an earlier change has touched a later path', async () => {
    symlinkSync('.', at('alias'));
    writeFileSync(at('c'), 'x');
    const { told } = await play([put('a'), put('alias/a'), put('b', sh`rm ${at('c')}`), put('c'), put('d')]);
    assert.equal(told, 'changed ok changed changed changed');
  });

  it('sends a change ahead only if its confirmation is certain', async () => {
    const confirm = async ({ task }: { task: string }) => task !== 'b' && !existsSync(at(task));
    assert.equal((await play([put('a'), put('b'), put('c')], { confirm })).told, 'changed skipped changed');
    const isCertain = ({ task }: { task: string }) => task !== 'b';
    const planned = Object.assign(async (each: { task: string }) => isCertain(each), { isCertain });
    assert.equal((await play([put('d'), put('e'), put('b')], { confirm: planned })).trips, 2);
    assert.equal(names(), 'a c d e');
  });

  it('reports each result at once, and stops at an interrupt', async () => {
    const stop = new AbortController();
    const { told, exitCode } = await play([put('a'), put('b'), put('c', latch()), put('d')], {
      signal: stop.signal,
      onEvent: onOutput(() => stop.abort()),
    });
    assert.match(told, /^changed changed(?! changed)/);
    assert.equal(exitCode, 130);
    assert.equal(names(), 'a b log');
  });

  it('refuses another run, which can follow it', async () => {
    const tasks = [put('a'), put('b', latch()), put('c')];
    let first: ReturnType<typeof play> | undefined;
    await new Promise<void>((resolve) => {
      first = play(tasks, { onEvent: onOutput(resolve) });
    });
    assert.match((await play(tasks)).tasks[1]?.error?.why ?? '', /"a \(first of 3 changes\)"/);
    const second = await play(tasks, { follow: true, onEvent: onOutput(() => writeFileSync(at('go'), '')) });
    assert.deepEqual([(await first)?.told, second.told], ['changed changed changed', 'ok ok ok']);
    assert.equal(readFileSync(at('log'), 'utf8'), 'ran\n');
  });

  it('finds its results after a lost connection', async () => {
    let lose: (() => void) | undefined;
    const connect = async (): Promise<Connection> => {
      const real = connectLocal();
      if (lose) {
        writeFileSync(at('go'), '');
        return real;
      }
      const lost = new Promise<never>((_, reject) => {
        lose = () => reject(new PlayError({ kind: 'unreachable', what: 'connection lost' }));
      });
      // The host's processes outlive the connection, but their input ends.
      return {
        run: (command, { signal: _, ...streams } = {}) =>
          Promise.race([real.run(command, streams), lost]).finally(() => {
            for (const part of streams.stdin ?? []) if (part instanceof PassThrough) part.end();
          }),
        close: async () => {},
      };
    };
    const { told } = await play([put('a'), put('b', latch()), put('c')], {
      connect,
      onEvent: onOutput(() => lose?.()),
    });
    assert.equal(told, 'changed changed changed');
    assert.equal(readFileSync(at('log'), 'utf8'), 'ran\n');
  });
});
