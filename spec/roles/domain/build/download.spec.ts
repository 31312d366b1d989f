import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { trialFact } from '../../../../roles/domain/build/download.ts';
import { inEveryShell } from '../../../support/sandbox.ts';
import { toolRecipe } from './recipes.ts';

const sum = (text: string) => createHash('sha256').update(text).digest('hex');
const factFor = (url: string) => trialFact(toolRecipe({ source: { url }, sha256: sum('/source') }), url);

inEveryShell('the trial of a download @ci', (box) => {
  const server = createServer(({ url }, response) =>
    response.writeHead(url === '/gone' ? 404 : 200).end(url),
  );
  const closed = 'http://127.0.0.1:1/source';
  let base: string;
  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  after(() => server.close());

  async function tried(url: string) {
    box().allow('timeout');
    const fact = factFor(url);
    return fact.parse(await box().run(fact.script));
  }

  it('finds a missing file, another file and a closed port with curl', async () => {
    assert.ok(box().allow('curl'));
    assert.deepEqual(await tried(`${base}/source`), { hasTool: true, trouble: undefined });
    assert.match((await tried(`${base}/gone`)).trouble ?? '', /404/);
    assert.match(
      (await tried(`${base}/portal`)).trouble ?? '',
      new RegExp(`has the sha256 ${sum('/portal')}`),
    );
    assert.match((await tried(closed)).trouble ?? '', /^curl: \(7\)/);
  });

  if (!box.canReplaceTools) return;

  it('only connects on a host without curl and wget', async () => {
    assert.ok(box().allow('bash'));
    assert.deepEqual(await tried(`${base}/source`), { hasTool: false, trouble: undefined });
    assert.match((await tried(closed)).trouble ?? '', /Connection refused/);
  });
});

describe('the result of the trial of a download @ci', () => {
  const url = 'https://[::1]/source';
  const upstream = trialFact(toolRecipe({ source: { url, isUpstream: true } }), url);
  const troubleOf = (stderr: string, received = '', fact = factFor(url)) =>
    fact.parse({ code: 0, stdout: `${sum(received)}  -`, stderr }).trouble;

  it('tells a slow server from a silent one', () => {
    assert.equal(troubleOf('\ncurl 124', '/sou'), undefined);
    assert.equal(troubleOf('\ncurl 124'), 'no answer within 25 s');
  });

  it('accepts missing certificates only where they get installed', () => {
    assert.equal(troubleOf('\nwget 5', '', upstream), undefined);
    assert.equal(troubleOf('\nwget 5'), 'wget ended with exit code 5');
  });

  it('is an error if the script did not end', () => {
    assert.throws(() => troubleOf(''), /unexpected output/);
  });
});
