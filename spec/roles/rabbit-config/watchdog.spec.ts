import assert from 'node:assert/strict';
import { definitionsOf, variableOf } from '../../../roles/domain/rabbitmq/erlang/program.ts';
import { erl } from '../domain/rabbitmq/erlang/erl.ts';
import { withStubs } from '../domain/rabbitmq/erlang/stubbed.ts';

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

describe('the watchdog @ci', () => {
  it('chooses its jobs from the options, the version and the metadata store', () => {
    const cases = {
      'true, [p], [3, 8], mnesia': '[rejoin,paused,stopped_leaders,silent_peers]',
      'false, [], [3, 10], mnesia': '[paused,stopped_leaders,dead_letter_workers,delay_queues,new_vhosts]',
      'true, [], [4, 0], mnesia': '[rejoin,paused,dead_letter_workers,delay_queues,new_vhosts,default_limit]',
      'true, [p], [4, 3], khepri':
        '[isolation,stranded,dead_letter_workers,delay_queues,new_vhosts,default_limit,silent_peers]',
    };
    const names =
      '[element(1, Job) || Job <- F(#{<<"partitions">> => P, <<"peers">> => A, <<"silent">> => 8, <<"exclusive">> => 2, <<"model">> => #{}}, V, S)]';
    const rows = Object.keys(cases).map((row) => `{${row}}`);
    assert.equal(
      evaluate('watchdog:jobs', `[${names} || {P, A, V, S} <- [${rows}]]`),
      `[${Object.values(cases)}]`,
    );
  });

  /** Runs a job for these rounds, which are expressions. Returns the kinds of its events, and whether its stack stays small. */
  const eventsOf = (rounds: readonly string[]) =>
    withStubs(
      ['watchdog:run'],
      '({rabbit, is_running}, _) -> erase(is_stopped) =/= true',
      `register(ts_play_watchdog, self()),
Step = fun(State) -> put(state, State), [Round | Rest] = get(rounds), put(rounds, Rest), Round() end,
Last = fun() -> ts_play_watchdog ! process_info(self(), stack_size), timer:sleep(infinity) end,
spawn(fun() -> put(rounds, [${rounds.map((round) => `fun() -> ${round} end`)}, Last]), Watchdog@run({job, 0, running, Step, 0}, 0, 0) end),
receive {stack_size, Words} -> {[element(1, Event) || Event <- element(2, process_info(self(), messages))], Words < 500} end`,
    );

  it('logs each kind of error once, and calls a job broken while it keeps failing', () => {
    const rounds = [
      'error({a, 1})',
      'error({a, 2})',
      'error({a, 3})',
      'ok',
      'error(b)',
      ...Array(200).fill('ok'),
    ];
    assert.equal(eventsOf(rounds), '{[log,broken,recovered,log,recovered],true}');
  });

  it('skips a job while the broker is stopping', () =>
    assert.equal(
      eventsOf(['put(is_stopped, true)', 'undefined = get(is_stopped), 0 = get(state)']),
      '{[],true}',
    ));

  it('finds those of earlier releases ended by the migration', () => {
    const names = '[ts_play_rejoin, ts_play_clients]';
    const body = `[register(Name, spawn(timer, sleep, [infinity])) || Name <- ${names}],
${variableOf('former_watchdogs:stop')}(), [whereis(Name) || Name <- ${names}]`;
    assert.equal(
      withStubs(['former_watchdogs:stop'], '({rabbit, is_running}, _) -> false', body),
      '[undefined,undefined]',
    );
  });

  it('expects errors while the broker stops', () =>
    assert.equal(eventsOf(['put(is_stopped, true), error(a)']), '{[],true}'));

  it('does not start a job that would call a missing function during a fault', () => {
    const renamed =
      'begin Act = fun() -> catch lists:renamed() end, fun(Fault) -> Fault andalso Act() end end';
    assertResults('watchdog_log:can_run', {
      [`job, ${renamed}`]: 'false',
      'job, fun(_) -> lists:sum(1, 2, 3) end': 'false',
      'job, fun(_) -> zip:t(lists:sum([])) end': 'true',
      'job, fun(_) -> try lists:newer() catch _:_ -> [] end end': 'true',
    });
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

  it('does not fail if no connection to a peer can be attempted', () =>
    assertResults('isolation:accepts', { '"127.0.0.1", -1': 'false' }));

  it('counts neither a frozen nor a closed broker as a substitute', () => {
    const ask = 'F("127.0.0.1", Number)';
    const serve = 'spawn(fun() -> {ok, S} = gen_tcp:accept(L), gen_tcp:recv(S, 0) end)';
    const steps = `${LISTEN}, ${serve}, Served = ${ask}, Frozen = ${ask}, gen_tcp:close(L), [Served, Frozen, ${ask}]`;
    assert.equal(evaluate('isolation:accepts', steps), '[true,false,false]');
  });

  /** Evaluates Erlang in a broker with one listener, and one connection from `C` to `S`. */
  const withClient = (protocol: string, status: string, body: string) =>
    withStubs(
      ['silent_peers:step', 'silent_peers:restore', 'clients:close'],
      `({ranch_server, _}, _) -> [{{acceptor, any, get(port)}, pid}]; ({ranch, get_status}, _) -> ${status};
({rabbit_networking, node_listeners}, _) -> [{listener, node, ${protocol}, host, any, get(port), []}]`,
      `${LISTEN}, put(port, Number), {ok, C} = gen_tcp:connect("127.0.0.1", Number, [{active, false}]), {ok, S} = gen_tcp:accept(L), ${body}`,
    );

  it('probes only the connections of the chosen peers, and keeps them open', () => {
    const probed = (peers: string, then = 'ok') =>
      withClient(
        'amqp',
        'running',
        `Silent_peers@step(${peers}, 10, Silent_peers@step(${peers}, 10, 0)), ${then},
[inet:getopts(Each, [keepalive, {raw, 6, 4, 4}]) =:= {ok, [{keepalive, true}, {raw, 6, 4, <<5:32/native>>}]} || Each <- [S, C, L]] ++ [gen_tcp:recv(S, 0, 0)]`,
      );
    for (const peers of ['[<<"127.0.0.1">>]', '[<<"localhost">>]'])
      assert.equal(probed(peers), '[true,false,false,{error,timeout}]');
    assert.equal(probed('[<<"127.0.0.2">>]'), '[false,false,false,{error,timeout}]');
    assert.equal(probed('Silent_peers@restore()'), '[false,false,false,{error,timeout}]');
  });

  it('closes messaging listeners but not the metrics, and remembers only the open listeners', () => {
    const body = '{length(Clients@close()), gen_tcp:recv(C, 0, 200)}';
    assert.equal(withClient('mqtt', 'running', body), '{1,{error,closed}}');
    assert.equal(withClient('amqp', 'suspended', body), '{0,{error,closed}}');
    assert.equal(withClient("'http/prometheus'", 'running', body), '{0,{error,timeout}}');
  });

  it('reopens its listeners unless an operator has suspended or drained the broker meanwhile', () => {
    const reopened = (management: string, isDrained: boolean) =>
      withStubs(
        ['isolation:reopen'],
        `({ranch_server, _}, _) -> [{{acceptor, any, Port}, pid} || Port <- [amqp, http]]; ({ranch, get_status}, _) -> ${management};
({rabbit_maintenance, _}, _) -> ${isDrained}; ({ranch, resume_listener}, [{_, _, Port}]) -> put(Port, resumed), ok`,
        'persistent_term:put(ts_play_suspended, [{acceptor, any, amqp}]), Isolation@reopen(), get_keys(resumed)',
      );
    assert.deepEqual(
      [reopened('running', false), reopened('suspended', false), reopened('running', true)],
      ['[amqp]', '[]', '[]'],
    );
  });

  it('announces the end of a connection that it kills', () => {
    const stubs = `({erlang, exit}, _) -> true; ({rpc, cast}, [b, _, _, Args]) -> Args;
({rabbit_connection_tracking, _}, [b]) -> [{tracked_connection, id, b, vhost, name, Pid} || Pid <- [killed, other]]`;
    assert.equal(
      withStubs(['clients:kill'], stubs, 'Clients@kill(b, [killed])'),
      '[{[killed],[connection_closed,[{name,name},{pid,killed},{node,b}]]}]',
    );
  });

  it('drops a peer that answers nothing, but not a busy consumer that is rarely probed', () => {
    const info = (retransmits: number, probes: number, silence: number, limit = 10) =>
      `<<1, 0, ${retransmits}, ${probes}, 0:416, ${silence}:32/native>>, ${limit}`;
    assertResults('silent_peers:is_silent', {
      [info(3, 0, 10_000)]: 'true',
      [info(0, 3, 10_000)]: 'true',
      [info(5, 0, 9000)]: 'false',
      [info(0, 3, 8000, 8)]: 'true',
      [info(5, 0, 7900, 8)]: 'false',
      [info(0, 1, 60_000)]: 'false',
    });
  });
});
