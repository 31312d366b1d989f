import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { answersFact } from '../../../roles/domain/haproxy/facts/answers.ts';
import { PID_FILE } from '../../../roles/domain/haproxy/paths.ts';

describe('the check that HAProxy answers', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-answers-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Runs the check with a PID file in a temporary folder. */
  const ask = async (port: number) => {
    const script = answersFact(port).script.reveal().replaceAll(PID_FILE, join(folder, 'pid'));
    const child = spawn('sh', ['-c', script], { stdio: ['ignore', 'ignore', 'pipe'] });
    const [[code], stderr] = await Promise.all([once(child, 'exit'), text(child.stderr)]);
    return { code, stderr };
  };

  it('waits until HAProxy answers', async () => {
    writeFileSync(join(folder, 'pid'), '1');
    const server = createServer((_request, response) => response.end('ok')).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const port = typeof address === 'object' && address ? address.port : 0;
    server.close();
    const late = setTimeout(() => server.listen(port, '127.0.0.1'), 500);
    const { code } = await ask(port);
    clearTimeout(late);
    server.close();
    assert.equal(code, 0);
  });

  it('does not wait for an HAProxy that was never started', async () => {
    let requests = 0;
    const server = createServer((_request, response) => response.end(String(++requests))).listen(
      0,
      '127.0.0.1',
    );
    await once(server, 'listening');
    const result = await ask((server.address() as AddressInfo).port);
    server.close();
    assert.deepEqual([result, requests], [{ code: 1, stderr: 'it is not running\n' }, 0]);
  });

  it('fails with the status from systemd when HAProxy does not answer', () => {
    const { parse } = answersFact(8101);
    assert.equal(parse({ code: 0, stdout: '', stderr: '' }), true);
    assert.throws(
      () => parse({ code: 1, stdout: 'haproxy.service: failed', stderr: '' }),
      (error: Error & { why?: string }) =>
        /does not answer on 127\.0\.0\.1:8101/.test(error.message) && error.why === 'haproxy.service: failed',
    );
  });
});
