import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { version } from '../../lib/util/package.ts';
import { ends } from '../host/processes.ts';
import { until } from '../support/polling.ts';
import { type CommandOutput, Workplace } from './command.ts';

const INVENTORY = `all:
  vars:
    ansible_connection: local
    ansible_become: false
  children:
    web:
      hosts:
        one:
        two:
`;

const PLAYBOOK = `import { command, definePlaybook, defineRole, sh } from 'ts-play';

const mark = defineRole({
  name: 'mark',
  description: 'leaves a mark',
  prefix: 'mark_',
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: { mark_count: { type: 'integer', default: 1, description: 'how often' } },
  },
  steps: [
    () => (host) => [
      command(
        { run: sh\`echo \${host.vars.mark_count} >\${FOLDER}/\${host.name}\`, creates: \`\${FOLDER}/\${host.name}\` },
        { title: 'leave a mark', tags: ['marks'] },
      ),
    ],
  ],
});
const FOLDER: string = import.meta.dirname;

export default definePlaybook({ plays: [{ name: 'marks', hosts: 'web', roles: [mark()] }] });
`;

const SLOW = `import { action, definePlaybook, sh } from 'ts-play';
const pid: string = import.meta.dirname + '/pid';
export default definePlaybook({
  plays: [
    {
      name: 'slow',
      hosts: 'one',
      tasks: [action({ title: 'sleep long', run: sh\`trap '' TERM; sh -c 'echo $$ >"$1"; exec sleep 60' sh \${pid}\` })],
    },
  ],
});
`;

const INPUTS: Readonly<Record<string, string>> = {
  'hosts.yml': INVENTORY,
  'site.ts': PLAYBOOK,
  'slow.ts': SLOW,
  'prints.ts': `import { definePlaybook, defineRole } from 'ts-play';
const note = defineRole({
  name: 'note', description: 'a document', prefix: 'note_', vars: { type: 'object', additionalProperties: false, properties: {} },
  steps: [({ report, warn }) => { warn('careful'); report({ title: 'T', text: 'a: 1\\n\\tb', data: 1 }); return () => []; }],
});
export default definePlaybook({ printsReports: true, plays: [{ name: 'p', hosts: 'all', roles: [note()] }] });
`,
  'throws.ts': `import { definePlaybook } from 'ts-play';\n\nconst port: number = 1;\nif (port > 0) {\n  throw new Error('not today');\n}\nexport default definePlaybook({ plays: [] });\n`,
  'syntax.ts': `import { definePlaybook } from 'ts-play';\nexport default definePlaybook({ plays: [ ;\n`,
  'types.ts': `import { definePlaybook } from 'ts-play';\n\nexport default definePlaybook({ plays: [{ name: 'p', hosts: 3 }] });\n`,
  'misspelt.ts': `import { definePlaybok } from 'ts-play';\nexport default definePlaybok({ plays: [] });\n`,
  'uncalled.mjs': `import { haPolicy } from 'ts-play/roles/ha-policy';\nexport default { plays: [{ name: 'p', hosts: 'web', roles: [haPolicy] }] };\n`,
  'empty.ts': 'export const plays = [];\n',
  'nowhere.ts': `import { definePlaybook } from 'ts-play';\nexport default definePlaybook({ plays: [{ name: 'p', hosts: 'wbeb' }] });\n`,
  'spare.ts': `import { definePlaybook } from 'ts-play';\nexport default definePlaybook({ plays: ['web', 'spares'].map((hosts) => ({ name: hosts === 'web' ? 'full' : 'empty', hosts, tasks: () => [] })) });\n`,
  'empty.yml':
    'all:\n  children:\n    web:\n      hosts:\n        one: { ansible_connection: local }\n    spares:\n',
  'none.yml': 'all: { hosts: { one: }, children: { web: , spares: } }\n',
  'broken.yml': 'all:\n  hosts:\n    one: {\n',
  'key.yml': INVENTORY.replace('children:', 'childern:'),
  'type.yml': `${INVENTORY.replace('one:', 'one: { mark_count: many }')}`,
  'unknown.yml': `${INVENTORY.replace('one:', 'one: { mark_cuont: 2 }')}`,
};

describe('the command line @ci', () => {
  const place = new Workplace({ inProcess: true });
  before(() => place.write(INPUTS));
  after(() => place.dispose());

  const events = ({ stdout }: CommandOutput) =>
    stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as RunEvent);
  const refused = async (args: readonly string[], ...words: readonly RegExp[]) => {
    const outcome = await place.run(...args);
    assert.equal(outcome.code, 1, `${args.join(' ')}: ${outcome.stdout}${outcome.stderr}`);
    for (const each of words) assert.match(outcome.stderr, each);
    assert.doesNotMatch(outcome.stderr, /^\s+at .*\.js/m, 'a stack trace');
    return outcome;
  };
  const site = ['site.ts', '-i', 'hosts.yml'];

  it('prints only the reports of a playbook with printsReports on stdout, as they are', async () => {
    const args = ['prints.ts', '-i', 'one,', '-e', 'ansible_connection=local'];
    const { code, stdout, stderr } = await place.run(...args);
    assert.equal(code, 0, stderr);
    assert.equal(stdout, 'a: 1\n\tb\n');
    assert.match(stderr, /warning: careful[\s\S]*RECAP/);
    assert.doesNotMatch(stderr, /a: 1/);
    const json = events(await place.run(...args, '--output', 'json'));
    assert.deepEqual([json.some(({ type }) => type === 'report'), json.at(-1)?.type], [true, 'recap']);
  });

  describe('usage', () => {
    it('prints its version', async () => {
      for (const flag of ['--version', '-V'])
        assert.deepEqual(await place.start(flag).ended, { code: 0, stdout: `${version()}\n`, stderr: '' });
    });

    it('prints its help with --help and without arguments', async () => {
      const { code, stdout } = await place.run('--help');
      assert.equal(code, 0);
      assert.match(stdout, /--skip-tags[\s\S]*Exit codes/);
      await refused([], /Usage: ts-play/);
    });

    it('has groups and examples in its help, which fits 80 columns', async () => {
      const { stdout } = await place.run('--help');
      assert.match(
        stdout,
        /^Examples:\n {2}ts-play .*^Login:\n {2}-u, --user.*^Commands:\n Without a playbook:\n {2}exec /ms,
      );
      const lines = `${stdout}${(await place.run('apply', '--help')).stdout}`.split('\n');
      assert.deepEqual(
        lines.filter((line) => line.length > 80 && !line.endsWith('README.md')),
        [],
      );
    });

    it('suggests the correct name of a misspelt option', () =>
      refused([...site, '--chekc'], /unknown option '--chekc'[\s\S]*--check/).then(() => {}));

    it('refuses invalid values and too many arguments', async () => {
      await refused([...site, '-f', '0'], /forks[\s\S]*positive whole number/);
      await refused([...site, '--output', 'xml'], /live, plain, json/);
      await refused(['site.ts', 'other.ts', '-i', 'hosts.yml'], /too many arguments/);
    });

    it('refuses options that it would have to ignore', async () => {
      await refused([...site, '-l', 'one', '-l', 'two'], /Combine the patterns: --limit 'one,two'/);
    });

    it('refuses options without effect and missing files before it contacts a host', async () => {
      await refused([...site, '--become-user', 'eve'], /--become-user has no effect without -b/);
      await refused([...site, '--private-key', 'gone'], /private key .*gone does not exist/, /--private-key/);
    });

    it('refuses empty names, which come from unset shell variables', async () => {
      for (const option of ['-i', '-u', '-t', '--private-key', '--become-user'])
        await refused(['site.ts', option, ''], /It must (?:not be empty|name at least one tag)/);
    });

    it('asks for an inventory', () =>
      refused(['site.ts'], /no inventory given[\s\S]*ts-play site.ts -i/).then(() => {}));

    it('also ends with a recap in JSON', async () => {
      for (const args of [
        ['--chekc', '--output', 'json', 'site.ts'],
        ['nope.ts', '-i', 'hosts.yml', '--output=json'],
      ]) {
        const recap = events(await refused(args)).at(-1);
        assert.ok(recap?.type === 'recap');
        assert.deepEqual([recap.exitCode, recap.hosts, recap.errors?.[0]?.code], [1, {}, 'input']);
      }
    });
  });

  describe('a playbook', () => {
    it('that is missing: suggests the most similar name', () =>
      refused(['siet.ts', '-i', 'hosts.yml'], /no such playbook: siet.ts/, /did you mean site.ts/).then(
        () => {},
      ));

    it('that throws: reports the place', () =>
      refused(['throws.ts', '-i', 'hosts.yml'], /threw an error/, /throws\.ts:5:9/, /not today/).then(
        () => {},
      ));

    it('that throws: reports the line of the file also in JSON', async () => {
      const [event] = events(await refused(['throws.ts', '-i', 'hosts.yml', '--output', 'json']));
      assert.ok(event?.type === 'error');
      assert.match(event.error.source ?? '', /^5 \| .*\n {2}\| {9}\^$/);
    });

    it("that can't be parsed: reports the place", () =>
      refused(['syntax.ts', '-i', 'hosts.yml'], /not valid TypeScript/, /syntax\.ts:2:42/).then(() => {}));

    it('with a type error: reports the place', () =>
      refused(['types.ts', '-i', 'hosts.yml'], /type error/, /types\.ts:3:\d+/, /is not assignable/).then(
        () => {},
      ));

    it('with a misspelt import: reports the name', () =>
      refused(['misspelt.ts', '-i', 'hosts.yml'], /misspelt\.ts:1:10/, /definePlaybok/).then(() => {}));

    it('in JavaScript: checks it without types', () =>
      refused(
        ['uncalled.mjs', '-i', 'hosts.yml'],
        /roles\[0\] of play "p" is the role ha-policy, but it was not called/,
      ).then(() => {}));

    it('without plays: shows how to export them', () =>
      refused(['empty.ts', '-i', 'hosts.yml'], /no plays/, /export default definePlaybook/).then(() => {}));

    it('for unknown hosts: suggests the most similar name', () =>
      refused(
        ['nowhere.ts', '-i', 'hosts.yml'],
        /no host or group is called "wbeb"/,
        /did you mean "web"/,
      ).then(() => {}));
  });

  describe('an inventory', () => {
    const wrong = (file: string, ...words: readonly RegExp[]) =>
      refused(['site.ts', '-i', file], ...words).then(() => {});

    it('that is missing', () => wrong('nope.yml', /nope\.yml/));
    it('with a syntax error', () => wrong('broken.yml', /broken\.yml:\d+:\d+/));
    it('with a misspelt key', () => wrong('key.yml', /childern/, /did you mean "children"/, /key\.yml:5:3/));
    it('with a variable of the wrong type', () =>
      wrong('type.yml', /mark_count of role mark must be integer/, /type\.yml:8:16/, /"many"/));
    it('with an unknown variable', () =>
      wrong('unknown.yml', /mark_cuont/, /did you mean "mark_count"/, /:8:\d+/));
  });

  describe('a run', () => {
    it('lists hosts and tasks without changing anything', async () => {
      const hosts = await place.run(...site, '--list-hosts', '--limit', 'two');
      assert.deepEqual([hosts.code, hosts.stdout], [0, 'play marks (web): 1 host\n  two\n']);
      const tasks = await place.run(...site, '--list-tasks');
      assert.deepEqual([tasks.code, tasks.stdout], [0, 'play marks (web)\n  role mark\n    leave a mark\n']);
      assert.equal(existsSync(place.path('one')), false);
    });

    it('lists tags without a warning if all tasks are known', async () => {
      assert.deepEqual(await place.run(...site, '--list-tags'), {
        code: 0,
        stdout: 'tags: marks\n',
        stderr: '',
      });
    });

    it('warns that the tags of tasks that depend on facts are not listed', async () => {
      place.write({
        'facts.mjs': `import { debug, definePlaybook } from 'ts-play';
const tasks = ({ facts }) => [debug(facts.os.id, { tags: ['os'] })];
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] });`,
      });
      const { stderr } = await place.run('facts.mjs', '-i', 'a,', '--list-tags');
      assert.match(stderr, /^warning: the list of tags may be incomplete/);
    });

    it('lists tasks by their tags, and refuses a tag that no task has', async () => {
      const tagged = await place.run(...site, '--list-tasks', '-t', 'marks');
      assert.match(tagged.stdout, /leave a mark/);
      const others = await place.run(...site, '--list-tasks', '--skip-tags', 'marks');
      assert.equal(others.stdout, 'play marks (web)\n  role mark\n');
      await refused([...site, '-t', 'mraks'], /has the tag "mraks"/, /--tags/, /did you mean "marks"/);
    });

    it('warns about a play without hosts, and refuses a run without hosts', async () => {
      const listed = await place.run('spare.ts', '-i', 'empty.yml', '--list-hosts');
      assert.deepEqual(listed, {
        code: 0,
        stdout: 'play full (web): 1 host\n  one\n',
        stderr:
          'warning: play "empty" has no hosts: the group spares (empty.yml:6:5) has no hosts [play-without-hosts]\n',
      });
      await refused(['spare.ts', '-i', 'none.yml'], /nothing to do: no play has hosts/, /group web/);
    });

    it('merges several inventories, and variables next to the playbook', async () => {
      mkdirSync(place.path('book/group_vars'), { recursive: true });
      place.write({
        'book/site.ts': PLAYBOOK,
        'book/group_vars/web.yml': 'mark_count: many\n',
        'more.ini': '[web]\nthree ansible_connection=local\n',
      });
      const args = ['book/site.ts', '-i', 'hosts.yml', '-i', 'more.ini', '--list-hosts'];
      await refused(args, /mark_count of role mark must be integer/, /book\/group_vars\/web\.yml:1:1/);
      place.write({ 'book/group_vars/web.yml': 'mark_count: 3\n' });
      const { stdout } = await place.run(...args);
      assert.equal(stdout, 'play marks (web): 3 hosts\n  one\n  two\n  three\n');
    });

    it('predicts the changes, makes them, and changes nothing the second time', async () => {
      const recap = async (...args: readonly string[]) => {
        const outcome = await place.run(...site, '--output', 'json', ...args);
        assert.equal(outcome.code, 0, outcome.stdout + outcome.stderr);
        assert.equal(outcome.stderr, '');
        const last = events(outcome).at(-1);
        assert.ok(last?.type === 'recap');
        return Object.values(last.hosts).map(({ ok, changed, skipped }) => [ok, changed, skipped]);
      };
      assert.deepEqual(await recap('--check'), [
        [0, 1, 0],
        [0, 1, 0],
      ]);
      assert.equal(existsSync(place.path('one')), false);
      assert.deepEqual(await recap('--skip-tags', 'marks'), [
        [0, 0, 1],
        [0, 0, 1],
      ]);
      assert.deepEqual(await recap('-e', 'mark_count=7'), [
        [0, 1, 0],
        [0, 1, 0],
      ]);
      assert.equal(readFileSync(place.path('two'), 'utf8'), '7\n');
      assert.deepEqual(await recap(), [
        [1, 0, 0],
        [1, 0, 0],
      ]);
    });

    for (const [how, signal] of [
      ['on Ctrl-C', 'SIGINT'],
      ['on SIGTERM', 'SIGTERM'],
      ['on SIGHUP', 'SIGHUP'],
    ] as const)
      it(`ends ${how}: stops its tasks, reports them, and exits with 130`, async () => {
        const { child, ended } = place.start('slow.ts', '-i', 'hosts.yml', '--output', 'json');
        const pid = await pidWhen('pid');
        child.kill(signal);
        const outcome = await ended;
        assert.equal(outcome.code, 130, outcome.stderr);
        const last = events(outcome).at(-1);
        assert.ok(last?.type === 'recap');
        assert.deepEqual(
          last.interrupted?.map(({ host, task }) => [host, task]),
          [['one', 'sleep long']],
        );
        assert.ok(await ends(pid, 10_000), 'it is still running');
      });

    it('ends cleanly when its terminal is closed, with two SIGHUP and closed output', async () => {
      const { child, ended } = place.start('slow.ts', '-i', 'hosts.yml', '--output', 'plain');
      const pid = await pidWhen('pid');
      child.stdout?.destroy();
      child.stderr?.destroy();
      child.kill('SIGHUP');
      await sleep(100);
      child.kill('SIGHUP');
      assert.equal((await ended).code, 130);
      assert.ok(await ends(pid, 10_000), 'it is still running');
    });

    it('ends at once on a second Ctrl-C', async () => {
      const { child, ended } = place.start('slow.ts', '-i', 'hosts.yml', '--output', 'plain');
      const pid = await pidWhen('pid');
      child.kill('SIGINT');
      // The kernel merges a signal with an identical one that is still pending.
      const status = () => readFileSync(`/proc/${child.pid}/status`, 'utf8');
      await until(status, (text) => /^ShdPnd:\s+0+$/m.test(text), 30);
      await sleep(300);
      child.kill('SIGINT');
      const { code, stdout } = await ended;
      assert.equal(code, 130);
      assert.doesNotMatch(stdout, /RECAP/, 'it waited');
      await ends(pid, 8000);
      if (pid > 1) {
        try {
          process.kill(pid, 'SIGKILL');
        } catch {
          // It has ended already.
        }
      }
    });

    async function pidWhen(name: string): Promise<number> {
      const { rmSync } = await import('node:fs');
      rmSync(place.path(name), { force: true });
      for (let i = 0; i < 3000; i += 1) {
        const text = existsSync(place.path(name)) ? readFileSync(place.path(name), 'utf8') : '';
        if (text.endsWith('\n')) return Number(text);
        await sleep(20);
      }
      throw new Error('nothing was started');
    }
  });
});
