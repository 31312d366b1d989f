import assert from 'node:assert/strict';
import type { NoVars, RoleHost, StepContext } from '../../../../lib/index.ts';
import { rabbitGrow } from '../../../../roles/operations/rabbit-grow/index.ts';
import { context, known } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { a, b, c, health } from '../../domain/rabbitmq/views.ts';

const hosts = ['a', 'b', 'c'].map((name): RoleHost<NoVars> => ({ ...known(name, name), vars: {} }));
const ALL = [a, b, c];

/** The titles of the tasks for the new host c, if the queues have these leaders. */
async function titles(leaders: readonly string[], { rebalance = true, check = false, running = 'abc' } = {}) {
  const queues = leaders.map((leader, i) => ({ vhost: '/', name: `q${i}`, type: 'quorum', leader }));
  const answers = (host: string): Readonly<Record<string, object>> => ({
    "the cluster's health": health({ node: `rabbit@${host}`, running: running.includes(host) }),
    'leaders of the queues': {
      ...{ members: ALL, serving: ALL, deadLetters: { sources: [], exchanges: [], led: [] } },
      queues: queues.map((each) => ({ ...each, candidates: ALL })),
    },
  });
  const query: StepContext<NoVars>['query'] = async (on, fact) =>
    new Map(on.map(({ name }) => [name, fact.parse(packed(answers(name)[fact.name]))]));
  const made = context(hosts, {}, { query, check, group: () => [] }).context;
  const all: string[] = [];
  for (const step of rabbitGrow({ node: 'c', rebalance }).steps) {
    const layout = await step(made);
    all.push(...hosts.flatMap((host) => layout?.(host) ?? []).map(({ title }) => title));
  }
  return all.join('; ');
}

describe('the operation rabbit-grow', () => {
  it('balances the leaders after the members are in sync, if the new node leads none', async () => {
    assert.match(await titles([a, a, a]), /members.*in sync; balance the queue leaders$/);
    assert.match(await titles([a, a, a], { check: true }), /members on rabbit@c; balance the queue leaders$/);
    assert.match(await titles([a, b]), /in sync$/);
    assert.match(await titles([a, a, a, c]), /in sync$/);
    assert.match(await titles([a, a, a], { rebalance: false }), /in sync$/);
  });

  it('fails without the new broker or an old one, except in check mode', async () => {
    await assert.rejects(titles([], { running: 'ab' }), /the broker of c does not run/);
    await assert.rejects(titles([], { running: 'c' }), /no other broker runs/);
    assert.equal(await titles([], { running: 'ab', check: true }), '');
  });
});
