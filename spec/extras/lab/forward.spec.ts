import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { forwardPorts, parseForwarding } from '../../../lib/extras/lab/network/forward.ts';

describe('lab forward @ci', () => {
  let servers: Server[] = [];
  let said: string[] = [];
  const addressOf = (server?: Server) => server?.address() as AddressInfo;
  const lab = {
    async dial(host: string) {
      if (host !== 'hadoop001') throw new Error(`${host} is down`);
      return connect(addressOf(servers[0]).port, '127.0.0.1');
    },
  };
  async function forward(host: string, localPort = 0) {
    servers.push(...(await forwardPorts(lab, [{ localPort, host, port: 80 }], (line) => said.push(line))));
    return addressOf(servers.at(-1));
  }

  beforeEach(async () => {
    const service = createServer({ allowHalfOpen: true }, (socket) => {
      socket.on('data', (chunk) => socket.write(chunk));
      socket.on('end', () => socket.end(', goodbye'));
    });
    await once(service.listen(0, '127.0.0.1'), 'listening');
    [servers, said] = [[service], []];
  });
  afterEach(() => {
    for (const server of servers) server.close();
  });

  it('accepts only ports in a lab', () => {
    assert.deepEqual(parseForwarding('hadoop001:80'), { localPort: 80, host: 'hadoop001', port: 80 });
    assert.deepEqual(parseForwarding('81:192.0.2.200:80'), { localPort: 81, host: '192.0.2.200', port: 80 });
    for (const wrong of ['80', 'hadoop001', 'web:80', '127.0.0.1:80', '0:hadoop001:80', '1:hadoop001:65536'])
      assert.throws(() => parseForwarding(wrong), /is not a port in a lab/);
  });

  it('listens only on loopback, and relays an answer that follows the end of the request', async () => {
    const { address, port } = await forward('hadoop001');
    assert.equal(address, '127.0.0.1');
    assert.equal(await text(connect(port, address).end('hello')), 'hello, goodbye');
  });

  it('closes the connection and says why if the host does not answer', async () => {
    const { address, port } = await forward('hadoop002');
    assert.equal(await text(connect(port, address)), '');
    assert.match(said.join(), /hadoop002 is down/);
  });

  it('rejects a local port that is in use', async () => {
    await assert.rejects(forward('hadoop001', addressOf(servers[0]).port), /can't listen on 127.0.0.1:\d+/);
    assert.deepEqual(said, []);
  });
});
