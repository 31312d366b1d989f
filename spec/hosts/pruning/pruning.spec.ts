import assert from 'node:assert/strict';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import { resolveBlock } from '../../../lib/adhoc/pruned-blocks.ts';
import { authorizedKey, file, group, restart, user } from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { lab } from '../support/lab.ts';
import {
  access,
  accountOf,
  accounts,
  block,
  host,
  KEY,
  perform,
  play,
  reset,
  serviceOf,
  succeeds,
} from './box.ts';
import { describeFirewallRules } from './firewall.ts';

const BOTH = ['zza', 'zzb'];
const undo = () => perform(undoPlaybook('all'));
const customers = (people: readonly string[]) =>
  block('customers', people, (name) => [accountOf(name), serviceOf(name)], { maxRemoved: 2 });
const accessOf = (people: readonly string[]) => `${`${people.join(' ')}\n`.repeat(4)}end`.trim();

describe('pruned on a host @full', function () {
  this.timeout('10m');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
  });
  after(() => lab('down'));
  beforeEach(reset);

  it('removes a customer without a restart, and undo restores the whole account @ci', async () => {
    await succeeds(play(customers(BOTH)));
    await host(`echo zzb:chosen | chpasswd; usermod -aG adm,mail -e 2040-01-01 -c 'B, Ltd' zzb; chage -M 90 zzb
{ crontab -l -u zzb; echo '@hourly own-job'; } | crontab -u zzb -`);
    const before = await accounts();
    const { events } = await succeeds(play(customers(['zza']), { diff: true, scripts: true }));
    assert.equal(await access(), accessOf(['zza']));
    assert.doesNotMatch(JSON.stringify(events), /"task":"restart zzb"|\$y\$/);
    assert.equal(await host(`find /var/lib/ts-play -type f -perm /077 -exec grep -lF '$y$' {} + || :`), '');
    await succeeds(undo());
    assert.equal(await accounts(), before);
    await succeeds(play(customers(BOTH), { drift: true }));
    await succeeds(play(customers(['zza'])));
    assert.equal(await access(), accessOf(['zza']));
  });

  it('counts a leaver with two keys and a unit as one removal, and stops for two leavers @ci', async () => {
    const second = (user: string) => authorizedKey({ user, key: KEY.replace(/C$/, 'D') });
    const unit = (name: string) => [accountOf(name).slice(0, 2), second(name), serviceOf(name)];
    const team = (people: readonly string[]) => block('team', people, unit);
    await succeeds(play(team(BOTH)));
    const before = await access();
    assert.deepEqual([(await play(team([]))).exitCode, await access()], [2, before]);
    await succeeds(play(team(['zza'])));
    assert.equal(await host('grep -o ^zz. /etc/passwd'), 'zza');
  });

  it('gives a returning name its ids, and needs a declaration if its password is lost @ci', async () => {
    const team = (people: readonly string[], more = {}) =>
      block('team', people, (name) => [user({ name, ...more })]);
    await succeeds(play(team(BOTH)));
    const ids = () => host('id zzb; grep ^zzb: /etc/subuid /etc/subgid');
    const before = await ids();
    await succeeds(play(team(['zza'])));
    assert.match((await succeeds(play(team(BOTH)))).said, /earlier user zzb/);
    await host('echo zzb:chosen | chpasswd; usermod -aG adm zzb');
    await succeeds(play(team(['zza'])));
    for (const check of [true, false]) {
      const { exitCode, events } = await play(team(BOTH), { check });
      assert.match(JSON.stringify(events), /without the old password.*ts-play undo.*passwordHash/);
      assert.deepEqual([exitCode, await host('getent passwd zzb || echo gone')], [2, 'gone']);
    }
    await succeeds(play(team(BOTH, { passwordHash: '!' })));
    assert.deepEqual([await ids(), await host('getent shadow zzb | cut -d: -f2')], [before, '!']);
    assert.equal((await succeeds(play(team(BOTH)))).said, '');
    await host('userdel zzb');
    await succeeds(play(team(BOTH)));
  });

  it('restores a user after a mistyped name, as its error advises', async () => {
    await succeeds(play(customers(BOTH)));
    await host('echo zzb:chosen | chpasswd; usermod -aG adm zzb');
    const account = () => host('getent shadow zzb; id zzb; systemctl is-active zzb');
    const before = await account();
    await succeeds(play(customers(['zza', 'zzx'])));
    assert.match((await play(customers(BOTH))).said, /without the old password/);
    await undo();
    await succeeds(play(customers(BOTH)));
    assert.equal(await account(), before);
  });

  const groupsOf = (name: string) => host(`id -nG ${name} | tr ' ' '\\n' | grep -v ^zz | sort | xargs`);
  const admin = (groups: string[], more = {}, ofBlock = {}) =>
    block('team', ['zza'], (name) => [user({ name, groups, ...more })], ofBlock);

  it('removes the groups that have left a user, but no other, and undo restores them @ci', async () => {
    await succeeds(play(admin(['sudo', 'adm', 'users'])));
    await host('gpasswd -a zza mail');
    assert.equal((await succeeds(play(admin(['sudo', 'adm', 'users'])))).said, '');
    assert.equal((await play(admin(['adm']), { drift: true })).exitCode, 2);
    for (const check of [true, false])
      assert.equal((await succeeds(play(admin(['adm']), { check }))).said, '');
    assert.equal(await groupsOf('zza'), 'adm mail');
    await succeeds(play(admin(['adm']), { drift: true }));
    await succeeds(undo());
    assert.equal(await groupsOf('zza'), 'adm mail sudo users');
    await succeeds(play(admin(['adm'], { onlyGroups: true })));
    await host('gpasswd -a zza sudo');
    assert.equal((await succeeds(play(admin(['adm'])))).said, '');
    assert.equal(await groupsOf('zza'), 'adm sudo');
  });

  it('fails for a group that an account had before the block, until the block adopts it @ci', async () => {
    await host('useradd -G sudo zza');
    await succeeds(play(admin(['sudo', 'adm'])));
    const { exitCode, said } = await play(admin([]));
    assert.match(said, /keeps membership of zza in sudo, which it has not created/);
    assert.deepEqual([exitCode, await groupsOf('zza')], [2, 'sudo']);
    await succeeds(play(admin([], {}, { adopt: true })));
    assert.equal(await groupsOf('zza'), '');
  });

  it('keeps a group that the list now has under another name', async () => {
    await succeeds(play(admin(['sudo'])));
    await succeeds(play(admin([await host('getent group sudo | cut -d: -f3')])));
    assert.equal(await groupsOf('zza'), 'sudo');
  });

  it('removes the groups of a user who has moved to another block, unless that block lists them', async () => {
    const inGroups =
      (...groups: string[]) =>
      (name: string) => [user({ name, groups })];
    const teams = (admins: string[], developers: string[]) => [
      block('admins', admins, inGroups('sudo', 'adm')),
      block('developers', developers, inGroups('adm')),
    ];
    await succeeds(play(teams([...BOTH, 'zzc'], [])));
    assert.match((await play(teams(['zza'], ['zzb', 'zzc']))).said, /more than maxRemoved/);
    await succeeds(play(teams(['zza'], ['zzb'])));
    assert.equal(await groupsOf('zzb'), 'adm');
    assert.equal((await succeeds(play(teams(['zza'], ['zzb']), { drift: true }))).said, '');
  });

  for (const system of [true, false])
    it(`reserves the ids of an account and its group with system: ${system}${system ? ' @ci' : ''}`, async () => {
      const of = (name: string) => [
        group({ name: `${name}g`, system }),
        user({ name, system, groups: [`${name}g`] }),
      ];
      const list = (...people: string[]) => succeeds(play(block('team', people, of)));
      const idsOf = async (name: string) =>
        (await host(`id -u ${name}; id -G ${name}; grep ^${name}: /etc/subuid | cut -d: -f2`)).split(/\s+/);
      await list(...BOTH);
      const former = await idsOf('zzb');
      await host('gpasswd -a zza zzbg');
      await list('zza');
      await succeeds(undo());
      assert.deepEqual(
        [await idsOf('zzb'), await host('getent group zzbg | cut -d: -f4')],
        [former, 'zza,zzb'],
      );
      await list('zza');
      await list('zza', 'zzc');
      assert.deepEqual(
        (await idsOf('zzc')).filter((id) => former.includes(id)),
        [],
      );
      await list('zza', 'zzc', 'zzb');
      assert.deepEqual(await idsOf('zzb'), former);
    });

  it('removes an account after the later block that stops its service', async () => {
    const two = (people: readonly string[]) => [
      block('accounts', people, accountOf),
      block('apps', people, serviceOf),
    ];
    await succeeds(play(two(BOTH)));
    const before = await accounts();
    await succeeds(play(two(['zza'])));
    assert.equal(await access(), accessOf(['zza']));
    await succeeds(play(two(['zza']), { drift: true }));
    await succeeds(undo());
    assert.equal(await accounts(), before);
  });

  it('names force for a user with a process, and takes it from the block', async () => {
    await succeeds(play(block('team', BOTH, accountOf)));
    await host('systemd-run --collect --unit zzsession --uid zzb sleep 9999');
    assert.match(
      (await play(block('team', ['zza'], accountOf))).said,
      /pruned\(\{ name: 'team', force: true/,
    );
    await succeeds(play(block('team', ['zza'], accountOf, { force: true })));
    assert.equal(await host('getent passwd zzb || echo gone'), 'gone');
  });

  it('starts a unit again after undo, and restarts a unit whose other file remains', async () => {
    const content = '[Service]\nExecStart=/bin/sleep 9999\n';
    const unit = (name: string) => [
      file({ path: `/etc/systemd/system/${name}.service`, content }, { notify: restart(name) }),
    ];
    await host("printf '[Service]\\nExecStart=/bin/sleep 7777\\n' >/run/systemd/system/zzother.service");
    await succeeds(play(block('units', [...BOTH, 'zzother'], unit)));
    await succeeds(play(block('units', ['zza'], unit, { maxRemoved: 2 })));
    const state = () =>
      host(
        'echo $(systemctl is-active zzb) $(tr -d "\\0" </proc/$(systemctl show -P MainPID zzother)/cmdline)',
      );
    assert.equal(await state(), 'inactive /bin/sleep7777');
    await succeeds(undo());
    assert.equal(await state(), 'active /bin/sleep9999');
    await host('systemctl stop zzother; rm /run/systemd/system/zzother.service');
  });

  for (let seed = 1; seed <= Number(process.env['TS_PLAY_PRUNE_CASES'] ?? 3); seed += 1)
    it(`reports every difference from its list in generated history ${seed}`, async () => {
      let state = seed * 7919;
      const random = (count: number) => {
        state = (state * 48271) % 0x7fffffff;
        return state % count;
      };
      const of = (name: string) => [
        accountOf(name, { tags: ['users'] }),
        serviceOf(name, { tags: ['apps'] }),
      ];
      const base = file({ path: '/srv/zzmotd', content: 'x' }, { tags: ['always', 'users', 'apps'] });
      const log: string[] = [];
      let [name, people]: [string | undefined, string[]] = ['one', []];
      const tasks = () => [base, name !== undefined && block(name, people, of, { maxRemoved: 2 })];
      for (let round = 0; round < 8; round += 1) {
        if (random(4) === 0) name = ['one', 'two', undefined][random(3)];
        people = name === undefined ? [] : ['zza', 'zzb', 'zzc'].filter(() => random(3) > 0);
        const options = [
          {},
          {},
          { tags: ['users'] },
          { tags: ['users', 'apps'] },
          { confirmRemoval: ['one', 'two'] },
        ][random(5)];
        log.push(JSON.stringify([name, people, options, (await play(tasks(), options)).exitCode]));
        if (random(4) === 0) log.push(`undo: ${(await undo()).exitCode}`);
        const found = await access();
        const { exitCode } = await play(tasks(), { drift: true });
        assert.ok(found === accessOf(people) || exitCode === 2, `${log.join('\n')}\n${found}`);
      }
      const confirmRemoval = ['one', 'two'];
      await play(tasks(), { confirmRemoval });
      for (const other of confirmRemoval)
        if (other !== name) await succeeds(perform(resolveBlock('all', 'remove', { name: other })));
      await succeeds(play(tasks(), { confirmRemoval }));
      await succeeds(play(tasks(), { drift: true }));
      assert.equal(await access(), accessOf(people), log.join('\n'));
      assert.equal(
        await host('for each in /srv/zz?; do [ ! -d "$each" ] || [ -s "$each/db" ] || echo "$each"; done'),
        '',
      );
    });

  describeFirewallRules();
});
