import assert from 'node:assert/strict';
import { existsSync, readlinkSync, statSync } from 'node:fs';
import { HOST_FILES, Site, succeeded } from './site.ts';

describe('a plan of the current code for the recorded project @full', function () {
  this.timeout(180_000);
  const site = new Site();
  let plan: string;

  /** A secret in a file that all users can read needs a mode. */
  function reset(): void {
    site.reset();
    site.edit('site.ts', "path: '/srv/host/key',", "$& mode: '0600',");
  }

  before(() => {
    reset();
    succeeded(site.inside('plan site.ts -i hosts.yml -o plan.json'));
    plan = site.read('plan.json');
  });
  beforeEach(() => {
    reset();
    site.write({ 'plan.json': plan });
  });
  after(() => site.dispose());

  it('is applied @ci', () => {
    succeeded(site.inside('apply plan.json'));
    const wanted = {
      'app/new': 'new\n',
      'app/image': '\0one',
      motd: 'hello\n',
      binary: 'text\n',
      token: 'tok-123456',
      conf: HOST_FILES['host/conf'].replace('80\na=1', '81\na=2'),
      login: 'key=example\n',
      made: 'one\n',
      flag: 'red\n',
      log: 'run\nHUP\n',
    };
    for (const [name, text] of Object.entries(wanted)) assert.equal(site.read(`host/${name}`), text);
    assert.equal(statSync(site.path('host/motd')).mode & 0o777, 0o640);
    assert.equal(readlinkSync(site.path('host/current')), 'app');
    assert.ok(!existsSync(site.path('host/old')));
  });

  const CHANGES = [
    ['a binary file', 'host/binary', 'one', 'two', /binary": the host's state/],
    ['a line outside of the diff', 'host/conf', 'g=1', 'g=2', /port=81": the host's state/],
    ['a file that needed no change', 'host/same', 'same', 'other', /same": planned: no change/],
    ["the state of a user's task type", 'host/flag', 'white', 'black', /"flag": the host's state/],
    ['the address', 'hosts.yml', 'word:', 'ansible_host: 127.0.0.2, word:', /the host's address/],
    ['the content of a file', 'hosts.yml', 'hello', 'bye', /motd": .* is not the same/],
    ['a binary source', 'image', 'one', 'two', /image": .*the script/],
    ['the mode of a new file', 'hosts.yml', '0604', '0666', /new": .*the script/],
    ['the mode of a new directory', 'hosts.yml', '0701', '0777', /data\/": .*the script/],
    ['the plan, which lacks a task', 'plan.json', /^.*"task":"log the run".*\n/m, '', /planned: no change/],
    ['a command', 'hosts.yml', 'word: one', 'word: two', /"command .*": .*the script/],
    ['a handler', 'hosts.yml', 'HUP', 'KILL', /"reload app": .*the script/],
    ["the script of a user's task type", 'hosts.yml', 'red', 'blue', /"flag": .*the script/],
    ['the playbook', 'site.ts', '0750', '0755', /the playbook has changed/],
    ['its format', 'plan.json', /"basisVersion":\d+/, '"basisVersion":99', /made with a newer ts-play/],
  ] as const;
  for (const [what, name, from, to, reason] of CHANGES)
    it(`is refused after a change of ${what}${what === 'a command' ? ' @ci' : ''}`, () => {
      // With the hash of the variables, any changed variable would refuse app/text before the task under test.
      site.write({ 'plan.json': plan.replace(/,"variables":{[^}]*}/, '') });
      site.edit(name, from, to);
      const { code, stdout, stderr } = site.inside('apply plan.json');
      assert.match(stdout + stderr, reason);
      assert.notEqual(code, 0);
      assert.ok(!existsSync(site.path('host/app')));
    });
});
