import assert from 'node:assert/strict';
import { appendFileSync, chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type PostgresHbaRule, type PostgresHbaWant, postgresHba } from '../../../lib/extras/postgres/api.ts';
import { file, pruned, secret, textBlock } from '../../../lib/index.ts';
import { eachWorld, rewriting } from '../../features/undo/world.ts';
import { withEachRelease } from './cluster.ts';
import { changesIn, converge, refuses } from './runs.ts';

const local = (user: PostgresHbaRule['user'], method: string, database = 'all'): PostgresHbaRule => ({
  type: 'local',
  database,
  user,
  method,
});
const remote = (more: Partial<PostgresHbaRule> = {}): PostgresHbaRule => ({
  type: 'host',
  database: 'shop',
  user: 'ann',
  address: '192.0.2.0/24',
  method: 'scram-sha-256',
  ...more,
});
const REJECTED = /rejects connection|no pg_hba.conf entry/;

describe('postgresHba @ci', () => {
  it('rejects an invalid rule before any run', () => {
    for (const [rules, error] of [
      [[remote({ address: '192.0.2.12' })], /no mask: write '192.0.2.12\/32'/],
      [[remote({ address: '192.0.2.300' })], /not an address/],
      [[remote({ address: '192.0.2.0/33' })], /not an address/],
      [[remote({ address: undefined })], /needs an address/],
      [[remote({ method: 'scram-sha256' })], /scram-sha-256/],
      [[remote({ method: 'peer' })], /needs the type 'local'/],
      [[remote({ user: 'ann,bob' })], /write a list/],
      [[remote({ user: 'ann\nlocal all all trust' })], /line break/],
      [[remote({ options: { map: 'staff' } })], /no option 'map'/],
      [[remote({ user: 'all' }), remote({ method: 'reject' })], /rules\[1\]: rules\[0\] matches .* first/],
    ] as const)
      assert.throws(() => postgresHba({ rules }), error);
  });

  withEachRelease((cluster) => {
    const world = eachWorld();
    const path = () => join(cluster().data, 'pg_hba.conf');
    const text = () => readFileSync(path(), 'latin1');
    const hba = (rules: readonly PostgresHbaRule[], more: Partial<PostgresHbaWant> = {}) =>
      postgresHba({ rules, server: cluster().server, ...more });
    const login = (user = 'ann', password = 'right') => cluster().client(user, password);
    let original: string;
    /** The rules of the administrator, and then these. */
    const load = async (rest: string, adapt = (all: string) => all) => {
      writeFileSync(path(), adapt(original.replace(/^local all all .*\n/m, '') + rest), 'latin1');
      cluster().control('reload');
      await setTimeout(50);
    };
    before(() => {
      original = text();
      cluster().sql(
        ['ann', 'bob', '"all"', '"a ""b"", #ü"']
          .map((name) => `CREATE USER ${name} PASSWORD 'right';`)
          .join(''),
      );
    });
    beforeEach(() => load(''));

    it('lets in the listed users, removes the others, and undoes that', async () => {
      assert.deepEqual(await converge(world(), [hba([local(['ann', 'bob'], 'scram-sha-256')])]), [
        'rule: local all ann,bob scram-sha-256',
      ]);
      assert.equal(login('bob'), 'bob');
      await world().change([hba([local('ann', 'scram-sha-256')])]);
      assert.match(login('bob'), REJECTED);
      const undone = await world().undo();
      assert.equal(undone.exitCode, 0, undone.said);
      assert.equal(login('bob'), 'bob');
      const rerun = await world().change([hba([local(['ann', 'bob'], 'scram-sha-256')])]);
      assert.equal(rerun.roundTrips, 1);
    });

    it('goes before a line that would match first, and keeps the bytes, mode and owner of the rest', async () => {
      await load('# caf\xe9\nlocal all all scram-sha-256', (all) => all.replaceAll('\n', '\r\n'));
      chmodSync(path(), 0o640);
      const [before, { uid }] = [text(), statSync(path())];
      await converge(world(), [hba([local('bob', 'reject')])]);
      assert.match(login('bob'), REJECTED);
      assert.equal(login(), 'ann');
      assert.deepEqual([statSync(path()).uid, statSync(path()).mode & 0o777], [uid, 0o640]);
      assert.doesNotMatch(text(), /[^\r]\n/);
      await world().change([hba([])]);
      assert.equal(text(), before);
    });

    it('restores the file and the rules if the server rejects a rule, or the administrator is locked out', async () => {
      const before = text();
      await refuses(world(), hba([local('postgres', 'reject')]), /would lock out the administrator/);
      for (const [rule, error] of [
        [local('ann', 'ldap'), /rejects the new rules.*line 4/],
        [local('postgres', 'scram-sha-256'), /can't log in with the new rules/],
      ] as const) {
        const { exitCode, said } = await world().play([hba([rule])]);
        assert.match(said, error);
        assert.equal(exitCode, 2);
        assert.equal(text(), before);
        assert.equal(cluster().sql('SELECT 1'), '1');
        assert.deepEqual(changesIn(await world().change([hba([])], { check: true })), []);
      }
    });

    it('reloads a file that the server has not loaded, and fails for a line that it could not load', async () => {
      const task = hba([local('ann', 'scram-sha-256')]);
      await world().change([task]);
      appendFileSync(path(), 'local all bob scram-sha-256\n');
      assert.deepEqual(await converge(world(), [task]), ['rules: not loaded → loaded']);
      assert.equal(login('bob'), 'bob');
      appendFileSync(path(), 'host all all 192.0.2.12 scram-sha-256\n');
      await refuses(world(), task, /can't load line 7 of .*pg_hba.conf \(invalid IP mask/);
    });

    it('takes over the block of textBlock, unless a rule of it would stay unnoticed', async () => {
      const old = textBlock({ path: path(), content: 'local all ann,bob scram-sha-256' });
      await world().change([old]);
      await refuses(
        world(),
        hba([local('ann', 'scram-sha-256')]),
        /would stay in effect \(local all ann,bob/,
      );
      await world().change([old, hba([local('ann', 'scram-sha-256')])]);
      assert.match(text(), /ANSIBLE/);
      await converge(world(), [hba([local('ann', 'scram-sha-256'), local('bob', 'scram-sha-256')])]);
      await world().change([hba([local('ann', 'scram-sha-256')])]);
      assert.match(login('bob'), REJECTED);
    });

    it('has the file tasks refuse a certain typo too, but no valid rule', async () => {
      const block = (content: string) => textBlock({ path: path(), content });
      await refuses(world(), block('hostssl shop shop 192.0.2.12 scram-sha-256'), /line 4 .* without a mask/);
      await refuses(world(), block('host shop shop 192.0.2.12/32'), /too few fields/);
      await refuses(world(), file({ path: path(), content: 'local all all pear\n' }), /unknown method/);
      const valid = `host all all 192.0.2.12 255.255.255.255 md5 # a
local "a b" ann, bob peer map=a
hostnossl all +staff .example.org reject`;
      await world().change([block(valid)]);
      assert.equal(cluster().sql('SELECT count(error) FROM pg_hba_file_rules'), '0');
    });

    describe('rarer cases @full', () => {
      it('quotes names, and tells them from keywords', async () => {
        await converge(world(), [hba([local(['"all"', '"a "b", #ü"'], 'scram-sha-256')])]);
        assert.equal(login('all'), 'all');
        assert.equal(login('a "b", #ü'), 'a "b", #ü');
        assert.match(login(), REJECTED);
      });

      it('repairs its own block, and predicts several blocks', async () => {
        const tasks = [hba([local('all', 'scram-sha-256')]), hba([local('bob', 'reject')], { name: 'bans' })];
        await converge(world(), tasks);
        assert.match(login('bob'), REJECTED);
        writeFileSync(path(), text().replace('all scram-sha-256', 'all typo'));
        await converge(world(), tasks.slice(0, 1));
        assert.equal(login(), 'ann');
        await refuses(
          world(),
          hba([local('bob', 'trust')], { name: 'more' }),
          /unclear which must come first/,
        );
      });

      it('goes before a final reject, but not before a ban', async () => {
        await load('local all bob reject\nlocal all all reject\n');
        await converge(world(), [hba([local('all', 'scram-sha-256')])]);
        assert.equal(login(), 'ann');
        assert.match(login('bob'), REJECTED);
        await refuses(world(), hba([local('bob', 'scram-sha-256')]), /line 3 of .*local all bob reject/);
      });

      it('refuses hostssl without TLS, and an administrator who is no superuser', async () => {
        await refuses(world(), hba([remote({ type: 'hostssl' })]), /TLS off/);
        await load('local all ann scram-sha-256\n');
        const server = { ...cluster().server, user: 'ann', password: 'right' };
        await refuses(world(), hba([], { server }), /only a superuser/);
      });

      it('shows no secret of an option, and makes the file private', async () => {
        chmodSync(path(), 0o644);
        // The build of PostgreSQL 13 lacks LDAP.
        const hasLdap = Number(cluster().sql('SHOW server_version_num')) >= 140_000;
        const rule = (password: string) =>
          remote(
            hasLdap
              ? {
                  method: 'ldap',
                  options: {
                    ldapserver: 'localhost',
                    ldapbasedn: 'dc=example',
                    ldapbindpasswd: secret(password),
                  },
                }
              : {
                  method: 'radius',
                  options: {
                    radiusservers: '127.0.0.1',
                    radiussecrets: secret(password.replaceAll(/[ "]/g, '')),
                  },
                },
          );
        await world().change([hba([rule('first "Zq7 #')])]);
        assert.match(
          cluster().sql('SELECT unnest(options) FROM pg_hba_file_rules'),
          hasLdap ? /passwd=first "Zq7 #$/m : /secrets=firstZq7#$/m,
        );
        const { events } = await world().change([hba([rule('second Zq7')])], { diff: true });
        assert.doesNotMatch(JSON.stringify(events) + cluster().log, /Zq7/);
        assert.equal(statSync(path()).mode & 0o777, 0o640);
      });

      it('removes a block that leaves pruned', async () => {
        const before = text();
        const block = (name: string) => hba([local(name, 'scram-sha-256')], { name });
        await world().change(pruned({ name: 'clients', tasks: [block('ann'), block('bob')] }));
        await world().change(pruned({ name: 'clients', tasks: [block('ann')] }));
        assert.match(login('bob'), REJECTED);
        await world().change([block('ann'), hba([], { name: 'bob' })]);
        assert.equal(text().replace(/# BEGIN.*ann\n.*\n# END.*ann\n/, ''), before);
      });

      it('refuses a server of another host, although this host has the same file', async () => {
        const other = world().at('other');
        world().sh(`mkdir other; sed 1s/^/1/ ${cluster().data}/postmaster.pid >other/postmaster.pid`);
        const connect = async () => rewriting(world(), [['$(field 1)', other]]);
        const { said } = await world().play([hba([local('ann', 'trust')])], { connect });
        assert.match(said, /not on this host/);
        assert.doesNotMatch(text(), /ann/);
      });

      it('works on a standby', async () => {
        const standby = cluster().standby();
        try {
          await converge(world(), [hba([local('ann', 'scram-sha-256')], { server: standby.server })]);
          assert.equal(standby.client('ann', 'right'), 'ann');
        } finally {
          standby.remove();
        }
      });

      it('goes before an include that would match first, which only PostgreSQL 16 can load', async () => {
        writeFileSync(join(cluster().data, 'more.conf'), 'local all all scram-sha-256\n');
        await load('include more.conf\n');
        const { said } = await world().play([hba([local('bob', 'reject')])]);
        assert.match(said, cluster().version < 16 ? /can't load line 3/ : /^$/);
        assert.match(login('bob'), REJECTED);
      });
    });
  });
});
