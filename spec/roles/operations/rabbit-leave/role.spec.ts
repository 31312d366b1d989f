import assert from 'node:assert/strict';
import type { Fact, Layout, NoVars, PlayError, RoleHost } from '../../../../lib/index.ts';
import type { Health } from '../../../../roles/domain/rabbitmq/health/health.ts';
import type { Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { rabbitLeave } from '../../../../roles/operations/rabbit-leave/index.ts';
import { statesOf } from '../../../resources.ts';
import { answer, appStopped, context, down, known, running } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';

const leave = rabbitLeave({ node: 'c' });
const hosts: readonly RoleHost<NoVars>[] = ['a', 'b'].map((name) => ({
  ...known(name, '192.0.2.11'),
  vars: {},
}));
const views = { a: health(), b: health({ node: b }) };

/** The task types of each host, with the host they run on. */
async function resultOf(
  leaving: Snapshot | undefined,
  state: Readonly<Record<string, Health>> = views,
  check = false,
  later?: Readonly<Record<string, Health>>,
  remaining = hosts,
) {
  const asked = context(hosts, {}, { check });
  const queryOf =
    (seen: typeof state) =>
    async <T>(of: readonly { readonly name: string }[], question: Fact<T>) =>
      new Map(
        of.flatMap(({ name }) => {
          const view = seen[name];
          const text = view && packed(view).stdout;
          const stdout = name === 'c' ? leaving && answer(leaving).stdout : text;
          return stdout === undefined
            ? []
            : [[name, question.parse({ code: 0, stdout, stderr: '' })] as const];
        }),
      );
  const layouts: Layout<NoVars>[] = [];
  // The second step may see queues that clients declared during the first one.
  for (const [i, step] of leave.steps.entries()) {
    const views = i === 0 ? state : (later ?? state);
    const own = i === 0 ? hosts : remaining;
    layouts.push(await step({ ...asked.context, hosts: own, group: () => [], query: queryOf(views) }));
  }
  const made = hosts.map((host) => [host.name, layouts.flatMap((layout) => layout(host))] as const);
  const tasks = Object.fromEntries(
    made.map(([name, all]) => [
      name,
      all.map(({ type, options: { on } }) => (on === undefined ? type : `${type} on ${on}`)),
    ]),
  );
  return { tasks, made: new Map(made), warnings: asked.warnings };
}

describe('the operation rabbit-leave', () => {
  /** Before the first change, on two of the remaining hosts. */
  const saved = ['rabbit-definitions-saved on a', 'rabbit-definitions-saved on b'];
  const removed = ['members-kept', 'without-members', 'rabbit-forgotten'];
  const reset = ['rabbit-reset on c', 'rabbit-stopped on c', 'service on c'];

  it('removes a running node through one of the remaining brokers, in order', async () => {
    const { tasks, warnings } = await resultOf(running('c', { members: [a, b, c], up: [a, b, c] }));
    assert.deepEqual(tasks, {
      a: [
        ...saved,
        'members-kept',
        'rabbit-dead-letters-handed-over on c',
        'rabbit-maintenance on c',
        'without-members',
        'rabbit-app-stopped on c',
        'rabbit-forgotten',
        ...reset,
      ],
      b: [],
    });
    assert.deepEqual(warnings, []);
  });

  it('waits for the replacement members if the node has queue members', async () => {
    const leaving = running('c', { members: [a, b, c], up: [a, b, c] });
    const held = { a: health({ queues: [queue()] }), b: health({ node: b }) };
    assert.deepEqual((await resultOf(leaving, held)).tasks.a?.slice(2, 7), [
      'members-kept',
      'until',
      'until',
      'rabbit-dead-letters-handed-over on c',
      'rabbit-maintenance on c',
    ]);
    assert.ok(
      !(await resultOf(leaving, held, true)).tasks.a?.includes('until'),
      'check mode waits for nothing',
    );
  });

  it('keeps the node if a client has declared a queue on it in the meantime, and shows how to allow the loss', async () => {
    const leaving = running('c', { members: [a, b, c], up: [a, b, c] });
    const late = queue({ name: 'late', type: 'classic', leader: c, members: [c], online: [c] });
    const { tasks, made } = await resultOf(leaving, views, false, { a: health({ queues: [late] }) });
    assert.deepEqual(tasks.a, [
      ...saved,
      'members-kept',
      'rabbit-dead-letters-handed-over on c',
      'rabbit-maintenance on c',
      'rabbit-maintenance-ended on c',
      'requirement',
    ]);
    const names = made.get('a')?.flatMap((task) => Object.keys(statesOf(task))) ?? [];
    assert.equal(new Set(names).size, names.length, 'no two tasks manage the same thing');
    assert.throws(
      () => made.get('a')?.at(-1)?.assess({ code: 0, stdout: '', stderr: '' }, []),
      (error: PlayError) => /classic queue late is on rabbit@c.*{"lose":\["late"\]}/.test(error.why ?? ''),
    );
  });

  it('ends if the host that prepares the removal has failed: no other host removes the node', async () => {
    const leaving = running('c', { members: [a, b, c], up: [a, b, c] });
    const { tasks } = await resultOf(leaving, views, false, undefined, hosts.slice(1));
    assert.deepEqual(tasks['b'], []);
  });

  it('uses a running broker', async () => {
    const { tasks } = await resultOf(down('c', [a, b, c]), { b: health({ node: b, up: [a, b] }) });
    assert.deepEqual(tasks, { a: [], b: ['rabbit-definitions-saved on b', ...removed, ...reset] });
    await assert.rejects(resultOf(down('c', [a, b, c]), {}), /none of the remaining brokers answers/);
    assert.deepEqual((await resultOf(down('c', [a, b, c]), {}, true)).tasks, { a: [], b: [] });
  });

  it('skips maintenance mode if the version has none', async () => {
    const old = running('c', { members: [a, b, c], up: [a, b, c], version: '3.8.5' });
    assert.ok(!(await resultOf(old)).tasks.a?.join().includes('maintenance'));
  });

  it('forgets a lost node, and warns what to do when its host is back', async () => {
    const { tasks, warnings } = await resultOf(undefined, { ...views, a: health({ up: [a, b] }) });
    assert.deepEqual(tasks.a, [...saved, ...removed]);
    assert.match(warnings.join(), /c can't be reached: when it is back, run this again/);
  });

  it('continues after a killed run', async () => {
    const left = { members: [a, b], up: [a, b] };
    const after = { a: health(left), b: health({ node: b, ...left }) };
    for (const half of [appStopped('c', [a, b, c]), down('c', [a, b, c]), appStopped('c'), down('c')]) {
      assert.deepEqual((await resultOf(half, after)).tasks.a, ['rabbit-forgotten', ...reset]);
    }
  });

  it('does not change a standalone broker', async () => {
    const left = { members: [a, b], up: [a, b] };
    const after = { a: health(left), b: health({ node: b, ...left }) };
    const { tasks, warnings } = await resultOf(running('c'), after);
    assert.deepEqual(tasks.a, ['rabbit-forgotten']);
    assert.match(warnings.join(), /a standalone broker, which is not changed/);
  });

  it('refuses a play with the leaving host', () => {
    const wrong = [...hosts, { ...known('c', '192.0.2.13'), vars: {} }];
    assert.throws(
      () => leave.validate(wrong, { playHosts: wrong, group: () => [] }),
      /c is the host to remove/,
    );
    leave.validate(hosts, { playHosts: hosts, group: () => [] });
  });
});
