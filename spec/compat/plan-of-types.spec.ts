import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { Site, succeeded } from './site.ts';

describe('a plan of the current code with many task types @full', function () {
  this.timeout(180_000);
  const site = new Site();

  beforeEach(() => {
    site.resetMore();
    succeeded(site.inside('plan more.ts -i more.yml -o more.json'));
  });
  after(() => site.dispose());

  it('is applied @ci', () => {
    succeeded(site.inside('apply more.json'));
    const wanted = {
      crontab: "0 1 * * * other\n#Ansible: backup\n30 2 * * * backup 'all files'\n",
      jobs: '#Ansible: report\n@daily root report\n',
      'clone/file': 'second\n',
      'behind/file': 'second\n',
      'unpacked/files/one': 'one\n',
      'ufw/user.rules': '### tuple ### allow tcp 8080 0.0.0.0/0 any 192.0.2.0/24 in\n',
      page: 'Port 8080\n',
      'files/one': 'one\n',
      password: 'pass-123456',
      quoted: "to my site two words it's\n",
      words: 'a b 7 in\n',
    };
    for (const [name, text] of Object.entries(wanted)) assert.equal(site.read(`host/${name}`), text);
  });

  const CHANGES = [
    ['a job', 'more.yml', 'all files', 'nothing', /"cron backup": planned: /],
    ['a hidden line of the crontab', 'host/crontab', 'other', 'another', /"cron backup": the host's state/],
    [
      'a rule of the firewall',
      'host/ufw/user.rules',
      '',
      '### tuple ### allow tcp 1 0.0.0.0/0 any 0.0.0.0/0 in\n',
      /"firewall .*the host's state/,
    ],
    ['an archive', 'app.tar', 'one\n', 'two\n', /"archive .*planned: /],
    ['a secret', 'more.yml', 'pass-123456', 'pass-654321', /password": a text with a secret/],
    ['a value inside of quotes', 'more.yml', 'my site', 'my shop', /"holes in quotes": the script/],
  ] as const;
  for (const [what, name, from, to, reason] of CHANGES) {
    it(`is refused after a change of ${what}${what === 'a secret' ? ' @ci' : ''}`, () => {
      site.edit(name, from, to);
      const { code, stdout, stderr } = site.inside('apply more.json');
      assert.match(stdout + stderr, reason);
      assert.notEqual(code, 0);
      assert.ok(!existsSync(site.path('host/jobs')));
    });
  }
});
