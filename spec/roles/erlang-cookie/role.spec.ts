import assert from 'node:assert/strict';
import { type RoleHost, Secret, type StepContext, secret, type Task } from '../../../lib/index.ts';
import { askBootedBroker, askBroker, type Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/cookie.ts';
import { erlangCookie } from '../../../roles/erlang-cookie/index.ts';
import { statesOf } from '../../resources.ts';
import { answer, defaultsOf, down, known, running } from '../domain/rabbitmq/nodes.ts';

const { definition } = erlangCookie;

function host(name: string, vars: Partial<Vars> = {}): RoleHost<Vars> {
  const defaults = defaultsOf(definition.vars.properties) as unknown as Vars;
  return { ...known(name, '192.0.2.11'), vars: { ...defaults, ...vars } };
}

/** The answer of a host to a query for its broker or its cookie. */
const answerOf = (fact: string, cookie: string, node: Snapshot) =>
  [askBroker.name, askBootedBroker.name].includes(fact)
    ? answer(node)
    : { code: 0, stdout: cookie, stderr: '' };

/** The tasks of each host, given the cookies and brokers of the hosts. Brokers are empty by default. */
async function layout(
  hosts: readonly RoleHost<Vars>[],
  held: Readonly<Record<string, string | undefined>>,
  nodes: Readonly<Record<string, Snapshot>> = {},
) {
  const context: Partial<StepContext<Vars>> = {
    hosts,
    playHosts: hosts,
    warn: () => {},
    handOff: () => {},
    query: async (queried, { parse, name: fact }) =>
      new Map(
        queried
          .filter(({ name }) => name in held)
          .map(({ name }) => {
            const node = nodes[name] ?? down(name, [], 0, false);
            return [name, parse(answerOf(fact, held[name] ?? '', node))] as const;
          }),
      ),
  };
  const [step] = definition.steps;
  assert.ok(step);
  const lay = await step(context as StepContext<Vars>);
  return (name: string) => lay(hosts.find((each) => each.name === name) ?? host(name));
}

const wanted = (tasks: readonly Task[]) =>
  Object(
    statesOf(tasks.find(({ type }) => type === 'erlang-cookie'))['file /var/lib/rabbitmq/.erlang.cookie'],
  ).content;
const fingerprint = (value: string) => secret(value).fingerprint();

describe('the role erlang-cookie', () => {
  it('sets the configured cookie on all hosts, otherwise the chosen one', async () => {
    const given = [host('a', { erlang_cookie: secret('GIVEN-0123456789abcdefgh') }), host('b')];
    const one = await layout(given, { a: 'A-0123456789abcdefgh\n', b: 'B-0123456789abcdefgh' });
    assert.equal(wanted(one('a')), fingerprint('GIVEN-0123456789abcdefgh'));
    assert.equal(wanted(one('b')), fingerprint('GIVEN-0123456789abcdefgh'));
    const other = await layout([host('a'), host('b')], {
      a: 'A-0123456789abcdefgh\n',
      b: 'B-0123456789abcdefgh',
    });
    assert.equal(wanted(other('b')), fingerprint('A-0123456789abcdefgh'));
    const named = { erlang_cookie_seed: 'b' };
    const third = await layout([host('a', named), host('b', named)], {
      a: 'A-0123456789abcdefgh',
      b: 'B-0123456789abcdefgh',
    });
    assert.equal(wanted(third('a')), fingerprint('B-0123456789abcdefgh'));
  });

  it('sets the cookie of the host with data on empty hosts, unless a variable selects another one', async () => {
    const hosts = [host('a'), host('b'), host('c')];
    const held = { a: 'A-0123456789abcdefgh', b: 'A-0123456789abcdefgh', c: 'C-0123456789abcdefgh' };
    const nodes = { c: running('c', { queues: 1 }) };
    assert.equal(wanted((await layout(hosts, held, nodes))('a')), fingerprint('C-0123456789abcdefgh'));
    const seeded = hosts.map(({ name }) => host(name, { erlang_cookie_seed: 'a' }));
    assert.equal(wanted((await layout(seeded, held, nodes))('c')), fingerprint('A-0123456789abcdefgh'));
    const given = hosts.map(({ name }) => host(name, { erlang_cookie: secret('GIVEN-0123456789abcdefgh') }));
    assert.equal(wanted((await layout(given, held, nodes))('c')), fingerprint('GIVEN-0123456789abcdefgh'));
  });

  it('installs the broker first unless erlang_install is false, and writes the cookie for root with erlang_cookie_root', async () => {
    const hosts = [host('a', { erlang_install: false }), host('b', { erlang_cookie_root: true })];
    const tasks = await layout(hosts, { a: 'A' });
    assert.deepEqual(
      tasks('a').map(({ type }) => type),
      ['erlang-cookie'],
    );
    assert.deepEqual(
      tasks('b').map(({ title }) => title),
      [
        'package rabbitmq-server',
        'Erlang cookie /var/lib/rabbitmq/.erlang.cookie',
        'file /root/.erlang.cookie',
      ],
    );
    assert.ok(!JSON.stringify(tasks('b').map(({ resources }) => resources)).includes('"A"'));
  });

  it('writes the cookie before it installs the package, which starts the broker immediately', async () => {
    const hosts = [host('a'), host('b'), host('c', { erlang_install: false })];
    const tasks = await layout(hosts, { a: 'A', b: 'missing', c: 'missing' });
    const types = (name: string) => tasks(name).map(({ type }) => type);
    assert.deepEqual(types('a'), ['package', 'erlang-cookie']);
    assert.deepEqual(types('b'), ['erlang-cookie-early', 'package', 'erlang-cookie']);
    assert.deepEqual(types('c'), ['erlang-cookie']);
  });

  it('refuses an erlang_cookie_seed that is not a host of the play', () => {
    const hosts = [host('a', { erlang_cookie_seed: 'hadoop9' })];
    assert.throws(
      () => definition.validate?.(hosts, { playHosts: hosts, group: () => [] }),
      /hadoop9, which is not a host of this play/,
    );
  });

  it('treats the cookies of hosts as secrets', async () => {
    const seen: unknown[] = [];
    const [step] = definition.steps;
    const context: Partial<StepContext<Vars>> = {
      hosts: [host('a')],
      playHosts: [host('a')],
      warn: () => {},
      handOff: () => {},
      query: async (_, { parse, name }) => {
        const value = parse(answerOf(name, 'C00KIE\n', running('a')));
        if (name !== askBroker.name) seen.push(value);
        return new Map([['a', value]]);
      },
    };
    await step?.(context as StepContext<Vars>);
    assert.ok(seen[0] instanceof Secret);
    assert.equal(seen[0].reveal(), 'C00KIE');
  });
});
