import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { download, type RunOptions, sh } from '../../../lib/index.ts';
import { assessAnswer } from '../../../lib/run/converge/assess.ts';
import { eachWorld, rewriting } from '../../features/undo/world.ts';

describe('download to a file that existed before ts-play @ci', () => {
  const world = eachWorld();
  let requests = 0;
  const server = createServer(({ url = '' }, response) => {
    requests += 1;
    if (url === '/silent') return void response.destroy();
    response.writeHead(url === '/gone' ? 404 : 200).end(url.slice(1));
  });
  const records = () => `${world().top}/transfers.1`;
  const content = () => readFileSync(world().at('tool'), 'utf8');

  async function play(version: string, options: Partial<RunOptions> = {}, mode?: '0755') {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${version}`;
    const notify = { name: 'restart', script: sh`touch ${world().at('restarted')}` };
    requests = 0;
    const played = await world().play(
      [download({ source: { url }, to: world().at('tool'), mode }, { notify })],
      {
        connect: async () => rewriting(world(), [['/var/lib/ts-play/transfers.1', records()]]),
        ...options,
      },
    );
    return { ...played, status: played.events.find((event) => event.type === 'task')?.status };
  }

  before(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  after(() => void server.close());
  beforeEach(() => writeFileSync(world().at('tool'), 'v1'));

  it('compares an equal file once, runs no handler, and then follows the URL', async () => {
    assert.deepEqual([(await play('v1')).status, requests], ['ok', 1]);
    assert.ok(!existsSync(world().at('restarted')));
    assert.deepEqual([(await play('v1')).status, requests], ['ok', 0]);
    assert.deepEqual([(await play('v2')).status, content()], ['changed', 'v2']);
  });

  it('records an equal file whose mode it changes', async () => {
    assert.deepEqual([(await play('v1', {}, '0755')).status, requests], ['changed', 1]);
    assert.deepEqual([(await play('v1', {}, '0755')).status, requests], ['ok', 0]);
  });

  it('replaces a file that differs', async () => {
    assert.deepEqual([(await play('v2')).status, content()], ['changed', 'v2']);
    assert.ok(existsSync(world().at('restarted')));
    assert.deepEqual([(await play('v2')).status, requests], ['ok', 0]);
  });

  for (const options of [{ check: true }, { drift: true }])
    it(`compares it with the option ${Object.keys(options)}, and writes nothing`, async () => {
      assert.equal((await play('v1', options)).status, 'ok');
      assert.equal((await play('v2', options)).status, 'would change');
      assert.deepEqual([content(), existsSync(records())], ['v1', false]);
    });

  it('says what to set if the comparison exceeds the time limit of a probe', () => {
    const task = download({ source: { url: 'http://127.0.0.1/v1' }, to: world().at('tool') });
    const step = { shell: () => ({ probeSeconds: 60 }) };
    assert.throws(() => assessAnswer('timeout', Object({ task }), Object(step)), {
      what: 'reading the state timed out after 60 s',
      why: undefined,
      next: /set sha256.* update: false/,
    });
  });

  it('says what to set if the server closes the connection', async () => {
    assert.match((await play('silent')).said, /can't download.*set sha256 or update: false/s);
  });

  it('fails if the URL does not answer, and says how to keep the file', async () => {
    const { exitCode, said } = await play('gone');
    assert.deepEqual([exitCode, content()], [2, 'v1']);
    assert.match(said, /can't download.*404.*set sha256 or update: false/s);
  });
});
