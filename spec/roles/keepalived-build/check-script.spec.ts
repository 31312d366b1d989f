import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { checkScript } from '../../../roles/domain/keepalived/check-script.ts';

async function check(port: number, ...args: readonly string[]): Promise<number> {
  const child = spawn('bash', ['-s', '--', ...args], { stdio: ['pipe', 'ignore', 'ignore'] });
  child.stdin.end(checkScript({ port, after: 10, release: 6 }));
  const [code] = await once(child, 'exit');
  return Number(code);
}

describe('the check script, run by bash', () => {
  let server: Server | undefined;
  afterEach(() => server?.close());

  async function listening(answer: string | undefined): Promise<number> {
    server = createServer((socket) => {
      socket.on('error', () => {});
      socket.once('data', () => (answer === undefined ? undefined : socket.end(answer)));
      socket.unref();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    return typeof address === 'object' && address ? address.port : 0;
  }

  it('succeeds when HAProxy answers 200', async () => {
    assert.equal(await check(await listening('HTTP/1.0 200 OK\r\n\r\n')), 0);
  });

  it('fails for any other status', async () => {
    assert.notEqual(await check(await listening('HTTP/1.0 503 No\r\n\r\n')), 0);
  });

  describe('of an HAProxy without a broker', () => {
    const without = (seconds: number) =>
      `HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\nSeconds-Without-Broker: ${seconds}\r\n\r\n`;
    const codes = async (seconds: number) => {
      const port = await listening(without(seconds));
      return [await check(port), await check(port, 'haproxy'), await check(port, 'brokers')];
    };

    it('fails only for some seconds, so that one proxy keeps the addresses if all have lost the brokers', async () => {
      assert.deepEqual(await codes(10), [1, 0, 1]);
      server?.close();
      assert.deepEqual(await codes(16), [0, 0, 1]);
      server?.close();
      assert.deepEqual(await codes(311), [1, 0, 1], 'another proxy may have a broker by then');
    });
  });

  it('fails when nothing listens on the port', async () => {
    const port = await listening('');
    server?.close();
    assert.notEqual(await check(port), 0);
  });

  it('fails when there is no answer', async () => {
    const port = await listening(undefined);
    assert.notEqual(await check(port), 0);
  });
});
