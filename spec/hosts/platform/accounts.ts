import assert from 'node:assert/strict';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import { action, group, sh, user } from '../../../lib/index.ts';
import { accountOf, accounts, block, host, perform, play, reset, succeeds } from '../pruning/box.ts';
import { isOpen, play as playAsOps } from '../undo/host.ts';

const HASH = `$6$salt$${'h/a.sh'.padEnd(86, '0')}`;
const team = (...people: string[]) => succeeds(play(block('team', people, accountOf)));
const undo = () => succeeds(perform(undoPlaybook('all')));

/** Puts a script before these programs on the `PATH` while a test runs. `$real` is the program. */
async function wrapping(programs: string, code: string, test: () => Promise<unknown>): Promise<void> {
  await host(`for name in ${programs}; do
  printf '#!/bin/sh\\nreal=%s\\n%s\\n' "$(command -v $name)" '${code}' >/usr/local/sbin/$name; chmod 755 /usr/local/sbin/$name
done`);
  await test().finally(() => host(`cd /usr/local/sbin; rm ${programs}`));
}

/** Adds the tests of accounts with `pruned` and `undo`, which depend on the host's programs. */
export function describeAccounts(tier = ''): void {
  describe('accounts', () => {
    beforeEach(reset);
    after(reset);

    it(`return with their ids, and no other account gets these${tier}`, async () => {
      const ids = (name: string) =>
        host(`id -u ${name}; id -G ${name}; grep -F ${name}: /etc/subuid /etc/subgid | cut -d: -f3`);
      await team('zza', 'zz.b');
      const before = await ids('zz.b');
      await team('zza');
      await team('zza', 'zzxb');
      const others = (await ids('zzxb')).split('\n');
      assert.deepEqual(
        others.filter((id) => before.split('\n').includes(id)),
        [],
      );
      await team('zza', 'zzxb', 'zz.b');
      assert.equal(await ids('zz.b'), before);
      await team('zza', 'zzxb');
      await undo();
      assert.equal(await ids('zz.b'), before);
    });

    it('keep the ids of a system account and its group from others, and undo restores the members', async () => {
      const of = (name: string) => [
        group({ name: `${name}g`, system: true }),
        user({ name, system: true, groups: [`${name}g`] }),
      ];
      const list = (...people: string[]) => succeeds(play(block('team', people, of)));
      const ids = async (name: string) => (await host(`id -u ${name}; id -G ${name}`)).split(/\s/);
      await list('zza', 'zzb');
      await host('gpasswd -a zza zzbg');
      const [former, before] = [await ids('zzb'), await accounts()];
      await list('zza');
      await undo();
      assert.equal((await accounts()).replace('zza,zzb', 'zzb,zza'), before);
      await list('zza');
      await list('zza', 'zzc');
      assert.deepEqual(
        (await ids('zzc')).filter((id) => former.includes(id) || Number(id) > 999),
        [],
      );
      await list('zza', 'zzc', 'zzb');
      assert.deepEqual(await ids('zzb'), former);
    });

    for (const [state, fields] of Object.entries({
      'has expired': `${HASH}:19000:3:90:5::19001:`,
      'has an inactive password': `${HASH}:19000::90:5:10::`,
      'is locked as on Red Hat': '!!:19000:0:::::',
    }))
      it(`are never usable while undo restores one that ${state}`, async () => {
        await team('zza', 'zzb');
        await host(
          `sed -i 's|^zzb:.*|zzb:${fields}|' /etc/shadow; sed -i /^zzb:/d /etc/subgid; usermod -aG adm zzb`,
        );
        // Since 4.20, shadow has no minimum age.
        const hasMinimum = (await host('chage --help')).includes('--mindays');
        const comparable = (text: string) => (hasMinimum ? text : text.replace(/:19000:\d*/g, ':19000:'));
        const before = await accounts();
        await team('zza');
        const log = '"$real" "$@"; code=$?; grep ^zzb: /etc/shadow >>/srv/zzlog; exit $code';
        await wrapping('useradd usermod chage chpasswd', log, undo);
        assert.equal(comparable(await accounts()), comparable(before));
        const withoutMinimum = (row: string) => row.replace(/:19000:\d*/, ':19000:');
        const usable = (await host('cat /srv/zzlog')).split('\n').filter((row) => !row.endsWith(':1:'));
        assert.deepEqual([...new Set(usable.map(withoutMinimum))], [withoutMinimum(`zzb:${fields}`)]);
      });

    it('accept each lock as a hash', async () => {
      for (const passwordHash of ['!!', '*', '!*', HASH, '!']) {
        await succeeds(play([user({ name: 'zza', passwordHash })]));
        assert.equal(await host('getent shadow zza | cut -d: -f2'), passwordHash);
      }
    });

    it('get an expiry date as a system account', async () => {
      await succeeds(play([user({ name: 'zza', system: true, expires: '2001-01-01', passwordHash: HASH })]));
      assert.equal(await host('getent shadow zza | cut -d: -f2,8'), `${HASH}:11323`);
    });

    it('get the parents of their home, which the useradd of shadow 4.6 does not create', async () => {
      const create = () => succeeds(play([user({ name: 'zza', home: '/srv/zz/a/home' })]));
      await wrapping('useradd', '[ -d /srv/zz/a ] && exec "$real" "$@"', create);
      assert.equal(await host('stat -c %U:%a /srv/zz /srv/zz/a'), 'root:755\nroot:755');
    });

    it('get their lock and expiry back after a lockout', async () => {
      const account = 'grep ^ops: /etc/passwd /etc/shadow';
      const before = await host(`usermod -p '!!' ops; ${account}`);
      const script = action({ title: 'script', run: sh`usermod -p '*' -e 1 ops` });
      assert.match((await playAsOps([script])).said, /login were rolled back/);
      assert.equal(await host(account), before);
      await isOpen();
    });
  });
}
