import assert from 'node:assert/strict';
import type { Fact, NoVars, Reply, RoleHost } from '../../../../lib/index.ts';
import type { Health } from '../../../../roles/domain/rabbitmq/health/health.ts';
import { rabbitForget } from '../../../../roles/operations/rabbit-forget/index.ts';
import type { Params } from '../../../../roles/operations/rabbit-forget/params.ts';
import { context, known } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';

/** The task types of each host if these brokers run and the third is lost. */
async function tasksOf(
  views: Readonly<Record<string, Health>>,
  given: Partial<Params> = {},
  store = 'mnesia',
  silent = '',
) {
  const hosts: readonly RoleHost<NoVars>[] = ['a', 'b'].map((name) => ({
    ...known(name, '192.0.2.1'),
    vars: {},
  }));
  const disk = (name: string): Reply => ({
    code: 0,
    stdout: `node=rabbit@${name}\nstore=${store}\nunit=active\n${name === silent ? 'TSPLAY-SILENT' : packed(views[name] ? { members: [a, b, c], connected: views[name].up } : null).stdout}\nmembers={['${a}','${b}','${c}'],['${a}','${b}','${c}']}.`,
    stderr: '',
  });
  const query = async <T>(of: readonly { readonly name: string }[], question: Fact<T>) =>
    new Map(
      of.flatMap(({ name }) => {
        const view = views[name];
        const reply = question.name === "the cluster's health" ? view && packed(view) : disk(name);
        return reply === undefined ? [] : [[name, question.parse(reply)] as const];
      }),
    );
  const layout = await rabbitForget({ node: c, ...given }).steps[0]?.({
    ...context(hosts, {}).context,
    query,
  });
  assert.ok(layout);
  return Object.fromEntries(hosts.map((host) => [host.name, layout(host).map(({ type }) => type)]));
}

const SAVED = 'rabbit-definitions-saved';

describe('the operation rabbit-forget', () => {
  const lost = { up: [a, b] };

  it('acts on no host while another broker runs and does not answer', async () => {
    await assert.rejects(tasksOf({}, { offline: true }, 'mnesia', 'b'), /rabbit@b runs, but does not answer/);
  });

  it('saves the definitions, removes the queue members of a lost node, then forgets it, on one running broker', async () => {
    const views = { a: health(lost), b: health({ node: b, ...lost }) };
    assert.deepEqual(await tasksOf(views), {
      a: [SAVED, SAVED, 'without-members', 'rabbit-forgotten'],
      b: [],
    });
    assert.deepEqual(await tasksOf({ b: health({ node: b, ...lost }) }), {
      a: [],
      b: [SAVED, 'without-members', 'rabbit-forgotten'],
    });
  });

  it('refuses to forget a node that runs according to the others', async () => {
    await assert.rejects(tasksOf({ a: health() }), /rabbit@c runs, and only a stopped node can be forgotten/);
  });

  it('refuses to lose queues that only the lost node has, unless this is allowed', async () => {
    for (const type of ['quorum', 'stream', 'classic'] as const) {
      const views = { a: health({ ...lost, queues: [queue({ type, members: [c], online: [] })] }) };
      await assert.rejects(tasksOf(views), /q would be lost: only rabbit@c has it/);
      assert.equal((await tasksOf(views, { queues: true })).a?.length, 3);
    }
  });

  it('needs a running broker, or the option offline', async () => {
    await assert.rejects(tasksOf({}), /so no node can forget it/);
    assert.deepEqual(await tasksOf({}, { offline: true }), {
      a: ['service', 'rabbit-forgotten-offline'],
      b: [],
    });
    await assert.rejects(
      tasksOf({ a: health(lost) }, { offline: true }),
      /rabbit@a runs, so rabbit@c can't be forgotten offline/,
    );
  });

  it('refuses every node with Khepri while no majority runs, with and without the option offline', async () => {
    const alone = { a: health({ members: [a, b, c], up: [a] }) };
    for (const offline of [true, false])
      for (const node of [c, 'rabbit@d'])
        for (const views of [{}, alone])
          await assert.rejects(
            tasksOf(views, { offline, node }, 'khepri'),
            /can't be forgotten now, not even offline: .*Khepri/,
          );
    const pair = { a: health(lost), b: health({ node: b, ...lost }) };
    assert.equal((await tasksOf(pair, {}, 'khepri')).a?.length, 4);
  });
});
