import assert from 'node:assert/strict';
import { definitionsOf, variableOf } from '../../../roles/domain/rabbitmq/erlang/program.ts';
import { clientWatchdogType } from '../../../roles/rabbit-config/failover/client-watchdog.ts';
import { erl } from '../domain/rabbitmq/erlang/erl.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';

/** Evaluates Erlang in which `F` is the given function. */
function evaluate(id: string, expression: string): string {
  return erl(
    '-eval',
    `${definitionsOf([id])}F = ${variableOf(id)}, io:format("~w", [begin ${expression} end]), halt().`,
  );
}

function assertResults(id: string, cases: Readonly<Record<string, string>>): void {
  assert.equal(
    evaluate(id, `[${Object.keys(cases).map((args) => `F(${args})`)}]`),
    `[${Object.values(cases)}]`,
  );
}

const LISTEN = '{ok, L} = gen_tcp:listen(0, [{ip, loopback}, {active, false}]), {ok, Number} = inet:port(L)';

describe('the client watchdog', () => {
  it('is started, replaced and stopped only in a running broker', () => {
    const diff = (clientWatchdog: string | null, runs: boolean) =>
      clientWatchdogType.diff(running('a', { clientWatchdog }), { runs }, []).map(({ to }) => String(to));
    const [version = ''] = diff(null, true);
    assert.deepEqual(
      [diff('old', true), diff(version, true), diff(version, false), diff(null, false)],
      [[version], [], ['none'], []],
    );
    assert.deepEqual(clientWatchdogType.diff(down('a'), { runs: true }, []), []);
  });

  it('leaves clients only to a better connected peer, or from a minority to the other side', () => {
    // The members, the members that the broker `a` reaches, and how many brokers answer each of its peers.
    assertResults('isolation:candidates', {
      '[a, b, c], [a, b, c], []': '[]',
      '[a, b, c], [a, b], [{b, 2}]': '[]',
      '[a, b, c], [a, b], [{b, 3}]': '[b]',
      '[a, b, c], [a], []': '[b,c]',
      '[a, b], [a], []': '[]',
      '[a, b, c, d, e], [a, b], [{b, 2}]': '[c,d,e]',
    });
  });

  it('lets the first broker wait longer than the others', () => {
    assert.equal(evaluate('isolation:patience', 'F([y, z]) > F([a, z])'), 'true');
  });

  it('counts neither a frozen nor a closed broker as a substitute', () => {
    const ask = 'F("127.0.0.1", Number)';
    const serve = 'spawn(fun() -> {ok, S} = gen_tcp:accept(L), gen_tcp:recv(S, 0) end)';
    const steps = `${LISTEN}, ${serve}, Served = ${ask}, Frozen = ${ask}, gen_tcp:close(L), [Served, Frozen, ${ask}]`;
    assert.equal(evaluate('isolation:accepts', steps), '[true,false,false]');
  });

  it('probes only the connections of clients, and keeps them open', () => {
    const connect = '{ok, C} = gen_tcp:connect("127.0.0.1", Number, []), {ok, S} = gen_tcp:accept(L)';
    const results = '[inet:getopts(Each, [keepalive]) || Each <- [S, C, L]] ++ [gen_tcp:recv(S, 0, 0)]';
    assert.equal(
      evaluate('silent_peers:sweep', `${LISTEN}, ${connect}, F([Number]), F([Number]), ${results}`),
      '[{ok,[{keepalive,true}]},{ok,[{keepalive,false}]},{ok,[{keepalive,false}]},{error,timeout}]',
    );
  });

  it('drops a peer that answers nothing, but not a busy consumer that is rarely probed', () => {
    const info = (retransmits: number, probes: number, silence: number) =>
      `<<1, 0, ${retransmits}, ${probes}, 0:416, ${silence}:32/native>>`;
    assertResults('silent_peers:is_silent', {
      [info(3, 0, 10_000)]: 'true',
      [info(0, 3, 10_000)]: 'true',
      [info(5, 0, 9000)]: 'false',
      [info(0, 1, 60_000)]: 'false',
    });
  });
});
