import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { download, type HttpWant, http, httpFact, secret, waitForPort } from '../../../lib/index.ts';
import { emptyFolder, runHere, statuses } from '../../support/local-contract.ts';

describe('http and waitForPort @ci', () => {
  let seen: string[];
  let tokens: string[];
  let port: number;
  const REDIRECTS: Readonly<Record<string, string>> = {
    '/near': '/far',
    '/far': 'http://localhost:PORT/',
    '/same-prefix': 'http://127.0.0.1:PORT@localhost:PORT/',
    '/loop': '/loop',
    '/file': 'file:///dev/null',
  };
  const server = createServer((request, response) => {
    const { method, url, headers } = request;
    void text(request).then((body) => {
      seen.push(
        [method, url, headers['content-type'], headers.authorization, body].filter(Boolean).join(' '),
      );
      tokens.push(`${headers['x-token']} ${headers['user-agent']}`);
      if (url === '/odd') return response.writeHead(200, { 'content-encoding': 'UTF-8' }).end('fine');
      if (url === '/fake')
        return response.writeHead(200, { 'content-encoding': 'gzip' }).end('fine, and long enough');
      const location = REDIRECTS[url ?? '']?.replaceAll('PORT', `${port}`);
      if (location) return response.writeHead(302, { location }).end('moved');
      if (url === '/packed')
        return response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('fine'));
      const status = url === '/late' && seen.length < 3 ? 503 : Number(url?.slice(1)) || 200;
      return response
        .writeHead(status, { location: '/' })
        .end(url === '/large' ? 'x'.repeat(2_000_000) : 'fine\n');
    });
  });
  beforeEach(async () => {
    seen = [];
    tokens = [];
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ({ port } = server.address() as AddressInfo);
  });
  afterEach(() => void server.close());
  const ask = (path: string, want: Partial<HttpWant> = {}) =>
    http({ url: `http://127.0.0.1:${port}${path}`, proxy: false, ...want }, { ignoreFailure: true });

  it('unpack a compressed response', async () => {
    const tasks = [true, false].map((decompress) => ask('/packed', { contains: /^fine$/, decompress }));
    assert.match(String(await statuses(tasks)), /^ok,ignored/);
  });

  it('take a response as it is if its encoding is wrong, and send a change only once', async () => {
    const wants = [{}, { method: 'POST' }].map((want) => ({ ...want, contains: /^fine/ }));
    const tasks = ['/odd', '/fake'].flatMap((path) => wants.map((want) => ask(path, want)));
    assert.deepEqual(await statuses(tasks), ['ok', 'changed', 'ok', 'changed']);
    assert.equal(seen.filter((each) => each.startsWith('POST')).length, 2);
    assert.match(String(await statuses([ask('/odd', { decompress: true })])), /decompress: false/);
  });

  it('keep a token from another server whose URL begins with the first origin', async () => {
    await statuses([ask('/same-prefix', { headers: { 'X-Token': 'private', 'User-Agent': 'ours' } })]);
    assert.deepEqual(tokens, ['private ours', 'undefined ours']);
  });

  describe('and download', () => {
    const root = emptyFolder();
    it('keep a token from another server, and follow only so many redirects to http', async () => {
      const headers = { 'X-Token': 'private', 'User-Agent': 'ours' };
      const get = (path: string) => {
        const source = { url: `http://127.0.0.1:${port}${path}` };
        return download({ source, to: `${root}${path}`, headers }, { ignoreFailure: true });
      };
      for (const task of [get('/near'), ask('/near', { headers, contains: /^fine/ })]) {
        tokens = [];
        assert.match(String(await statuses([task])), /^(?:changed|ok)$/);
        assert.deepEqual(tokens, ['private ours', 'private ours', 'undefined ours']);
      }
      assert.equal(readFileSync(`${root}/near`, 'utf8'), 'fine\n');
      const failed = await statuses([get('/file'), ask('/file', { headers }), ask('/loop', { headers })]);
      assert.match(String(failed), /^ignored.*no http\(s\) URL.*more than 10 redirects/);
    });

    it('send a login and headers', async () => {
      const source = { url: `http://127.0.0.1:${port}/` };
      const login = { user: 'ann', password: secret('pass "word"'), headers: { 'Content-Type': 'a/b' } };
      assert.deepEqual(await statuses([download({ source, to: `${root}/f`, ...login })]), ['changed']);
      assert.deepEqual(seen, [`GET / a/b Basic ${btoa('ann:pass "word"')}`]);
      assert.throws(() => download({ source, to: '/f', user: 'ann' }), /use owner/);
      assert.throws(() => download({ source: { onHost: '/a' }, to: '/f', ...login }), /are for a URL/);
    });
  });

  it('check status and body', async () => {
    const good = [
      ask('/302', { contains: /^fine/ }),
      ask('/404', { method: 'HEAD', status: [404] }),
      ask('/large'),
    ];
    const bad = [
      ask('/302', { followRedirects: false }),
      ask('/', { contains: 'x' }),
      ask('/', { holds: ({ body }) => body.trim() }),
      ask('/large', { contains: 'y' }),
    ];
    assert.deepEqual(await statuses([...good, ...bad]), [
      'ok',
      'ok',
      'ok',
      'ignored: the status is 302, not 200 to 299',
      'ignored: the response does not contain x',
      'ignored: fine',
      'ignored: the response has 1 MiB or more: use download()',
    ]);
  });

  it('wait for success', async () => {
    assert.deepEqual(await statuses([ask('/late', { within: 50, every: 0.01 })]), ['ok']);
    // The host may poll again before the controller has read the successful answer.
    assert.ok(seen.length >= 3, seen.join());
  });

  it('send a change once, and never in check mode', async () => {
    const password = secret('p"w\\-123456');
    const tasks = [
      ask('/?a[]=1', { method: 'POST', json: { password }, user: 'u', password }),
      ask('/409', {
        method: 'PUT',
        form: { a: 'b c' },
        status: [201, 409],
        changedWhen: ({ status }) => status === 201,
      }),
      ask('/500', { method: 'PATCH', body: '@a\n', headers: { 'Content-Type': 'text/plain' } }),
    ];
    assert.deepEqual(await statuses(tasks, true), ['would change', 'unknown', 'would change']);
    assert.deepEqual(await statuses(tasks), ['changed', 'ok', 'ignored: the status is 500, not 200 to 299']);
    assert.deepEqual(seen, [
      `POST /?a[]=1 application/json Basic ${btoa('u:p"w\\-123456')} {"password":"p\\"w\\\\-123456"}`,
      'PUT /409 application/x-www-form-urlencoded a=b+c',
      'PATCH /500 text/plain @a\n',
    ]);
  });

  it('send changes in one round trip, and none after a rejected one', async () => {
    const put = (path: string, want: Partial<HttpWant> = {}) =>
      http({ url: `http://127.0.0.1:${port}${path}`, proxy: false, method: 'PUT', ...want });
    const accepted = [put('/201'), put('/409', { status: [200, 409] }), put('/large')];
    const { tasks, hosts } = await runHere([...accepted, put('/202', { status: 200 }), put('/')]);
    assert.deepEqual(
      tasks.map(({ status, error }) => error?.what ?? status),
      ['changed', 'changed', 'changed', 'the status is 202, not 200', 'skipped'],
    );
    assert.deepEqual(
      seen.splice(0).map((each) => each.split(' ')[1]),
      ['/201', '/409', '/large', '/202'],
    );
    assert.ok((hosts['here']?.roundTrips ?? 9) <= 2);
    for (const rejected of [put('/500'), put('/', { contains: 'other' }), put('/', { holds: () => 'no' })]) {
      await runHere([put('/'), rejected, put('/')]);
      assert.equal(seen.splice(0).length, 2);
    }
  });

  it('tell an open port from a closed one', async () => {
    const waits = (['open', 'closed'] as const).map((state) =>
      waitForPort({ port, state, within: 0.01, every: 0.01 }, { ignoreFailure: true }),
    );
    const late = 'ignored: timed out after 0.01 s';
    assert.deepEqual(await statuses(waits), ['ok', late]);
    server.close();
    assert.deepEqual(await statuses(waits), [late, 'ok']);
    assert.match((await statuses([ask('/')])).join(), /Failed to connect/);
  });

  it('keep secrets out of scripts that are shown', () => {
    assert.doesNotMatch(
      String(httpFact({ url: 'http://a', headers: { token: secret('t-123456') } }).script),
      /123456/,
    );
  });

  it('refuse invalid arguments', () => {
    assert.throws(() => http({ url: 'http://u:p@a' }), /use user and password/);
    assert.throws(() => ask('/', { json: {} }), /give the method/);
    assert.throws(() => ask('/', { headers: { a: 'b\nc' } }), /one line/);
    const redirected = { method: 'POST', followRedirects: true };
    assert.throws(() => ask('/', { ...redirected, headers: { 'X-Api-Key': 'k' } }), /would send its header/);
    ask('/', { ...redirected, headers: { Authorization: secret('t-123456'), 'Content-Type': 'text/plain' } });
    assert.throws(() => ask('/', { method: 'POST', within: 5 }), /is sent once/);
    assert.throws(() => httpFact({ url: 'http://a', method: 'POST' }), /must change nothing/);
    assert.throws(() => waitForPort({ port: 0 }), /1 to 65535/);
  });
});
