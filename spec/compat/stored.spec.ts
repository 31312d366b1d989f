import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { leftOut } from '../support/left-out.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES, HOST_FILES, Site } from './site.ts';

for (const release of releasesSince('53eb2831'))
  describe(`what the release ${release} has stored @full`, function () {
    // This release introduced the formats.
    const tag = release === '53eb2831' ? ' @ci' : '';
    this.timeout(180_000);
    const site = new Site();
    const output = (line: string) => {
      const { code, stdout, stderr } = site.inside(line);
      assert.equal(code, 0, stdout + stderr);
      return stdout + stderr;
    };

    beforeEach(() => {
      site.reset();
      cpSync(join(FIXTURES, release, 'stored'), site.folder, { recursive: true });
    });
    after(() => site.dispose());

    it(`a plan is shown with its diffs${tag}`, () => {
      assert.match(output('show plan.json --diff'), /-welcome\n\s*\+hello.*\+port=81.*reload app/s);
    });

    it(`a plan is applied, whatever the number of its version${tag}`, () => {
      site.edit('plan.json', /"program":"[^"]*"/, '"program":"0.0.9"');
      const [warning = ''] = /warning: the plan is from .*/.exec(output('apply plan.json')) ?? [];
      if (release === '53eb2831') assert.match(warning, /app\/new".*token"/);
      // The argument `validate` of app/text is a function, which a plan can't store.
      else assert.match(warning, /^$|: "file \S+app\/text"\. If/);
      assert.doesNotMatch(warning, /command|log the run|flag|reload app/);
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
      [
        'the plan, which lacks a task',
        'plan.json',
        /^.*"task":"log the run".*\n/m,
        '',
        /ts-play, which made it.*planned: no change/s,
      ],
      ['a command', 'hosts.yml', 'word: one', 'word: two', /"command .*": .*the script/],
      ['a handler', 'hosts.yml', 'HUP', 'KILL', /"reload app": .*the script/],
      ["the script of a user's task type", 'hosts.yml', 'red', 'blue', /"flag": .*the script/],
      ['the playbook', 'site.ts', '0750', '0755', /the playbook has changed/],
      ['its format', 'plan.json', /},\n/, ',"basisVersion":99},\n', /made with a newer ts-play/],
    ] as const;
    for (const [what, name, from, to, reason] of CHANGES) {
      if (release === '53eb2831' && /binary source|mode of/.test(what)) {
        leftOut(
          `a change of ${what}`,
          'that release has hashed it only as a part of its own script for files',
        );
        continue;
      }
      it(`a plan is refused after a change of ${what}${what === 'a command' ? tag : ''}`, () => {
        // With the hash of the variables, any changed variable would refuse app/text before the task under test.
        site.write({ 'plan.json': site.read('plan.json').replace(/,"variables":{[^}]*}/, '') });
        // Directly after a release, the current code is still the same build.
        site.write({ 'plan.json': site.read('plan.json').replace(/"build":"\w+"/, '"build":"other"') });
        site.edit(name, from, to);
        const { code, stdout, stderr } = site.inside('apply plan.json');
        assert.match(stdout + stderr, reason);
        assert.notEqual(code, 0);
        assert.ok(!existsSync(site.path('host/app')));
      });
    }

    it(`a journal is listed, shown and reported${tag}`, () => {
      assert.match(output('runs'), /^ *1 .*steps\.ts/m);
      assert.match(site.inside('show 1 -v').stdout, /first.*second.*ready: No such file/s);
      output('report 1 -o run.html');
      assert.match(site.read('run.html'), /ready: No such file/);
    });

    it(`a failed run is resumed without the role that it finished${tag}`, () => {
      site.write({ 'host/ready': 'second\n' });
      output('resume 1');
      assert.equal(site.read('host/log'), 'second\n');
    });

    it(`cached facts are used whole${tag}`, () => {
      const [file] = readdirSync(site.path('cache/facts'));
      const { facts } = JSON.parse(site.read(`cache/facts/${file}`));
      assert.ok(
        output('facts all -i hosts.yml --max-age 99999d --output json').includes(JSON.stringify(facts)),
      );
    });
  });
