import assert from 'node:assert/strict';
import {
  type Assessment,
  type Connection,
  defineFact,
  defineRole,
  defineTask,
  type JointItem,
  type JointProbe,
  PlayError,
  parseInventory,
  type Reply,
  type Script,
  sh,
  type Task,
  type TaskType,
  type Wait,
} from '../../lib/index.ts';
import {
  assertChanges,
  assertNoChanges,
  assertRefused,
  changesIn,
  convergeTwice,
  layOut,
  recorded,
  ScriptedHost,
} from '../../lib/testing/index.ts';

interface Flag {
  readonly name: string;
}

/** All flags of a host in one script. */
const flags: JointProbe = {
  name: 'flags',
  script: (items: readonly JointItem[]): Script => sh`flags ${items.flat()}`,
  split: ({ stdout, ...rest }: Reply, items) => {
    const lines = stdout.split('\n');
    return lines.length === items.length ? lines.map((line) => ({ ...rest, stdout: line })) : undefined;
  },
};

const isUp = (name: string) =>
  defineFact({
    name: `flag ${name}`,
    script: sh`flags ${name}`,
    joint: { probe: flags, item: [name] },
    parse: ({ stdout }) => stdout === 'up',
  });

/** A task type with all possible properties, made only with the public API. */
const flagType: TaskType<Flag, boolean> = {
  name: 'flag',
  title: ({ name }) => `flag ${name}`,
  resources: ({ name }) => [{ kind: 'flag', id: name, state: 'up' }],
  fact: ({ name }) => isUp(name),
  diff: (isUp) => (isUp ? [] : [{ what: 'up' }]),
  apply: ({ name }) => sh`raise ${name}`,
};
const flag = defineTask(flagType);
const waited = defineTask({ ...flagType, wait: (): Wait => ({ within: 1, every: 1 }) });

/** A host whose flags are a set. */
function flagHost(up = new Set<string>(), raises = true): Connection {
  return new ScriptedHost(({ code }) => {
    const [verb, ...names] = code.split('\n').at(-1)?.split(' ') ?? [];
    if (verb === 'raise' && raises) for (const name of names) up.add(name);
    return verb === 'flags' ? names.map((name) => (up.has(name) ? 'up' : 'down')).join('\n') : '';
  });
}

const inventory = parseInventory('all: { hosts: { h1: , h2: } }', 'hosts.yml');
const plays = (...tasks: readonly Task[]) => ({ plays: [{ name: 'p', hosts: 'h1', tasks }] });

describe('ts-play/testing @ci', () => {
  const playbook = plays(flag({ name: 'a' }), flag({ name: 'b' }), waited({ name: 'a' }));
  const fails = { name: 'AssertionError' };

  it('converges a task type that uses only the public API', async () => {
    const host = flagHost(new Set(['b']));
    const { first, second } = await convergeTwice(playbook, { inventory, connect: async () => host });
    assert.deepEqual(changesIn(first), ['h1 flag a: up']);
    assertChanges(first, ['h1 flag a']);
    assertNoChanges(second);
    assert.throws(() => assertNoChanges(first), { ...fails, message: 'the run changed\n  h1 flag a: up' });
    assert.throws(() => assertChanges(first, ['h1 flag b']), {
      ...fails,
      message: /instead of\n {2}h1 flag b/,
    });
  });

  it('assesses a task without a host', () => {
    const { changes, apply }: Assessment = flag({ name: 'a' }).assess(
      { code: 0, stdout: 'down', stderr: '' },
      [],
    );
    assert.deepEqual(changes, [{ what: 'up' }]);
    assert.equal(String(apply().script), 'raise a');
  });

  it('names the failed task', async () => {
    const host = flagHost(new Set(), false);
    const failing = convergeTwice(plays(flag({ name: 'a' })), { inventory, connect: async () => host });
    await assert.rejects(failing, { ...fails, message: /^the first run ended with 2\n {2}h1 flag a: / });
  });

  it('names the task that changes again', async () => {
    const always = defineTask<Flag, null>({
      name: 'always',
      always: true,
      title: ({ name }) => name,
      fact: () => defineFact({ name: 'nothing', script: sh`:`, parse: () => null }),
      diff: () => [{ what: 'run' }],
      apply: () => sh`:`,
    });
    const twice = convergeTwice(plays(always({ name: 'again' })), {
      inventory,
      connect: async () => flagHost(),
    });
    await assert.rejects(twice, { ...fails, message: 'the second run changed\n  h1 again: run' });
  });

  it('reports a fact without a recorded answer', async () => {
    const host = new ScriptedHost(recorded([[/nothing/, '']]));
    const task = defineTask({
      ...flagType,
      fact: ({ name }) =>
        defineFact({
          name: `flag ${name}`,
          script: sh`flags ${name}`,
          parse: ({ code, stdout, stderr }) => {
            if (code !== 0) throw new Error(stderr);
            return stdout === 'up';
          },
        }),
    });
    const failing = convergeTwice(plays(task({ name: 'a' })), { inventory, connect: async () => host });
    await assert.rejects(failing, { ...fails, message: /no recorded answer for: flags a/ });
  });

  it('checks refusals exactly', async () => {
    const error = await assertRefused(() => layOut(role({ x_port: 0 }), { inventory }), { what: 'x_port' });
    assert.equal(error.kind, 'input');
    await assert.rejects(
      assertRefused(() => {}),
      { ...fails, message: 'it was not rejected' },
    );
    const other = { what: /x_prot/ };
    await assert.rejects(
      assertRefused(() => layOut(role({ x_port: 0 }), { inventory }), other),
      fails,
    );
    await assert.rejects(
      assertRefused(() => Promise.reject(new Error('x'))),
      fails,
    );
  });

  it('checks the kind, the next step and the place of a refusal', async () => {
    const refuse = () => {
      throw new PlayError({
        kind: 'input',
        what: 'no',
        next: 'try again',
        where: { file: 'a.yml', line: 2 },
      });
    };
    await assertRefused(refuse, { what: 'no', next: /again/, where: { file: 'a.yml', line: 2 } });
    const wrong: readonly (readonly [Parameters<typeof assertRefused>[1], RegExp])[] = [
      [{ kind: 'failed' }, /^expected an error of kind failed, but got: input: no\n/],
      [{ next: 'stop' }, /^expected an error with the next step stop, but got: no\n/],
      [{ where: { line: 3 } }, /^expected an error with the line 3, but got: no\n/],
    ];
    for (const [expected, message] of wrong)
      await assert.rejects(assertRefused(refuse, expected), { ...fails, message });
  });

  it('names a run without changes, and a host that could not be reached', async () => {
    const host = flagHost(new Set(['a']));
    const { second } = await convergeTwice(plays(flag({ name: 'a' })), {
      inventory,
      connect: async () => host,
    });
    assert.throws(() => assertChanges(second, ['h1 flag a']), {
      ...fails,
      message: 'the run changed\n  nothing\ninstead of\n  h1 flag a',
    });
    const connect = () => Promise.reject(new PlayError({ kind: 'unreachable', what: 'no route' }));
    await assert.rejects(convergeTwice(plays(flag({ name: 'a' })), { inventory, connect }), {
      ...fails,
      message: 'the first run ended with 4\n  nothing',
    });
  });

  it('answers a script that contains a recorded text', async () => {
    const answer = recorded([['systemctl', { code: 3 }]]);
    assert.deepEqual(answer({ id: '0', as: undefined, code: 'systemctl status x' }), { code: 3 });
    assert.equal(answer({ id: 'apply', as: undefined, code: 'id' }), '');
  });

  const role = defineRole({
    name: 'x',
    description: 'Raises a flag with the name of the host’s kernel.',
    prefix: 'x_',
    vars: {
      type: 'object',
      additionalProperties: false,
      properties: { x_port: { type: 'integer', minimum: 1, default: 80, description: 'Its port.' } },
    },
    steps: [
      async ({ hosts, query, warn }) => {
        const kernels = await query(hosts, {
          name: 'kernel',
          script: sh`uname`,
          parse: ({ stdout }) => stdout,
        });
        warn(`${kernels.size} answered`);
        return ({ name, vars }) => [flag({ name: `${kernels.get(name)}-${vars.x_port}` })];
      },
    ],
  });

  it('runs a role with recorded answers; a host that can’t answer leaves the play', async () => {
    const { titles, warnings } = await layOut(role(), {
      inventory,
      answer: (host, { name }) => (host === 'h1' ? `${name} 6` : null),
    });
    assert.deepEqual(titles, { h1: ['flag kernel 6-80'], h2: [] });
    assert.deepEqual(warnings, ['1 answered']);
  });

  it('fails without a recorded answer', async () => {
    await assert.rejects(layOut(role(), { inventory }), /no recorded answer of h1 for "kernel": uname/);
  });
});
