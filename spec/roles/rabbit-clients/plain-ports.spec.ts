import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { erl } from '../domain/rabbitmq/erlang/erl.ts';

const SOURCES = join(packageRoot, 'roles/domain/client-test/');

describe("the client check of a proxy's plain port", () => {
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
});
