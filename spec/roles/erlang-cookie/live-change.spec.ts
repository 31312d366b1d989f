import assert from 'node:assert/strict';
import type { GateContext } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { reachesAllMembers } from '../../../roles/erlang-cookie/live-change.ts';
import { answer, down, known, running } from '../domain/rabbitmq/nodes.ts';

const names = ['a', 'b', 'c'];
const members = names.map((name) => `rabbit@${name}`);
const NEW = 'NEWCOOKIE0123456789NEWCOOKIE';

interface Given {
  readonly cookies?: Readonly<Record<string, string>>;
  readonly nodes?: Readonly<Record<string, Snapshot>>;
  readonly inRun?: readonly string[];
  readonly erlang_cookie?: string;
  /** Hosts whose broker accepts the new cookie. */
  readonly accepting?: readonly string[];
}

async function reasons({ cookies = {}, nodes, inRun = names, accepting = [], ...vars }: Given) {
  const hosts = names.map((name) => known(name, '192.0.2.11', { erlang_cookie: NEW, ...vars }));
  const brokers = nodes ?? Object.fromEntries(names.map((name) => [name, running(name, { members })]));
  const replies: Readonly<Record<string, (host: string) => string>> = {
    'state of the broker': (host) => answer(brokers[host] ?? down(host)).stdout,
    'value of the Erlang cookie': (host) => cookies[host] ?? 'OLD',
    'whether the broker has the new Erlang cookie already': (host) => (accepting.includes(host) ? 'yes' : ''),
  };
  const query: GateContext['query'] = async (asked, fact) =>
    new Map(
      asked
        .filter(({ name }) => name in brokers)
        .map(({ name }) => {
          const stdout = replies[fact.name]?.(name) ?? '';
          return [name, fact.parse({ code: 0, stdout, stderr: '' })];
        }),
    );
  const next = hosts.filter(({ name }) => inRun.includes(name));
  const context: Partial<GateContext> = { playHosts: hosts, next, query };
  return reachesAllMembers.check(context as GateContext);
}

describe('the preflight of erlang-cookie', () => {
  it('accepts a new cookie for all members, and any cookie for single brokers', async () => {
    assert.deepEqual(await reasons({}), []);
    const single = Object.fromEntries(names.map((name) => [name, running(name)]));
    assert.deepEqual(await reasons({ nodes: single, inRun: ['a'] }), []);
  });

  it('refuses a new cookie that an unreachable member would miss', async () => {
    const nodes = { a: running('a', { members }), b: running('b', { members }) };
    const [reason = '', ...more] = await reasons({ nodes });
    assert.match(reason, /would not reach rabbit@c,.*all hosts.*remove erlang_cookie/);
    assert.deepEqual(more, []);
  });

  it('lets a single member get the cookie of the others', async () => {
    assert.deepEqual(await reasons({ cookies: { b: NEW, c: NEW }, inRun: ['a'] }), []);
  });

  it('refuses a running member that accepts no cookie, and names both ways out', async () => {
    const deaf: Snapshot = { ...down('a', members), unit: 'active' };
    const nodes = { a: deaf, b: running('b', { members }), c: running('c', { members }) };
    const [reason = '', ...more] = await reasons({ nodes });
    assert.match(reason, /rabbit@a runs, but accepts neither.*remove erlang_cookie.*systemctl stop/);
    assert.deepEqual(more, []);
    assert.deepEqual(await reasons({ nodes, accepting: ['a'] }), []);
    const stopped = { ...nodes, a: down('a', members) };
    assert.deepEqual(await reasons({ nodes: stopped }), [], 'a stopped broker reads the file when it starts');
  });
});
