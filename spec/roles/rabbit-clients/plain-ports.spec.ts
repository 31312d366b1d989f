import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { erl } from '../domain/rabbitmq/erlang/erl.ts';

const SOURCES = join(packageRoot, 'roles/domain/client-test/');

describe("the client check of a proxy's plain port @ci", () => {
  it('sends the password unless the login needs TLS', () => {
    const output = erl(
      '-eval',
      `[begin {ok, Module, Code} = compile:file("${SOURCES}" ++ Name, [binary, export_all]),
  code:load_binary(Module, "", Code) end || Name <- ["visits", "logins"]],
{ok, Listener} = gen_tcp:listen(0, [binary, {ip, loopback}, {active, false}]),
{ok, Port} = inet:port(Listener),
Front = #{<<"address">> => <<"127.0.0.1">>, <<"port">> => Port, <<"protocol">> => <<"management">>},
Login = #{user => <<"admin">>, password => <<"hidden">>, mayManage => true},
[begin
  spawn(fun() -> catch visits:converse(visits:front(Each, none), Login) end),
  {ok, Socket} = gen_tcp:accept(Listener, 30000),
  {ok, Request} = gen_tcp:recv(Socket, 0, 30000),
  io:put_chars(Request)
end || Each <- [Front, Front#{<<"loginNeedsTls">> => true}]],
halt().`,
    );
    const requests = output.split('GET ').slice(1);
    assert.deepEqual(
      requests.map((request) => request.includes(btoa('admin:hidden'))),
      [true, false],
    );
  });

  it('accepts a demand for a client certificate that only the brokers behind the port make', () => {
    const output = erl(
      '-eval',
      `{ok, visits, Code} = compile:file("${SOURCES}visits", [binary, export_all]),
code:load_binary(visits, "", Code),
Front = #{<<"address">> => <<"127.0.0.1">>, <<"port">> => 1, <<"protocol">> => <<"amqp">>},
[io:format("~s ", [maps:get(mayRefuse, maps:get(passedOn, visits:front(Each, #{mayRefuse => false})))])
 || Each <- [Front, Front#{<<"needsCertificate">> => true}]],
halt().`,
    );
    assert.equal(output, 'false true ');
  });

  it('tells a connection that the server resets from a network fault', () => {
    // Whether connect or the first read sees a reset depends on timing, so a stand-in returns each error.
    const output = erl(
      '-eval',
      `{ok, visits, Code} = compile:file("${SOURCES}visits", [binary, export_all]),
code:load_binary(visits, "", Code),
Form = fun(Text) -> {ok, Tokens, _} = erl_scan:string(Text), {ok, Parsed} = erl_parse:parse_form(Tokens), Parsed end,
{ok, gen_tcp, StandIn} = compile:forms([Form("-module(gen_tcp)."), Form("connect(_, Why, _, _) -> {error, Why}.")], [export_all]),
code:unstick_mod(gen_tcp),
code:load_binary(gen_tcp, "", StandIn),
[io:format("~s ", [element(1, catch visits:connect(#{address => <<"127.0.0.1">>, port => Why}))])
 || Why <- [econnreset, epipe, econnrefused, ehostunreach]],
halt().`,
    );
    assert.equal(output, 'answer answer port route ');
  });
});
