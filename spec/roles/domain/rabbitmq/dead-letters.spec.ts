import assert from 'node:assert/strict';
import type { GateContext } from '../../../../lib/index.ts';
import { keepsDeadLetters, keepsRetries } from '../../../../roles/domain/rabbitmq/dead-letters/gate.ts';
import { deadLettersHandedOver, movesOf } from '../../../../roles/domain/rabbitmq/dead-letters/handover.ts';
import { lostDeadLetters } from '../../../../roles/domain/rabbitmq/dead-letters/losses.ts';
import { routesOf } from '../../../../roles/domain/rabbitmq/dead-letters/routes.ts';
import type {
  DeadLetters,
  Exchange,
  Source,
} from '../../../../roles/domain/rabbitmq/dead-letters/topology.ts';
import type { QueueHealth } from '../../../../roles/domain/rabbitmq/health/health.ts';
import { deadLetterRefusal } from '../../../../roles/domain/rolling/brokers/phases.ts';
import { leavesDeadLetters } from '../../../../roles/operations/rabbit-leave/gates.ts';
import { context, known } from './nodes.ts';
import { packed } from './packed.ts';
import { a, b, c, health, queue } from './views.ts';

const source = (over: Partial<Source> = {}): Source => ({
  vhost: '/',
  name: 'jobs',
  exchange: '',
  key: 'dead',
  hasTtl: false,
  ...over,
});
const exchange = (
  name: string,
  type: string,
  keys: Readonly<Record<string, string>>,
  alternate: string | null = null,
): Exchange => ({
  vhost: '/',
  name,
  type,
  alternate,
  bindings: Object.entries(keys).map(([to, key]) => ({
    kind: to.startsWith('x') ? 'exchange' : 'queue',
    to,
    key,
  })),
});
const found = (over: Partial<DeadLetters> = {}): DeadLetters => ({
  sources: [source()],
  exchanges: [],
  led: [],
  ...over,
});
const only = (node: string, type: QueueHealth['type'] = 'classic') => ({
  type,
  leader: node,
  members: [node],
  online: [node],
});

describe('the routes of dead letters', () => {
  const targets = (key: string | null, ...exchanges: readonly Exchange[]) =>
    routesOf(found({ sources: [source({ exchange: exchanges[0]?.name ?? '', key })], exchanges }))[0]
      ?.targets;

  it('end in the queues whose bindings can match', () => {
    const direct = exchange('x', 'direct', { one: 'a.b', two: 'c' });
    assert.deepEqual(targets('a.b', direct), ['one']);
    assert.deepEqual(targets(null, direct), ['one', 'two']);
    assert.deepEqual(targets('z', { ...direct, type: 'headers' }), ['one', 'two']);
    const topic = exchange('x', 'topic', { all: '#', star: 'a.*', more: 'a.b.#', short: 'a', other: 'b.#' });
    assert.deepEqual(targets('a.b', topic), ['all', 'star', 'more']);
    assert.deepEqual([targets('dead'), targets(null)], [['dead'], ['jobs']]);
  });

  it('end in the queues that the keys of a source name, through the default exchange', () => {
    const sources = [source({ key: null, boundKeys: ['jobs', 'mail'] })];
    assert.deepEqual(routesOf(found({ sources }))[0]?.targets, ['jobs', 'mail']);
  });

  it('follow other exchanges and alternate ones, also in a circle', () => {
    const circle = [exchange('x', 'fanout', { x2: '' }), exchange('x2', 'fanout', { x: '', one: '' }, 'x3')];
    assert.deepEqual(targets(null, ...circle), ['one']);
    assert.deepEqual(targets(null, ...circle, exchange('x3', 'fanout', { two: '' })), ['one', 'two']);
  });
});

describe('the dead letters that a restart loses', () => {
  const lost = (
    target: Partial<QueueHealth>,
    from: Partial<QueueHealth> = {},
    hasTtl = false,
    node: string = a,
  ) => {
    const queues = [queue({ name: 'jobs', ...from }), queue({ name: 'dead', ...target })];
    return lostDeadLetters(found({ sources: [source({ hasTtl })] }), health({ queues }), [node]).join();
  };

  it('are those for a queue that is away meanwhile', () => {
    assert.equal(
      lost(only(a)),
      'dead letters of jobs would be lost while dead is unavailable: it is only on rabbit@a',
    );
    assert.match(lost(only(a), only(b)), /only on/);
    assert.match(lost({ members: [a, b] }), /only 2 members/);
    assert.match(lost({ type: 'stream' }), /a stream that rabbit@a leads/);
  });

  it('are none if that queue stays, or is not meant to last', () => {
    const stays: readonly Partial<QueueHealth>[] = [
      {},
      only(b),
      { type: 'classic', members: [a, b] },
      { type: 'stream', leader: b },
    ];
    for (const target of [...stays, { ...only(a), durable: false }, { ...only(a), exclusive: true }])
      assert.equal(lost(target), '', JSON.stringify(target));
  });

  it('are none if the source is away too, unless its messages expire before the target is back', () => {
    assert.equal(lost(only(a), only(a), true), '');
    assert.equal(lost(only(a, 'quorum'), only(a, 'quorum')), '');
    assert.match(lost(only(a, 'quorum'), only(a), true), /would be lost/);
  });

  it('is refused on a broker that runs but does not answer, and not on one that is stopped', () => {
    const assess = (stdout: string) => deadLettersHandedOver().assess({ code: 0, stdout, stderr: '' }, []);
    assert.throws(() => assess('TSPLAY-SILENT Error: timeout'), /runs, but does not answer: Error: timeout/);
    assert.deepEqual(assess('').changes, []);
  });
});

describe('the refusal to lose dead letters', () => {
  function cluster(
    target: Partial<QueueHealth>,
    vars: object = {},
    routes: DeadLetters | null = found(),
  ): GateContext {
    const hosts = ['a', 'b', 'c'].map((name) => ({ ...known(name, name, vars), vars: {} }));
    const queues = [queue({ name: 'jobs' }), queue({ name: 'dead', ...target })];
    const said = (host: string, fact: string) =>
      packed(fact === 'routes of dead letters' ? routes : health({ node: `rabbit@${host}`, queues }));
    return {
      ...context(hosts, {}).context,
      query: async (asked, fact) =>
        new Map(asked.map(({ name }) => [name, fact.parse(said(name, fact.name))])),
      moment: 'preflight',
      roles: [],
      next: hosts,
    };
  }

  it('names the unprotected queues with messages before a stop, unless their loss is accepted', async () => {
    const raised = async (leaders: string, vars = {}) => {
      const said: string[] = [];
      const led = (host: string) => (leaders.includes(host) ? [{ vhost: '/', name: `wait-${host}` }] : []);
      await keepsRetries.check({
        ...cluster({}, vars),
        query: async (asked, fact) => new Map(asked.map(({ name }) => [name, fact.parse(packed(led(name)))])),
        raise: (text, code) => void said.push(`${code}: ${text}`),
      });
      return said.join();
    };
    assert.match(await raised('ac'), /^unprotected-retry-queue: .* from wait-a, wait-c .*at-least-once/);
    assert.equal(await raised(''), '');
    assert.equal(await raised('ac', { rabbit_allow_lost_dead_letters: true }), '');
  });

  it('comes before the first host for the last one, once, with the remedy and the option', async () => {
    assert.ok(keepsDeadLetters.at?.includes('preflight'));
    const [reason, next, ...more] = await keepsDeadLetters.check(cluster(only(c)));
    assert.match(reason ?? '', /only on rabbit@c/);
    assert.match(next ?? '', /at-least-once.*-e rabbit_allow_lost_dead_letters=true$/);
    assert.deepEqual(more, []);
    assert.deepEqual(await keepsDeadLetters.check(cluster({})), []);
    assert.deepEqual(
      await keepsDeadLetters.check(cluster(only(c), { rabbit_allow_lost_dead_letters: true })),
      [],
    );
    assert.match((await keepsDeadLetters.check(cluster({}, {}, null))).join(), /could not be read on a/);
  });

  it('fails the restart for changed settings', async () => {
    const given = cluster(only(c));
    const [task] = await deadLetterRefusal(given, given.next);
    assert.throws(() => task?.assess({ code: 0, stdout: '', stderr: '' }, []), { why: /only on rabbit@c/ });
    assert.deepEqual(await deadLetterRefusal(given, given.next.slice(0, 2)), []);
  });

  it('concerns only streams when a broker leaves', async () => {
    assert.equal((await leavesDeadLetters('a').check(cluster({ type: 'stream' }))).length, 2);
    assert.deepEqual(await leavesDeadLetters('a').check(cluster({ members: [a, b] })), []);
  });
});

describe('the handover of queues that get dead letters', () => {
  const led = ['dead', 'jobs', 'other'].map((name) => ({ vhost: '/', name }));
  const sources = [source(), source({ name: 'mail' }), source({ name: 'other', key: null })];

  it('moves only those, each with all its sources', () => {
    assert.deepEqual(movesOf(found({ sources, led })), {
      routes: [['jobs', 'mail'], ['other']],
      moves: [{ vhost: '/', name: 'dead', routes: [0] }],
    });
  });

  it('is a change only on the broker that leads one', () => {
    const changes = (routes: DeadLetters | null) =>
      deadLettersHandedOver()
        .assess(packed(routes), [])
        .changes.map(({ what }) => what);
    assert.deepEqual(changes(found({ sources, led })), ['leader of dead']);
    assert.deepEqual([changes(found({ sources })), changes(null)], [[], []]);
  });
});
