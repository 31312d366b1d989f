import assert from 'node:assert/strict';
import type { Gate, GateContext } from '../../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../../lib/run/prepare/steps/handoffs.ts';
import { SILENT } from '../../../../../roles/domain/rabbitmq/erlang/evaluate.ts';
import { readCookie } from '../../../../../roles/domain/rabbitmq/membership/cookie.ts';
import { completeCluster, oneCluster } from '../../../../../roles/domain/rabbitmq/membership/one-cluster.ts';
import type { Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { answer, down, known as knownHost, running, user } from '../nodes.ts';

const [a, b, c, x] = ['rabbit@a', 'rabbit@b', 'rabbit@c', 'rabbit@x'];
const [canJoin, complete, completeAfter] = oneCluster as readonly [Gate, Gate, Gate];

interface Case {
  readonly vars?: Readonly<Record<string, unknown>>;
  /** Hosts of this run, all by default. */
  readonly next?: readonly string[];
  /** Hosts of the play that do not answer. */
  readonly silent?: readonly string[];
}

function contextOf(
  nodes: () => Readonly<Record<string, Snapshot>>,
  { vars = {}, next, silent = [] }: Case = {},
): { readonly context: GateContext; asked(): number } {
  let asked = 0;
  // Like a session: equal facts are asked once, unless they have to be fresh.
  const known = new Set<string>();
  const hosts = [...Object.keys(nodes()), ...silent].sort().map((name) => knownHost(name, name, vars));
  return {
    asked: () => asked,
    context: {
      moment: 'before',
      ...handoffContext(new Handoffs()),
      check: false,
      roles: ['rabbit-join'],
      playHosts: hosts,
      next: hosts.filter(({ name }) => next === undefined || next.includes(name)),
      group: () => hosts,
      query: async (all, { script, fresh, parse }) => {
        if (fresh || !known.has(script.reveal())) asked += 1;
        known.add(script.reveal());
        return new Map(
          all.flatMap(({ name }) => {
            const node = nodes()[name];
            return node ? [[name, parse(answer(node))] as const] : [];
          }),
        );
      },
    },
  };
}

const refusals = async (nodes: Readonly<Record<string, Snapshot>>, given?: Case) =>
  canJoin.check(contextOf(() => nodes, given).context);
const data = { queues: 2, users: [user('guest', 'guest'), user('app', 'x')] };
const blank = { a: running('a'), b: down('b', [], 0, false) };

describe('the gate before brokers join one cluster', () => {
  it('holds for new hosts, one host with data, members, and hosts that don’t answer', async () => {
    assert.deepEqual(await refusals({ ...blank, c: running('c') }), []);
    assert.deepEqual(await refusals({ ...blank, c: running('c', data) }), []);
    const pair = { members: [a, b] };
    assert.deepEqual(await refusals({ a: running('a', pair), b: down('b', [a, b], 9), c: running('c') }), []);
    assert.deepEqual(await refusals({}, { silent: ['a', 'b'] }), []);
  });

  it('ignores stopped brokers that may have no data', async () => {
    assert.deepEqual(await refusals({ a: running('a', data), b: down('b', [b]), c: running('c') }), []);
    // With Khepri, the disk of a member does not show the membership.
    const pair = { members: [a, b], up: [a] };
    assert.deepEqual(await refusals({ a: running('a', pair), b: down('b', [b], 4) }), []);
  });

  it('refuses two brokers with data, and lists the options, loss of data last', async () => {
    const [what = '', seed = '', move = '', loss = '', ...more] = await refusals({
      a: running('a', data),
      b: running('b'),
      c: down('c', [c], 3),
    });
    assert.match(
      what,
      /^a \(a standalone node with 2 queues, 1 user\) and c \(not running, with 3 queues on disk\)/,
    );
    assert.match(seed, /rabbit_seed: a or rabbit_seed: c$/);
    assert.match(move, /remove that host from the group/);
    assert.match(loss, /lost: -e '\{"rabbit_allow_data_loss": \["a"\]\}' or -e .*\["c"\]/);
    assert.deepEqual(more, []);
  });

  it('refuses the second one also with rabbit_seed, unless its data may be destroyed', async () => {
    const two = { a: running('a', data), b: running('b'), c: running('c', data) };
    const named = { vars: { rabbit_seed: 'c' } };
    const [what = '', ...ways] = await refusals(two, named);
    assert.match(what, /^c \(.*\) and a \(.*\) are separate clusters/);
    assert.ok(!ways.join().includes('rabbit_seed'));
    const allowed = { rabbit_seed: 'c', rabbit_allow_data_loss: ['a'] };
    assert.deepEqual(await refusals(two, { vars: allowed }), []);
    // A host that is not part of the run does not matter.
    assert.deepEqual(await refusals(two, { ...named, next: ['b', 'c'] }), []);
  });

  it('refuses a broker with data next to a cluster, and a member of another cluster', async () => {
    const pair = { members: [a, b] };
    const two = { a: running('a', pair), b: running('b', pair) };
    assert.match(
      (await refusals({ ...two, c: running('c', data) }))[0] ?? '',
      /^a \(a cluster of 2 nodes\) and c/,
    );
    assert.match(
      (await refusals({ ...two, c: running('c', { members: [c, x] }) }))[0] ?? '',
      /^c is a member of another cluster \(a cluster with rabbit@x\)/,
    );
    const named = { vars: { rabbit_seed: 'c' } };
    assert.equal((await refusals({ ...two, c: running('c', data) }, named)).length, 2, 'a and b are foreign');
  });

  it('refuses a node that the cluster has forgotten while its disk has queues, and names the option', async () => {
    const pair = { members: [a, b] };
    const back = (stored: number) => ({
      a: running('a', pair),
      b: running('b', pair),
      c: down('c', [a, b, c], stored),
    });
    assert.deepEqual(await refusals(back(0)), []);
    const [what = '', join = '', ...more] = await refusals(back(2));
    assert.match(what, /^the cluster has forgotten the node of c, which still has 2 queues or replicas/);
    assert.match(join, /-e '\{"rabbit_allow_data_loss": \["c"\]\}'; its data directory is moved aside/);
    assert.equal(more.length, 1);
    assert.deepEqual(await refusals(back(2), { vars: { rabbit_allow_data_loss: ['c'] } }), []);
  });

  it('refuses to join a stopped founding node that is not part of the run', async () => {
    const [reason = ''] = await refusals({ ...blank, c: down('c', [c], 1) }, { next: ['a', 'b'] });
    assert.match(reason, /^seed node c is stopped and excluded from this run/);
    assert.deepEqual(await refusals({ ...blank, c: down('c', [c], 1) }), []);
  });
});

describe('the gates for a complete cluster', () => {
  const three = { members: [a, b, c] };
  const all = { a: running('a', three), b: running('b', three), c: running('c', three) };
  const odd = { ...all, c: running('c', { ...three, users: [user('guest', 'old')] }) };
  const stopped = {
    a: running('a', { ...three, up: [a, b] }),
    b: running('b', { ...three, up: [a, b] }),
    c: down('c', [a, b, c]),
  };

  it('are a preflight, run before and after the play, and wait up to a minute after it', () => {
    assert.deepEqual(
      oneCluster.map(({ at, within = 0 }) => [at, within]),
      [
        [['preflight', 'before'], 0],
        [['preflight', 'before'], 10],
        [['after'], 60],
      ],
    );
  });

  it('share one fact before the play, and read it again after a problem', async () => {
    const good = contextOf(() => all);
    assert.deepEqual([await canJoin.check(good.context), await complete.check(good.context)], [[], []]);
    assert.equal(good.asked(), 1);
    let now: Readonly<Record<string, Snapshot>> = odd;
    const { context } = contextOf(() => now);
    assert.match((await completeAfter.check(context)).join(), /password of guest/);
    now = all;
    assert.deepEqual(await completeAfter.check(context), []);
  });

  it('ignore stopped nodes that the run starts, but not after it', async () => {
    assert.deepEqual(await complete.check(contextOf(() => stopped).context), []);
    const limited = contextOf(() => stopped, { next: ['a'] });
    assert.match((await complete.check(limited.context)).join(), /rabbit@c is a member but does not run/);
    const after = { ...contextOf(() => stopped).context, moment: 'after', next: [] } as const;
    assert.match((await completeAfter.check(after)).join(), /rabbit@c is a member but does not run/);
  });

  it('refuse a stopped member before a change of the whole cluster, unless rabbit-join runs first', async () => {
    const [now] = completeCluster as readonly [Gate, Gate];
    assert.deepEqual(now.at, ['before']);
    const { context } = contextOf(() => stopped);
    assert.deepEqual(await now.check(context), []);
    assert.deepEqual(await now.check({ ...context, roles: ['ha-policy'] }), [
      'rabbit@c is a member but does not run: ts-play start-cluster.ts -i INVENTORY starts it',
    ]);
  });

  it('let only erlang-cookie run while a broker is silent because of its cookie file', async () => {
    const { context } = contextOf(() => stopped);
    const reasons = (role: string, cookieOfC: string) => {
      const query: GateContext['query'] = async (hosts, fact) => {
        const replyOf = (name: string) => {
          const reply = answer(stopped[name as keyof typeof stopped]);
          if (fact.name === readCookie.name) return { ...reply, stdout: name === 'c' ? cookieOfC : 'SHARED' };
          return name === 'c' ? { ...reply, stdout: `${reply.stdout}\n${SILENT}` } : reply;
        };
        return new Map(hosts.map(({ name }) => [name, fact.parse(replyOf(name))]));
      };
      return complete.check({ ...context, query, roles: [role] });
    };
    assert.deepEqual(await reasons('erlang-cookie', 'OTHER'), []);
    assert.match((await reasons('ha-policy', 'OTHER')).join(), /--role erlang-cookie repairs it/);
    assert.match((await reasons('erlang-cookie', 'SHARED')).join(), /runs, but does not answer/);
  });

  it('let erlang-cookie run while a broker cannot finish its boot because of its cookie file', async () => {
    const nodes = { ...stopped, c: { ...stopped.c, unit: 'activating' } };
    const { context } = contextOf(() => nodes);
    const reasons = (cookieOfC: string) => {
      const query: GateContext['query'] = async (hosts, fact) => {
        if (fact.name !== readCookie.name) return context.query(hosts, fact);
        const replyOf = (name: string) => ({
          code: 0,
          stderr: '',
          stdout: name === 'c' ? cookieOfC : 'SHARED',
        });
        return new Map(hosts.map(({ name }) => [name, fact.parse(replyOf(name))]));
      };
      return complete.check({ ...context, query, roles: ['erlang-cookie'] });
    };
    assert.deepEqual(await reasons('OTHER'), []);
    assert.match((await reasons('SHARED')).join(), /^the broker of c is starting: wait/);
  });

  it('ignore a host that does not answer', async () => {
    const { c: _, ...rest } = stopped;
    assert.deepEqual(await completeAfter.check(contextOf(() => rest, { silent: ['c'] }).context), []);
  });
});
