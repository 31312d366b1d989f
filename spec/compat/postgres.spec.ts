// The fixtures are from record-postgres.mjs.
import assert from 'node:assert/strict';
import { PostgresSite } from './postgres-site.ts';
import { releasesSince } from './releases.ts';

for (const release of releasesSince('d823ab28'))
  describe(`a PostgreSQL server of the release ${release} ${release === 'd823ab28' ? '@ci' : '@full'}`, function () {
    this.timeout(300_000);
    let site: PostgresSite;
    const play = (password: string) =>
      site.withServer(`export PASSWORD=${password}; ts_play postgres.mjs -i hosts.yml`);
    const limits = () =>
      site.cluster.sql("SELECT rolconnlimit FROM pg_roles WHERE rolname = 'reports'; SHOW work_mem");

    beforeEach(() => {
      site = new PostgresSite();
      site.restore(release, 'postgres');
      site.cluster.sql(site.read('host/server.sql'));
    });
    afterEach(() => site.dispose());

    it('loses the large object with a verifier, and keeps the password until it changes', () => {
      const verifier = () => site.cluster.sql("SELECT rolpassword FROM pg_authid WHERE rolname = 'shop'");
      const before = verifier();
      assert.match(play('first-shop-secret'), /verifiers in large objects/);
      assert.equal(site.cluster.sql('SELECT count(*) FROM pg_largeobject_metadata'), '0');
      assert.match(play('first-shop-secret'), /nothing changed/);
      assert.equal(verifier(), before);
      play('second-shop-secret');
      assert.equal(site.cluster.client('shop', 'second-shop-secret'), 'shop');
      assert.equal(site.cluster.sql('SELECT count(*) FROM pg_largeobject_metadata'), '0');
    });

    it('loses the role, the privileges and the setting that have left their block', () => {
      assert.match(site.cluster.sql("SELECT relacl FROM pg_class WHERE relname = 'orders'"), /reports=r/);
      site.withServer('export IS_RETIRED=1; ts_play postgres.mjs -i hosts.yml --confirm-removal readers');
      assert.equal(limits(), '4MB');
      assert.doesNotMatch(site.cluster.sql("SELECT relacl FROM pg_class WHERE relname = 'orders'"), /=r\//);
    });

    it('gets the earlier attributes of a role from undo', () => {
      assert.equal(limits(), '20\n20MB');
      site.withServer('ts_play undo --yes');
      assert.equal(limits(), '10\n20MB');
    });
  });
