import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Workplace } from '../cli/command.ts';

describe("the manual's recipe for a generated password @ci", function () {
  this.timeout(120_000);
  const place = new Workplace({ inProcess: true });
  after(() => place.dispose());

  it('passes drift on converged hosts, and fails it for a wrong file', async () => {
    const [, recipe = ''] =
      /## Generate a password\s+```ts\n(.*?)```/s.exec(readFileSync('docs/guide/secrets.md', 'utf8')) ?? [];
    place.write({
      'site.mjs': `${recipe.replaceAll(/'\/(?:root|etc)/g, `'${place.folder}`)}
export default { plays: [{ name: 'shop', hosts: 'web1', roles: [shopPassword()] }] };`,
      'hosts.yml': 'all: { hosts: { db1: , web1: }, vars: { ansible_connection: local } }',
      'ts-play.config.json': '{ "inventory": "hosts.yml" }',
    });
    for (const args of ['site.mjs --check', 'site.mjs -vvv', 'drift site.mjs']) {
      const { code, stdout, stderr } = await place.run(...args.split(' '));
      assert.equal(code, 0, stdout + stderr);
      assert.doesNotMatch(stdout + stderr, /^warning:|\b[0-9a-f]{48}\b/m);
    }
    const read = (name: string) => readFileSync(place.path(name), 'utf8').trim();
    assert.equal(/[0-9a-f]{48}/.exec(read('shop.env'))?.[0], read('shop-password'));
    place.write({ 'shop.env': 'DB_PASSWORD=wrong\n' });
    assert.equal((await place.run('drift', 'site.mjs')).code, 2);
  });
});
