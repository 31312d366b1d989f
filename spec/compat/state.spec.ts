// The fixtures are from record-state.mjs.
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { releasesSince } from './releases.ts';
import { Site, succeeded } from './site.ts';

for (const release of releasesSince('af848bc3')) {
  describe(`a pruned block of the release ${release} @full`, function () {
    this.timeout(300_000);
    const site = new Site();
    const play = (people: string, options = '') =>
      site.shell(`. ./team.sh; export PEOPLE=${people}; ts_play team.mjs -i hosts.yml ${options}`);
    const list = (people: string, options = '') => succeeded(play(people, options));
    const accounts = () => site.read('system/etc/passwd').match(/^(?:bob|eve|zoe):x:\d+:\d+/gm);

    beforeEach(() => site.restore(release, 'team'));
    after(() => site.dispose());

    it('changes nothing with the same list', () => assert.match(list('bob'), /nothing changed/));

    it('removes every resource that it has created, and runs the stored scripts @ci', () => {
      assert.deepEqual(readdirSync(site.path('host/team')).sort(), ['block', 'conf', 'current', 'data']);
      list('', '--confirm-removal team');
      const units = ['active', 'enabled'].map((state) => `units/team.service.${state}`);
      for (const name of ['team', 'team.db', 'jobs', ...units])
        assert.ok(!existsSync(site.path(`host/${name}`)), name);
      for (const name of ['host/conf', 'host/keys', 'system/etc/passwd', 'system/etc/group'])
        assert.doesNotMatch(site.read(name), /token|team|bob/, name);
      assert.deepEqual(site.read('host/log').trim().split('\n').sort(), ['drain', 'reload', 'validate']);
      assert.equal(site.read('host/motd'), 'hello\n');
    });

    it('keeps the ids of a former user from a new account, and returns them to that user @ci', () => {
      // The release has not recorded whether eve had a password.
      assert.match(play('bob,zoe,eve').stdout, /eve, who would return without the old password/);
      site.write({ 'team.mjs': site.read('team.mjs').replace('createHome: false', "$&, passwordHash: '!'") });
      list('bob,zoe,eve');
      assert.deepEqual(accounts(), ['bob:x:1002:1002', 'zoe:x:1004:1004', 'eve:x:1003:1003']);
    });
  });

  describe(`failed runs of the release ${release} @full`, function () {
    this.timeout(300_000);
    const site = new Site();

    beforeEach(() => {
      site.restore(release, 'join');
      site.write({ 'host/ready': '' });
    });
    after(() => site.dispose());

    it('are resumed with the shared result, and without its task @ci', () => {
      succeeded(site.inside('resume 1'));
      assert.equal(site.read('host/log'), 'create\nb 0 id é created\n');
    });

    it('have a handler that runs from its stored script @ci', () => {
      const [marker = ''] = readdirSync(site.path('var/owed'));
      assert.match(site.read(`var/owed/${marker}`), /,playbook1:join\.mjs,script1:90:/);
      succeeded(site.inside("pending-handlers c -i rollout.yml --run 'restart app'"));
      assert.equal(site.read('host/log'), "create\nit's restarted\n");
      assert.deepEqual(readdirSync(site.path('var/owed')), []);
    });

    it('have a handler that only its own playbook reports after its task has left', () => {
      const play = (playbook: string) =>
        site.shell(`export IS_RETIRED=1; ts_play ${playbook} -i rollout.yml --output json`);
      site.write({ 'other.mjs': site.read('join.mjs') });
      assert.match(play('join.mjs').stdout, /"orphaned-handler"/);
      assert.doesNotMatch(succeeded(play('other.mjs')), /is pending from an earlier run/);
    });
  });
}

for (const release of releasesSince('77a4931f'))
  describe(`a pruned block with groups of the release ${release} @ci`, function () {
    this.timeout(300_000);
    const site = new Site();
    const play = (variables: string) =>
      site.shell(`. ./team.sh; export ${variables}; ts_play crew.mjs -i hosts.yml`);
    const crew = (variables: string) => succeeded(play(variables));

    beforeEach(() => site.restore(release, 'crew'));
    after(() => site.dispose());

    it('changes nothing with the same list', () => {
      const output = crew('TEAMS=dev MEMBER_OF=dev');
      assert.match(output, /nothing changed/);
      assert.doesNotMatch(output, /warning/i);
    });

    it('fails the playbook that has lost it', () => {
      const { code, stdout } = play('IS_RETIRED=1');
      assert.deepEqual([code, /pruned "crew", including user ann/.test(stdout)], [2, true]);
    });

    it('fails for a group that has left an older account, and removes it with adopt', () => {
      const { code, stdout } = play('TEAMS=dev');
      assert.deepEqual([code, /keeps membership of ann in dev/.test(stdout)], [2, true]);
      assert.match(site.read('system/etc/group'), /^dev:.*:ann$/m);
      site.write({ 'crew.mjs': site.read('crew.mjs').replace("'crew', tasks", '$&, adopt: true') });
      crew('TEAMS=dev');
      assert.match(site.read('system/etc/group'), /^dev:.*:$/m);
    });

    it('keeps the gid of a former group from a new group, and returns it to that group', () => {
      const gid = site.read('var/former-users.1/qa:group').trim();
      crew('TEAMS=dev,ops,qa MEMBER_OF=dev');
      assert.deepEqual(site.read('system/etc/group').match(new RegExp(`^\\w+(?=:x:${gid}:)`, 'gm')), ['qa']);
    });
  });
