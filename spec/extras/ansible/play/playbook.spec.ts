import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import type { RunEvent } from '../../../../lib/index.ts';
import { encrypt } from '../../../../lib/vault/cipher.ts';
import { formatEnvelope } from '../../../../lib/vault/envelope.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { until } from '../../../support/polling.ts';
import { AnsibleProject } from '../project.ts';
import { ALL_KEYWORDS } from './all-keywords.ts';

const COMMON = {
  'ansible.cfg': '[defaults]\ninventory = hosts\ngathering = explicit\n',
  hosts:
    'one\ntwo\n[all:vars]\nansible_connection=local\nansible_python_interpreter="{{ ansible_playbook_python }}"\n',
};
const sealed = (text: string) => formatEnvelope(encrypt(Buffer.from('pw'), Buffer.from(text), undefined));
const typed = (plays: string) => `import * as t from 'ts-play';
import { ansiblePlaybook, ansibleRole as role } from 'ts-play/ansible';
export default t.definePlaybook({ plays: [${plays}] });`;
const say = (text: string) => `{ debug: { msg: "${text}" } }`;

describe('plays that Ansible runs @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
  });
  beforeEach(() => {
    project = new AnsibleProject();
    project.write(COMMON);
  });
  afterEach(() => project?.dispose());

  const read = (name: string) => readFileSync(project.path(name), 'utf8');
  const filesIn = (folder: string) =>
    readdirSync(project.path(folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => statSync(project.path(`${folder}/${name}`)).isFile())
      .map((name) => `${name}: ${read(`${folder}/${name}`)}`);

  async function play(...args: readonly string[]) {
    const { code, stdout, stderr } = await project.run(...args, '--output', 'json');
    const events = stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line) as RunEvent] : []));
    const texts = (type: string) =>
      events.flatMap((event) => (event.type === type && 'text' in event ? event.text : []));
    const tasks = events.filter((event) => event.type === 'task');
    return {
      code,
      tasks,
      said: texts('report'),
      warnings: texts('warning').join('\n'),
      output: stdout + stderr,
    };
  }

  describe('a YAML playbook', () => {
    it("makes a name near a typed role's variable no typo only if one of its files has the name", async () => {
      project.write({
        'group_vars/all.yml': 'http_prot: 8080',
        'old.yml': `- { hosts: one, roles: [a], tasks: [{ import_tasks: more.yml }] }`,
        'more.yml': `- ${say('more')}`,
        'roles/a/tasks/main.yml': `- ${say('a')}`,
        'site.mjs': typed(`...ansiblePlaybook('old.yml'),
          { name: 'p', hosts: 'one', roles: [t.defineRole({ name: 'web', defaults: { http_port: 80 }, tasks: [] })()] }`),
      });
      const check = () => project.run('site.mjs', '--syntax-check');
      assert.match((await check()).stderr, /unknown variable http_prot for role web/);
      for (const file of ['more.yml', 'roles/a/tasks/main.yml', 'templates/a.j2']) {
        project.write({ [file]: `- ${say('{{ http_prot }}')}` });
        const { code, stderr } = await check();
        assert.equal(code, 0, `${file}: ${stderr}`);
        project.write({ [file]: `- ${say('other')}` });
      }
    });

    it('has the results, files and exit code of ansible-playbook, with all common play keywords', async () => {
      project.write(ALL_KEYWORDS);
      const argsFor = (out: string) => {
        mkdirSync(project.path(out));
        return [
          'site.yml',
          '-l',
          '!spare',
          '--skip-tags',
          'slow',
          '-e',
          '@extra.yml',
          '-e',
          `out=${project.path(out)}`,
        ];
      };
      const env = { ...process.env, ANSIBLE_PIPELINING: 'true', ANSIBLE_NOCOLOR: 'true' };
      const theirs = spawnSync('ansible-playbook', argsFor('theirs'), {
        cwd: project.folder,
        encoding: 'utf8',
        env,
      });
      const expected = theirs.stdout
        .split(/^(?:TASK|RUNNING HANDLER) \[(?:app : )?/m)
        .flatMap((text) =>
          [...text.matchAll(/^(ok|changed|skipping|fatal): \[(\w+)/gm)].map(
            ([, status, host]) => `${host} ${text.split(']')[0]}: ${status}`,
          ),
        );
      const words: Record<string, string> = {
        skipped: 'skipping',
        failed: 'fatal',
        ignored: 'fatal',
        rescued: 'fatal',
      };
      const ours = await play(...argsFor('ours'));
      const results = ours.tasks.map(
        ({ host, task, status }) => `${host} ${task.replace('handler: ', '')}: ${words[status] ?? status}`,
      );
      assert.ok(expected.includes('two fatal: fatal'), theirs.stdout + theirs.stderr);
      assert.deepEqual(
        [results.sort(), filesIn('ours'), ours.code],
        [expected.sort(), filesIn('theirs'), theirs.status],
      );
    });

    it('lists the selected tasks and all tags', async () => {
      project.write(ALL_KEYWORDS);
      const { stdout } = await project.run('site.yml', '--list-tasks', '--list-tags', '--skip-tags', 'slow');
      assert.match(
        stdout,
        /^play web of ann .*\n {2}tasks\n {4}before\n {2}role app\n {4}in role\n {2}tasks\n {4}group\n {4}after\n[\s\S]*\ntags: slow, web\n$/,
      );
    });

    it('shows no encrypted value in its output, journal, reports or cache @ci', async () => {
      const inline = `inline: !vault |\n${sealed('sesame: inline').replaceAll(/^/gm, '  ')}`;
      project.write({
        password: 'pw',
        'group_vars/all.yml': sealed("grouped: sesame'group\npin: 73914682"),
        'host_vars/one.yml': `tagged: !secret sesame-tag\n${inline}`,
        'listed.yml': sealed('listed: { deep: ["sesame \\"listed\\""] }\nmixed: "sesame-{{ 1 + 1 }}"'),
        'included.yml': sealed('included: |\n  first sesame\n  second sesame\n'),
        'extra.yml': sealed('extra: sesame_extra'),
        'key.pem': sealed('sesame/key\n'),
        'site.yml': `- name: play {{ extra }}
  hosts: one
  vars_files: [listed.yml]
  vars: { text: "{{ grouped | quote }} {{ pin }} {{ tagged }} {{ inline }} {{ listed.deep[0] }} {{ mixed }} {{ extra }} {{ included }}{{ lookup('file', 'key.pem') }}" }
  tasks:
    - include_vars: included.yml
    - { name: "task {{ listed }}", debug: { var: text } }
    - copy: { content: "{{ text }}", dest: written }
    - { raw: "cat written; cat written >&2; false", loop: ["{{ text }}"] }
`,
      });
      mkdirSync(project.path('reports'));
      const options =
        '-e @extra.yml --vault-password-file password --diff -vvv --report reports/run.html --junit reports/run.xml';
      const { output } = await play('site.yml', ...options.split(' '));
      assert.ok(existsSync(project.path('written')), output);
      assert.equal(read('written').match(/sesame|73914682/g)?.length, 10);
      assert.equal(filesIn('reports').length, 2);
      assert.doesNotMatch(
        [output, ...['reports', 'state', 'cache'].flatMap(filesIn)].join(),
        /sesame|73914682/,
      );
    });

    it('hides the values of an encrypted file of assignments @ci', async () => {
      project.write({
        password: 'pw',
        'app.env': sealed('A=sesame1\nexport B="sesame 2" # note\nC=sesame3 # note\n[db]\nd.e = sesame4\r\n'),
        'site.yml': `- { hosts: one, tasks: [${say("{{ lookup('file', 'app.env') | regex_findall('sesame ?.') | join(',') }}")}] }`,
      });
      const { said, output } = await play('site.yml', '--vault-password-file', 'password');
      assert.deepEqual(said, ['***,***,***,***'], output);
    });

    it('hides a password that ends in a colon, and numbers in their canonical form @ci', async () => {
      project.write({
        password: 'pw',
        word: sealed('sesame:'),
        'pins.yml': sealed('a: 0123456\nb: 739_146\n'),
        'site.yml': `- { hosts: localhost, vars_files: [pins.yml], tasks: [${say("{{ lookup('file', 'word') }} {{ a }} {{ b }}")}] }`,
      });
      const { said, output } = await play('site.yml', '--vault-password-file', 'password');
      assert.deepEqual(said, ['*** *** ***'], output);
    });

    it('warns in check mode of a real change by a task whose failure is ignored', async () => {
      const task = 'fail: {}, changed_when: true, ignore_errors: true';
      project.write({
        'site.yml': `- { hosts: localhost, tasks: [{ name: real, ${task}, check_mode: false }, { ${task} }] }`,
      });
      assert.match((await play('site.yml', '--check')).warnings, /^"real" ran and reported a change.*$/);
    });

    it('runs on localhost without an inventory', async function () {
      if (existsSync('/etc/ansible/hosts')) this.skip();
      project.write({
        'ansible.cfg': '',
        'group_vars/all.yml': 'word: hello',
        'site.yml': `- { hosts: "all,localhost", gather_facts: false, tasks: [${say('{{ word }} {{ groups.all }}')}] }`,
      });
      const { said, output } = await play('site.yml');
      assert.deepEqual(said, ['hello []'], output);
    });

    it('has only the warnings of Ansible for duplicate keys and octal numbers', async () => {
      project.write({
        'group_vars/all.yml': 'mode: 1\nmode: 0644',
        'site.yml': `- { hosts: one, tasks: [${say('{{ mode }}')}] }`,
      });
      const { said, warnings, output } = await play('site.yml');
      assert.deepEqual(said, ['420'], output);
      assert.match(warnings, /^.*duplicate.*$/);
    });

    it('reports drift without changing the host', async () => {
      project.write({ 'site.yml': '- { hosts: one, tasks: [{ file: { path: made, state: directory } }] }' });
      const { code, tasks } = await play('drift', 'site.yml');
      assert.deepEqual(
        [code, tasks[0]?.status, existsSync(project.path('made'))],
        [2, 'would change', false],
      );
    });

    it('starts at a task of a later play', async () => {
      const tasks = [say('a'), `${say('b')}, { name: here, debug: { msg: c } }`, say('d')];
      project.write({ 'site.yml': tasks.map((each) => `- { hosts: one, tasks: [${each}] }`).join('\n') });
      const args = ['site.yml', '--start-at-task', 'here'];
      // ansible-core 2.20.3 itself skips the task c.
      const theirs = spawnSync('ansible-playbook', args, { cwd: project.folder, encoding: 'utf8' }).stdout;
      assert.deepEqual((await play(...args)).said, theirs.includes('"msg": "c"') ? ['c', 'd'] : ['d']);
    });

    it('ends its running command on Ctrl-C', async () => {
      project.write({
        'site.yml': '- { hosts: one, tasks: [{ raw: "sleep 600 & echo $! >new; mv new pid; wait" }] }',
      });
      const { child, ended } = project.start('site.yml');
      await until(() => existsSync(project.path('pid')), Boolean, 120);
      child.kill('SIGINT');
      assert.deepEqual([(await ended).code, existsSync(`/proc/${read('pid').trim()}/cwd`)], [130, false]);
    });
  });

  describe('ansiblePlaybook', () => {
    it('shares failed hosts with typed plays, and facts with later Ansible tasks @ci', async () => {
      project.write({
        'db.yml': `- hosts: all
  tasks:
    - { fail: {}, when: "inventory_hostname == 'two'" }
    - { set_fact: { ports: { 80: http } }, delegate_to: localhost, delegate_facts: true }
    - add_host: { name: added, groups: new, colour: red }
    - group_by: { key: done }
    - include_vars: size.yml
`,
        'size.yml': 'size: large',
        'later.yml': `- { hosts: "done:two", tasks: [${say('{{ hostvars.localhost.ports[80] }} {{ hostvars[groups.new[0]].colour }} {{ size }}')}] }`,
        'site.mjs': typed(
          "...ansiblePlaybook('db.yml'), { name: 'typed', hosts: 'all', tasks: ({ name }) => [t.debug(name)] }, ...ansiblePlaybook('later.yml')",
        ),
      });
      const { said, output } = await play('site.mjs');
      assert.deepEqual(said, ['one', 'http red large'], output);
    });

    it('passes -v to Ansible', async () => {
      project.write({
        'db.yml':
          '- { hosts: one, tasks: [{ debug: { msg: a, verbosity: 2 } }, { debug: { msg: b, verbosity: 3 } }] }',
        'site.mjs': typed("...ansiblePlaybook('db.yml')"),
      });
      assert.deepEqual((await play('site.mjs', '-vv')).said, ['a']);
    });

    it('warns when --role skips it, and when resume repeats it', async () => {
      project.write({
        'db.yml': '- hosts: added',
        'site.mjs': typed(
          "...ansiblePlaybook('db.yml'), { name: 'typed', hosts: 'one', roles: [t.defineRole({ name: 'm', tasks: () => [t.fail('stop')] })()] }",
        ),
      });
      assert.match((await play('site.mjs', '--role', 'm')).warnings, /--role skips the playbook db\.yml/);
      assert.match((await play('site.mjs', '--resume', '1')).warnings, /db\.yml runs again/);
    });

    it('is not repeated by resume after it has finished', async () => {
      project.write({
        'db.yml': '- { hosts: one, tasks: [{ raw: "echo ran >>log" }] }',
        'site.mjs': typed(
          "...ansiblePlaybook('db.yml'), { name: 'typed', hosts: 'one', tasks: [t.fail('stop')] }",
        ),
      });
      await play('site.mjs');
      const { tasks } = await play('site.mjs', '--resume', '1');
      assert.deepEqual([read('log'), tasks.map(({ status }) => status)], ['ran\n', ['failed']]);
    });
  });

  describe('ansibleRole', () => {
    it('keeps dependencies, defaults and handlers across a ported role', async () => {
      project.write({
        'roles/base/tasks/main.yml': `- ${say('base')}`,
        'roles/a/meta/main.yml': 'dependencies: [base]',
        'roles/a/defaults/main.yml': 'a_port: 8080\nlevel: 1',
        'roles/a/handlers/main.yml': '- { name: reload, debug: { msg: reloaded } }',
        'roles/b/meta/main.yml': 'dependencies: [base]',
        'roles/b/tasks/main.yml':
          '- { debug: { msg: "{{ a_port }} {{ m_url }} {{ level }}" }, changed_when: true, notify: reload }',
        'm.yml': 'm_url: "http://{{ inventory_hostname }}"',
        'site.mjs':
          typed(`{ name: 'p', hosts: 'one', vars: { type: 'object', properties: { level: { type: 'integer', default: 2 } } },
          roles: [role('a'), t.defineRole({ name: 'm', defaults: 'm.yml', tasks: () => [t.debug('m')] })(), role('b')] }`),
      });
      const { said, output } = await play('site.mjs');
      assert.deepEqual(said, ['base', 'm', '8080 http://one 2', 'reloaded'], output);
    });

    it('refuses Jinja in vars before the run, and warns of a handler that no role defines', async () => {
      const site = (allow: string) =>
        typed(
          `{ name: 'p', hosts: 'one', allow: [${allow}], roles: [role('a', { vars: { site: '{{ domain }}' } })] }`,
        );
      project.write({
        'roles/a/tasks/main.yml': '- { raw: "true", notify: ported }',
        'site.mjs': site(''),
        'allowed.mjs': site("'jinja-in-text'"),
      });
      const refused = await project.run('site.mjs', '--syntax-check');
      const allowed = await project.run('allowed.mjs', '--syntax-check');
      assert.deepEqual([refused.code, allowed.code], [1, 0], refused.stderr + allowed.stderr);
      assert.match(refused.stderr, /Jinja stays literal text in vars\.site .*jinja-in-text/s);
      assert.match(allowed.stderr, /notifies "ported"/);
    });

    it('omits failed hosts from ansible_play_hosts, except in a play with always', async () => {
      project.write({
        'roles/a/tasks/main.yml': `- ${say("{{ ansible_play_hosts | join('+') }}")}`,
        'site.mjs':
          typed(`{ name: 'p', hosts: 'all', tasks: ({ name }) => [name === 'two' && t.fail('stop')] },
          { name: 'q', hosts: 'all', roles: [role('a')] }, { name: 'r', hosts: 'all', always: true, roles: [role('a')] }`),
      });
      const { said, output } = await play('site.mjs');
      assert.deepEqual(said, ['one', 'one+two', 'one+two'], output);
    });

    it('ends the typed play with end_host and end_play', async () => {
      project.write({
        hosts: `zero\nthree\n${COMMON.hosts}`,
        'roles/a/tasks/main.yml': `- { meta: end_host, when: "inventory_hostname == 'zero'" }
- { meta: end_play, when: "inventory_hostname == 'one'" }`,
        'site.mjs':
          typed(`{ name: 'p', hosts: 'all', serial: [2, 1], roles: [role('a')], tasks: ({ name }) => [t.debug(name)] },
          { name: 'q', hosts: 'one', tasks: [t.debug('next play')] }`),
      });
      const { code, said, output } = await play('site.mjs');
      assert.deepEqual([code, said], [0, ['three', 'next play']], output);
    });

    it("gathers facts before the first role that needs them, and warns if set_fact sets a typed role's variable", async () => {
      project.write({
        'roles/a/tasks/main.yml': `- ${say("{{ ansible_facts.system | default('none') }}")}\n- set_fact: { m_port: 1 }`,
        'roles/a/vars/main.yml': 'm_other: 1',
        'm.yml': 'm_port: 2\nm_other: 3',
        'site.mjs':
          typed(`{ name: 'p', hosts: 'one', roles: [role('a', { gatherFacts: false }), role('a', { gatherFacts: true, vars: { turn: 2 } }),
          t.defineRole({ name: 'm', defaults: 'm.yml', tasks: () => [] })()] }`),
      });
      const { said, warnings, output } = await play('site.mjs');
      assert.deepEqual(said, ['none', 'Linux'], output);
      assert.match(warnings, /the role m does not see .* role a sets for m_port;/);
    });

    it('takes conditions and files of variables', async () => {
      project.write({
        'host_vars/two.yml': 'wanted: true',
        'vars.yml': 'site: "{{ inventory_hostname }}.test"',
        'shared.yml': `- ${say('{{ word }} {{ site }}')}`,
        'roles/a/tasks/main.yml': '- import_tasks: "{{ playbook_dir }}/shared.yml"',
        'site.mjs': typed(`{ name: 'p', hosts: 'all', roles: [
          role('a', { vars: { word: 'code' }, varsFiles: 'vars.yml', when: ({ vars, facts }) => vars.wanted === true && facts.hostname !== '' }),
          role('a', { vars: { word: 'jinja' }, when: 'wanted is undefined' })] }`),
      });
      const { said, output } = await play('site.mjs');
      assert.deepEqual(said, ['code two.test', 'jinja one.test'], output);
    });

    for (const limit of ['maxFailed: 0', 'anyErrorsFatal: true'])
      it(`stops the other hosts with ${limit}`, async () => {
        project.write({
          'roles/a/tasks/main.yml': `- { fail: {}, when: "inventory_hostname == 'one'" }\n- ${say('too late')}`,
          'site.mjs': typed(
            `{ name: 'p', hosts: 'all', ${limit}, roles: [role('a')], tasks: [t.debug('too late')] }`,
          ),
        });
        const { tasks } = await play('site.mjs');
        assert.deepEqual(tasks.map(({ status }) => status).sort(), ['failed', 'skipped']);
      });
  });
});
