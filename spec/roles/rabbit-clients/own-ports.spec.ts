import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { erl } from '../domain/rabbitmq/erlang/erl.ts';

const SOURCE = join(packageRoot, 'roles/domain/client-test/visits.erl');

/** The listener record has the form that RabbitMQ 3.10.8 reports. */
const addressFor = (options: string, protocol = 'http') =>
  erl(
    '-eval',
    `{ok, visits, Code} = compile:file("${SOURCE}", [binary, export_all]),
code:load_binary(visits, "", Code),
[#{address := Address}] = visits:own_port({listener, node(), ${protocol}, "a", {0,0,0,0,0,0,0,0}, 15672, ${options}}, #{accepted => []}),
io:put_chars(Address), halt().`,
  );

describe("the client check of a broker's management port @ci", () => {
  for (const [options, address] of [
    ['[{port, 15672}]', '127.0.0.1'],
    ['[{ip, "0.0.0.0"}]', '127.0.0.1'],
    ['[{ip, "192.0.2.13"}]', '192.0.2.13'],
    ['[{ip, {192,0,2,13}}]', '192.0.2.13'],
  ] as const) {
    it(`connects to ${address} if the listener has the options ${options}`, () => {
      assert.equal(addressFor(options), address);
    });
  }

  it('connects to the address of an HTTPS listener', () => {
    assert.equal(addressFor('[{ssl, true}, {ssl_opts, [{ip, "192.0.2.13"}]}]', 'https'), '192.0.2.13');
  });
});
