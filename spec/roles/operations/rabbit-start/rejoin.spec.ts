import assert from 'node:assert/strict';
import type { NoVars, PlayError, Reply } from '../../../../lib/index.ts';
import { askBroker } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { stopStaleSide } from '../../../../roles/operations/rabbit-start/rejoin.ts';
import { answer, context, known, running } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';

const nodesOf = (names: readonly string[]) => names.map((name) => `rabbit@${name}`);

/** The tasks of the step, with their hosts. @param sides such as `a bc`, with one letter for each host */
async function stepFor(sides: string, rejoin?: string, stopped = '') {
  const names = [...sides.replaceAll(' ', '')];
  const hosts = names.map((name) => ({ ...known(name, '192.0.2.1'), vars: {} }));
  const reply = (name: string, fact: string): Reply => {
    if (fact !== askBroker.name)
      return packed(stopped.includes(name) ? null : { members: [], connected: [] }, `node=rabbit@${name}\n`);
    const own = [...(sides.split(' ').find((side) => side.includes(name)) ?? '')];
    const partitions = nodesOf(names.filter((other) => !own.includes(other)));
    return answer(running(name, { members: nodesOf(names), up: nodesOf(own), partitions }));
  };
  const made = context<NoVars>(
    hosts,
    {},
    {
      query: async (asked, fact) =>
        new Map(asked.map(({ name }) => [name, fact.parse(reply(name, fact.name))])),
    },
  );
  const layout = await stopStaleSide(made.context, rejoin);
  const tasks = hosts.flatMap((host) => layout(host));
  return { tasks: tasks.map(({ title, options }) => `${options.on}: ${title}`), warnings: made.warnings };
}

const refusedWith = (next: RegExp) => (error: PlayError) => next.test(error.next ?? '');

describe('start-cluster.ts on a split cluster', () => {
  it('refuses, and names the smaller side', async () => {
    await assert.rejects(stepFor('a bc'), refusedWith(/--rejoin a moves/));
  });

  it('never restarts the larger side, or only a part of the stale one', async () => {
    for (const hosts of ['b', 'b,c', 'a,b'])
      await assert.rejects(stepFor('a bc', hosts), refusedWith(/--rejoin a /));
    await assert.rejects(stepFor('abc de', 'd'), refusedWith(/--rejoin d,e /));
    await assert.rejects(stepFor('a bc', 'x'), refusedWith(/choose from a, b, c/));
  });

  it('stops no stale broker before all have moved their messages', async () => {
    const { tasks } = await stepFor('abc de', 'd, e');
    assert.deepEqual(
      tasks.map((task) => task.split(' ', 2).join(' ')),
      ['d: close', 'e: close', 'd: move', 'e: move', 'd: stop', 'e: stop'],
    );
    assert.match(tasks[2] ?? '', /to rabbit@a$/);
  });

  it('lets the operator choose between sides of the same size', async () => {
    await assert.rejects(stepFor('a b'), refusedWith(/--rejoin b moves.*--rejoin a keeps/));
    assert.match((await stepFor('a b', 'a')).tasks.join(), /a: move .* to rabbit@b,a: stop/);
  });

  it('only starts brokers if the stale side has stopped, or if there is none', async () => {
    assert.deepEqual((await stepFor('a bc', undefined, 'a')).tasks, []);
    assert.deepEqual(await stepFor('abc', 'a'), {
      tasks: [],
      warnings: ['the cluster is not split, so rejoin restarts nothing'],
    });
  });
});
