import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runOfPlan } from '../../../lib/features/plans/apply.ts';
import { buildHash } from '../../../lib/features/plans/origin.ts';
import type { execute } from '../../../lib/features/run.ts';
import {
  action,
  block,
  check,
  command,
  debug,
  defineFact,
  definePlaybook,
  fail,
  file,
  flushHandlers,
  parseInventory,
  playSteps,
  type RunEvent,
  type RunOptions,
  run,
  type Script,
  secret,
  sh,
  type TaskOptions,
  template,
  type WrittenPlay,
  withResult,
} from '../../../lib/index.ts';
import { resultOf } from '../../../lib/run/converge/continuation.ts';

const inventory = parseInventory('all: {hosts: {here: {ansible_connection: local, leaf: a}}}', 'hosts.yml');
let folder: string;
let events: RunEvent[];
const at = (name: string) => join(folder, name);
const read = (name: string) => (existsSync(at(name)) ? readFileSync(at(name), 'utf8') : undefined);
const write = (name: string, content: string, options: TaskOptions = {}) =>
  file({ path: at(name), content }, { title: name, ...options });
const act = (title: string, script: Script, options: TaskOptions = {}) =>
  action({ title, run: script }, options);
const log = (word: string) => sh`echo ${word} >>${at('log')}`;
const handler = (name: string, word = name) => ({ name, script: log(word) });
const contentOf = (name: string) =>
  defineFact({ name, script: sh`cat ${at(name)}`, parse: ({ stdout }) => stdout });

async function play(
  given: Partial<WrittenPlay>,
  options: Partial<RunOptions> = {},
  runner: typeof execute = run,
) {
  events = [];
  const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', ...given }] });
  const result = await runner(playbook, { inventory, onEvent: (event) => events.push(event), ...options });
  return { ...result, lines: result.tasks.map(({ task, status }) => `${status} ${task}`) };
}

function inFolder(title: string, body: () => void): void {
  describe(title, function () {
    this.timeout(60_000);
    beforeEach(() => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-result-'));
    });
    afterEach(() => rmSync(folder, { recursive: true }));
    body();
  });
}

inFolder('withResult', () => {
  it('is left behind at an abort, which is no failure of a task', async () => {
    const stop = new AbortController();
    const next = () => {
      stop.abort();
      return new Promise<never>(() => {});
    };
    const result = await play({ tasks: withResult(act('one', sh`:`), next) }, { signal: stop.signal });
    assert.deepEqual(
      [result.exitCode, result.lines, result.errors.map(({ kind }) => kind)],
      [130, ['changed one'], ['aborted']],
    );
  });

  it('runs the tasks of a result in their place, also nested ones and templates', async () => {
    writeFileSync(at('t.j2'), '{{ leaf }} {{ word }}');
    const tasks = [
      withResult(act('one', sh`echo out; echo err >&2`), async ({ stdout, stderr, code, changed }) => [
        false,
        withResult(
          template({ source: at('t.j2'), path: at('t'), vars: { word: stdout } }, { title: 't' }),
          (own) => [write('a', `${stderr} ${code} ${changed} ${own.changed}`)],
        ),
      ]),
      write('b', ''),
    ] as const;
    assert.deepEqual((await play({ tasks })).lines, ['changed one', 'changed t', 'changed a', 'changed b']);
    assert.deepEqual([read('t'), read('a')], ['a out', 'err 0 true true']);
  });

  it('gives the result of an ignored failure, of a condition, and of a task without a change', async () => {
    const seen: unknown[] = [];
    const tasks = [
      act('one', sh`echo no; exit 3`, { ignoreFailure: true }),
      check({ that: 'two', probe: sh`echo yes`, holds: () => true }),
      command({ run: sh`echo never`, creates: folder }),
      act('four', sh`exit 4`),
    ].map((task) => withResult(task, (result) => [seen.push(result) < 0 && task]));
    assert.equal((await play({ tasks })).exitCode, 2);
    const plain = { code: 0, stdout: '', stderr: '', changed: false, failed: false };
    assert.deepEqual(seen, [
      { ...plain, code: 3, stdout: 'no', failed: true },
      { ...plain, stdout: 'yes' },
      plain,
    ]);
  });

  it('shares the handlers of its step', async () => {
    await play({
      tasks: [
        write('a', '', { notify: handler('shared') }),
        withResult(act('one', log('one')), () => [
          write('b', '', { notify: [handler('shared'), handler('own'), handler('shared', 'namesake')] }),
        ]),
        act('two', log('two')),
      ],
    });
    assert.equal(read('log'), 'one\ntwo\nshared\nown\nnamesake\n');
  });

  it('runs a handler again that was flushed before it, and flushes those of earlier tasks', async () => {
    const notify = handler('h');
    const { lines } = await play({
      tasks: [
        write('a', '', { notify }),
        flushHandlers(),
        withResult(act('one', log('one')), () => [
          write('b', '', { notify }),
          flushHandlers(),
          act('two', log('two')),
        ]),
      ],
    });
    assert.equal(read('log'), 'h\none\nh\ntwo\n');
    assert.equal(lines.filter((line) => line === 'changed h').length, 1);
  });

  it('lets the block of its task rescue a failure of the new tasks, or of the function', async () => {
    const rescued = (next: Parameters<typeof withResult>[1], name: string) =>
      block({ tasks: [withResult(act(name, sh`:`), next), write('never', '')], rescue: [write(name, '')] });
    const { lines, exitCode } = await play({
      tasks: [
        rescued(() => [fail('no'), write('nor', '')], 'a'),
        rescued(({ stdout }) => JSON.parse(stdout), 'b'),
      ],
    });
    assert.deepEqual(lines, [
      ...['changed a', 'rescued fail', 'skipped nor', 'skipped never', 'changed a'],
      ...['changed b', 'rescued tasks that depend on "b"', 'skipped never', 'changed b'],
    ]);
    assert.equal(exitCode, 0);
  });

  it('passes on the tags of its task', async () => {
    const tasks = ['x', 'y'].map((tag) =>
      withResult(act(tag, sh`:`, { tags: [tag] }), () => [
        write(`${tag}1`, ''),
        write(`${tag}2`, '', { tags: ['slow'] }),
      ]),
    );
    const { lines } = await play({ tasks }, { tags: ['x'], skipTags: ['slow'] });
    assert.deepEqual(lines, ['changed x', 'changed x1', 'skipped x2', 'skipped y']);
  });

  it('refuses new tasks that contradict others, or have an unset variable', async () => {
    const after = (next: () => ReturnType<typeof write>) => withResult(act('one', sh`:`), () => [next()]);
    await play({ tasks: [after(() => write('a', '1')), write('a', '2')] });
    assert.match(JSON.stringify(events), /two tasks want different states/);
    await play({ tasks: ({ vars }) => after(() => write('a', `${vars['lief']}`)) });
    assert.match(JSON.stringify(events), /the variable lief is not set/);
    assert.equal(read('a'), undefined);
  });

  it('lets the tasks that follow a change contradict a later task', async () => {
    const install = command(
      { run: sh`touch ${at('installed')} ${at('a')}`, creates: at('installed') },
      { title: 'install' },
    );
    const remove = file({ path: at('a'), state: 'absent' }, { title: 'remove' });
    const tasks = [withResult(install, ({ changed }) => [changed && remove]), write('a', 'ours')];
    assert.deepEqual((await play({ tasks })).lines, ['changed install', 'changed remove', 'changed a']);
    assert.deepEqual((await play({ tasks })).lines, ['ok install', 'ok a']);
  });

  it('is unknown in check mode, unless its task is ok; a plan allows the new tasks and their handlers', async () => {
    const tasks = [
      withResult(command({ run: sh`:`, creates: folder }, { title: 'done' }), () => [write('a', '')]),
      withResult(act('one', sh`echo 1`), ({ stdout }) =>
        withResult(act('two', sh`echo 2`), () => [write('b', stdout, { notify: handler('h') })]),
      ),
    ];
    const { lines } = await play({ tasks }, { check: true, basis: true, diff: true });
    assert.deepEqual(lines, [
      'ok done',
      'would change a',
      'would change one',
      'unknown tasks that depend on "one"',
    ]);
    const start = {
      program: '',
      started: '',
      folder: '',
      args: [],
      playbook: '',
      inventory: [],
      check: true,
    };
    const plan = {
      start: { ...start, build: buildHash() },
      events: events.map((event) => ({ at: 0, event })),
    };
    assert.equal((await play({ tasks }, {}, runOfPlan(plan, false))).exitCode, 0);
    assert.deepEqual([read('b'), read('log')], ['1', 'h\n']);
  });

  it('gives a secret in the output to the host, and to no event', async () => {
    const run = () => act('one', sh`echo ${secret('open-sesame')}`);
    await play(
      { tasks: () => withResult(run(), ({ stdout }) => [write('a', stdout), debug({ stdout })]) },
      { diff: true },
    );
    assert.equal(read('a'), 'open-sesame');
    assert.doesNotMatch(JSON.stringify(events), /sesame/);
  });

  it('fails if the output was lost with an earlier attempt', () => {
    const outcome = (status: 'ok' | 'changed') => ({ status, changes: [], durationMs: 0 });
    assert.throws(() => resultOf(act('one', sh`:`), outcome('ok'), false), /"one" was lost/);
    assert.throws(() => resultOf(write('a', ''), outcome('changed'), true), /"a" was lost/);
    assert.equal(resultOf(write('a', ''), outcome('ok'), false).changed, false);
  });

  it('takes one task', () => {
    assert.throws(() => withResult([] as never, () => []), /one task and one function/);
  });
});

inFolder('an async function of tasks', () => {
  const copy = (from: string, to: string) =>
    playSteps(to, [
      () =>
        async ({ query }) => [write(to, await query(contentOf(from)))],
    ]);

  it('reads facts with arguments from variables, and the facts of its host after that', async () => {
    writeFileSync(at('a'), 'text');
    await play({
      tasks: async (host) => {
        const text = await host.query(contentOf(`${host.vars['leaf']}`));
        return [write('b', `${text} ${host.facts.os.id !== ''}`)];
      },
    });
    assert.equal(read('b'), 'text true');
  });

  it('shares round trips with other roles', async () => {
    for (const name of 'abcdef') writeFileSync(at(name), 'same');
    const trips = async (...roles: ReturnType<typeof copy>[]) => {
      assert.deepEqual(new Set((await play({ roles })).tasks.map(({ status }) => status)), new Set(['ok']));
      return events.flatMap((event) => (event.type === 'recap' ? event.hosts['here']?.roundTrips : []));
    };
    assert.deepEqual(
      await trips(copy('a', 'b'), copy('c', 'd'), copy('e', 'f')),
      await trips(copy('a', 'b')),
    );
  });

  for (const strategy of ['linear', 'free'] as const)
    it(`sees the changes of earlier steps with the strategy ${strategy}`, async () => {
      await play({
        strategy,
        roles: [playSteps('first', [() => () => [write('a', 'new')]]), copy('a', 'b')],
      });
      assert.equal(read('b'), 'new');
    });

  it('fails the host for a fact that cannot be parsed, and for an unset variable', async () => {
    writeFileSync(at('a'), 'x');
    const broken = { ...contentOf('a'), parse: () => assert.fail('no number') };
    assert.equal((await play({ tasks: async ({ query }) => [await query(broken)] })).exitCode, 2);
    assert.match(JSON.stringify(events), /no number/);
    await play({
      tasks: async ({ query, vars }) => [write('b', `${await query(contentOf('a'))}${vars['lief']}`)],
    });
    assert.match(JSON.stringify(events), /the variable lief is not set/);
  });
});

inFolder('fail and debug', () => {
  for (const check of [false, true])
    it(`say their texts ${check ? 'in check mode' : 'in a run'}`, async () => {
      const tasks = [
        write('a', ''),
        debug('text'),
        debug(new Map([['k', new Set([1n])]])),
        fail('enough'),
        debug(1),
      ];
      const result = await play({ tasks }, { check });
      assert.deepEqual(result.lines.slice(1), ['ok debug', 'ok debug', 'failed fail', 'skipped debug']);
      assert.equal(result.tasks[3]?.error?.what, 'enough');
      const shown = events.flatMap((event) => (event.type === 'report' ? event.text.replace(/\s/g, '') : []));
      assert.deepEqual(shown, ['text', '{"k":["1"]}']);
    });
});

inFolder('the order of handlers', () => {
  const conf = () => write('conf', '', { notify: handler('restart') });
  const table = () => write('table', '', { notify: [handler('rebuild'), handler('restart')] });
  const lists = {
    'at the end': () => [conf(), table()],
    'at a flush': () => [conf(), table(), flushHandlers()],
    'after withResult': () => withResult(conf(), () => [table()]),
    'at a flush after withResult': () => withResult(conf(), () => [table(), flushHandlers()]),
  };
  for (const [when, tasks] of Object.entries(lists))
    it(`follows a later notify list ${when}`, async () => {
      await play({ tasks });
      assert.equal(read('log'), 'rebuild\nrestart\n');
    });

  it('gets one warning for contradicting lists', async () => {
    await play({
      tasks: [table(), write('other', '', { notify: [handler('restart'), handler('rebuild')] })],
    });
    const warnings = events.flatMap((event) => (event.type === 'warning' ? event.text.split(',', 1) : []));
    assert.deepEqual(warnings, ['"other" notifies "restart" before "rebuild"']);
  });

  const deployment = (script: Script) => {
    const set = (title: string) => [
      write('conf', title, { title, notify: { name: 'restart', script } }),
      flushHandlers(),
    ];
    return { tasks: block({ tasks: [set('new'), fail('unhealthy')], rescue: set('old') }) };
  };
  const shown = (lines: readonly string[]) =>
    lines.filter((line) => !/^(?:ok|skipped)/.test(line)).join(', ');

  it('shows a failed restart before the rollback, and the second restart after it', async () => {
    const { lines } = await play(deployment(sh`grep -q old ${at('conf')}`));
    assert.equal(shown(lines), 'changed new, rescued restart, changed old, changed restart');
  });

  it('shows a restart before the failed health check that follows it', async () => {
    const { lines } = await play(deployment(sh`:`));
    assert.equal(shown(lines), 'changed new, changed restart, rescued fail, changed old, changed restart');
  });

  it('shows a restart before a later failure outside of a block', async () => {
    const { lines } = await play({ tasks: [conf(), flushHandlers(), fail('unhealthy'), table()] });
    assert.equal(shown(lines), 'changed conf, changed restart, failed fail');
  });

  it('gives each reported run of a handler its own id', async () => {
    await play(deployment(sh`:`));
    const ids = events.flatMap((event) =>
      event.type === 'task' && event.task === 'restart' ? event.id : [],
    );
    assert.equal(new Set(ids).size, 2);
  });
});

inFolder('conditions in a list of tasks', () => {
  const unreadable = () => file({ path: at('a'), source: at('missing') });
  const invalid = () => file({ path: 'relative', content: '' });
  const errors = () => events.flatMap((event) => ('error' in event && event.error?.what) || []).join();

  it('may be an empty string or zero', async () => {
    const { lines } = await play({
      tasks: ['', 'a'].map((name) => [name && write(name, ''), name.length && write('b', '')]),
    });
    assert.deepEqual(lines, ['changed a', 'changed b']);
  });

  it('show the message of fail if a later task has no source', async () => {
    await play({ tasks: () => [fail('set app_version'), unreadable()] });
    assert.equal(errors(), 'set app_version');
  });

  it('show that message also after an await', async () => {
    writeFileSync(at('v'), '');
    await play({
      tasks: async ({ query }) => [!(await query(contentOf('v'))) && fail('no version'), invalid()],
    });
    assert.equal(errors(), 'no version');
  });

  it('do not show the message of a fail in a rescue', async () => {
    await play({ tasks: async () => [block({ tasks: [], rescue: [fail('rolled back')] }), invalid()] });
    assert.match(errors(), /not an absolute path/);
  });
});
