import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { versionWarning } from '../../../../lib/extras/ansible/installation.ts';
import { quote } from '../../../../lib/util/sh.ts';
import { encrypt } from '../../../../lib/vault/cipher.ts';
import { formatEnvelope } from '../../../../lib/vault/envelope.ts';
import { newKey } from '../../../connection/keys.ts';
import { startSshd, whyNoSshd } from '../../../connection/sshd.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { until } from '../../../support/polling.ts';
import { AnsibleProject, COLLECTION } from '../project.ts';

const CONFIG = '[defaults]\ninventory = hosts\ngathering = explicit\ninterpreter_python = /usr/bin/python3\n';
const sealed = (password: string, text: string) =>
  formatEnvelope(encrypt(Buffer.from(password), Buffer.from(text), undefined));
const play = (...tasks: readonly string[]) =>
  `- hosts: one\n  tasks:\n${tasks.map((task) => `    - ${task}\n`).join('')}`;

describe('the command line with a YAML playbook @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
  });
  beforeEach(() => {
    project = new AnsibleProject();
    project.write({
      'ansible.cfg': CONFIG,
      hosts: 'one ansible_connection=local\ntwo ansible_connection=local\n',
    });
  });
  afterEach(() => project?.dispose());

  const read = (name: string) => readFileSync(project.path(name), 'utf8');

  /** Runs a shell script without a terminal. It types each answer when the output contains its prompt. */
  async function shell(script: (tsPlay: string) => string, answers: [prompt: string, answer: string][] = []) {
    const { argv, options } = project.commandLine();
    const child = spawn('sh', ['-c', `exec 2>&1; ${script(argv.map(quote).join(' '))}`], {
      ...options,
      detached: true,
      timeout: 300_000,
    });
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
      if (answers[0] && output.includes(answers[0][0])) child.stdin.write(`${answers.shift()?.[1]}\r`);
    });
    const [code] = await once(child, 'close');
    return { code, output };
  }

  it("accepts several playbooks, Ansible's options and unused tags", async () => {
    project.write({
      'ansible.cfg': `${CONFIG}collections_path = collections\n`,
      hosts: 'one ansible_host=127.0.0.1 ansible_port=1',
      'modules/greet': '#!/bin/sh\necho \'{"word": "hello"}\'',
      'site.yml': play('{ greet: {}, register: greeting }'),
      [`${COLLECTION}/playbooks/last.yml`]: `${play('{ debug: {}, changed_when: true, notify: say }', 'fail: {}')}  handlers: [{ name: say, debug: { msg: "{{ greeting.word }} {{ who }}" } }]`,
    });
    const args =
      '-c local site.yml shop.tools.last -vT30 -M modules --force-h --flush-cache --become-user root --skip-tags slow --extra-var who=ann';
    const { code, stdout, stderr } = await project.run(...args.split(' '));
    assert.deepEqual([code, /^hello ann$/m.test(stdout)], [2, true], stdout + stderr);
  });

  it('takes its result and counts from Ansible, and names changed loop items @ci', async () => {
    project.write({
      'included.yml': '- { debug: {}, loop: [kept, removed], changed_when: "item == \'removed\'" }',
      'site.yml': `- hosts: all
  tasks:
    - include_tasks: included.yml
    - { fail: {}, changed_when: true, ignore_errors: true }
    - { fail: {}, when: "inventory_hostname == 'two'" }
    - meta: clear_host_errors
`,
    });
    const { code, stdout } = await project.run('site.yml', '--output', 'json');
    const { ok, changed, ignored, failed } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '').hosts.two;
    assert.deepEqual(
      { code, ok, changed, ignored, failed },
      { code: 0, ok: 1, changed: 2, ignored: 1, failed: 1 },
    );
    assert.match(stdout, /"changes":\[\{"what":"item removed"\}\]/);
  });

  it("masks Ansible's output and log, and decrypts only the files that the run needs @ci", async () => {
    project.write({
      'ansible.cfg': `${CONFIG}log_path = audit\n`,
      'host_vars/one.yml': sealed('pw', 'token: sesame'),
      'host_vars/two.yml': sealed('unknown', 'token: other'),
      'site.yml': play('{ name: show, debug: { msg: "a {{ token }} b" } }'),
    });
    const { output } = await shell(
      (tsPlay) => `echo pw | ${tsPlay} site.yml --ask-vault-pass --output ansible`,
    );
    for (const text of [output, read('audit')])
      assert.match(text, /TASK \[show\] \*{9,99}\n.*"a \*\*\* b".*ok=1 /s);
  });

  it('masks a secret that the YAML result format would fold or quote @ci', async () => {
    project.write({
      'ansible.cfg': `${CONFIG}log_path = audit\ncallback_result_format = yaml\n`,
      'host_vars/one.yml': sealed('pw', "token: the horse's battery staple"),
      'site.yml': play(`debug: { msg: "${'word '.repeat(13)}key: {{ token }}" }`),
    });
    const { output } = await shell(
      (tsPlay) => `echo pw | ${tsPlay} site.yml --ask-vault-pass --output ansible`,
    );
    for (const text of [output, read('audit')]) assert.match(text, /key: \*\*\*'$/m);
  });

  it('masks no count of the recap, and keeps the JSON of a callback valid @ci', async () => {
    project.write({
      password: 'pw',
      'host_vars/one.yml': sealed('pw', 'workers: 10\ntoken: sesame'),
      'callback_plugins/summary.py': `import json
from ansible.plugins.callback import CallbackBase
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, seen = 2.0, 'stdout', []
    def v2_runner_on_ok(self, result): self.seen.append([result._task.name, result._result['msg']])
    def v2_playbook_on_stats(self, stats): self._display.display(json.dumps([self.seen[0], stats.summarize('one')['ok']], indent=2))`,
      'site.yml': play(...Array(10).fill('{ name: a sesame, debug: { msg: { size: "{{ [workers] }}" } } }')),
    });
    const start = (callback: string) =>
      shell(
        (tsPlay) =>
          `ANSIBLE_DEPRECATION_WARNINGS=false ANSIBLE_STDOUT_CALLBACK=${callback} ${tsPlay} site.yml --vault-password-file password --output ansible`,
      );
    const [json, text] = await Promise.all([start('summary'), start('default')]);
    assert.deepEqual(JSON.parse(json.output), [['a ***', { size: ['***'] }], 10]);
    assert.match(text.output, /"size": \[\s+"\*\*\*"\s+\].* ok=10 /s);
  });

  it('shows the facts that debug prints', async () => {
    project.write({
      'site.yml': play('set_fact: { colour: green, cacheable: true }', 'debug: var=ansible_facts'),
    });
    assert.match((await project.run('site.yml')).stdout, /"ansible_facts": \{\s+"colour": "green"/);
  });

  it("prints Ansible's task list with --output ansible, and runs no task", async () => {
    project.write({ 'site.yml': play('{ name: mark, raw: touch seen, tags: a }') });
    const { code, stdout, stderr } = await project.run('site.yml', '--list-tasks', '--output', 'ansible');
    assert.deepEqual([code, stderr, existsSync(project.path('seen'))], [0, '', false]);
    assert.match(stdout, /mark\tTAGS: \[a\]/);
  });

  it("accepts /dev/null as the inventory, and prints Ansible's error only once", async () => {
    project.write({ 'site.yml': '- { hosts: localhost, colour: red }' });
    const { code, stderr } = await project.run('site.yml', '-i', '/dev/null', '--output', 'ansible');
    assert.deepEqual([code, stderr.match(/not a valid attribute/g)?.length], [1, 1], stderr);
  });

  it('reads the inventory once, shows additional callbacks, and uses the defaults of prompts without a terminal', async () => {
    project.write({
      hosts: `#!/bin/sh\necho read >>reads; echo '{"all": ["one"], "_meta": {"hostvars": {"one": {"ansible_connection": "local"}}}}'`,
      'callback_plugins/bye.py':
        "from ansible.plugins.callback import CallbackBase\nclass CallbackModule(CallbackBase):\n  def v2_playbook_on_stats(self, stats): self._display.display('goodbye')",
      'site.yml': `${play('pause: {}', 'raw: echo {{ release }} >seen')}  vars_prompt: [{ name: release, default: stable }]`,
    });
    chmodSync(project.path('hosts'), 0o755);
    const { stdout, stderr } = await project.run('site.yml');
    assert.match(stderr, /^goodbye$/m);
    assert.doesNotMatch(stdout + stderr, /TASK \[/);
    assert.deepEqual([read('reads'), read('seen')], ['read\n', 'stable\n']);
  });

  it('prompts on a terminal, and masks private answers @ci', async () => {
    project.write({
      'site.yml': `${play('{ ansible.builtin.pause: { prompt: Colour }, register: asked }', 'raw: echo {{ word }} {{ asked.user_input }} >seen', 'debug: var=word')}  vars_prompt: [{ name: word, prompt: Word }]`,
    });
    const { code, output } = await shell(
      (tsPlay) =>
        `TERM=xterm exec script -qec ${quote(`stty cols 80 rows 24; ${tsPlay} site.yml`)} /dev/null`,
      [
        ['Word: ', 'sesame'],
        ['Colour: ', 'red'],
      ],
    );
    assert.deepEqual([code, output.includes('sesame')], [0, false], output);
    assert.equal(read('seen'), 'sesame red\n');
  });

  it('shows the question of a pause once in the output of Ansible', async () => {
    project.write({ 'site.yml': play('pause: { prompt: Colour }') });
    const { code, output } = await shell(
      (tsPlay) => `exec script -qec ${quote(`${tsPlay} site.yml --output ansible`)} /dev/null`,
      [['Colour: ', 'red']],
    );
    assert.deepEqual([code, output.match(/Colour/g)?.length], [0, 1], output);
  });

  it('accepts aliases and short options with an equals sign, and labels and counts results in check mode', async () => {
    project.write({
      'site.yml': play(
        '{ debug: {}, changed_when: true, loop: [1], loop_control: { label: "{{ who }}" } }',
        'command: id',
      ),
    });
    const args = 'site.yml --inventory-file hosts -e=who=ann -l=one -t=all -C --output json';
    const { stdout, stderr } = await project.run(...args.split(' '));
    assert.match(stdout + stderr, /"what":"item ann"/);
    const { unknown, skipped } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '').hosts.one;
    assert.deepEqual({ unknown, skipped }, { unknown: 1, skipped: 0 });
    assert.match((await project.run('site.yml', '--syntax-check')).stdout, /inventory: hosts\n/);
  });

  it('gives callbacks the usual width, and masks a warning before Ansible wraps it @ci', async () => {
    project.write({
      'callback_plugins/width.py':
        "from ansible.plugins.callback import CallbackBase\nclass CallbackModule(CallbackBase):\n  def v2_playbook_on_stats(self, stats): self._display.warning('word ' * 12 + 'correct horse battery ' + str(self._display.columns))",
      password: 'open',
      'group_vars/all.yml': sealed('open', 'key: correct horse battery'),
      'site.yml': play('debug: {}'),
    });
    const { output } = await shell(
      (tsPlay) => `${tsPlay} site.yml --output ansible --vault-password-file password`,
    );
    assert.match(output, /(word ){12}\*\*\* 79$/m);
  });

  it('uses the last limit with a warning, and lists both hosts and tasks', async () => {
    project.write({ 'site.yml': '- { hosts: all, tasks: [{ name: greet, debug: {} }] }' });
    const { stdout, stderr } = await project.run(
      ...'site.yml -l one -l two --list-hosts --list-tasks'.split(' '),
    );
    assert.match(stdout, /: 1 host\n {2}two\n.* greet\n$/s);
    assert.match(stderr, /^warning: a later --limit replaces --limit=one;.*\n$/);
  });

  it('names an included role that does not exist', async () => {
    project.write({ 'site.yml': play('include_role: { name: absent }') });
    const { code, stdout, stderr } = await project.run('site.yml');
    assert.equal(code, 2);
    assert.match(stdout + stderr, /role 'absent' was not found/);
    assert.doesNotMatch(stdout + stderr, /stops: +failed/);
  });

  it('suggests only the tags of the playbook for an unknown tag', async () => {
    project.write({ 'site.yml': play('{ debug: {}, tags: [db, web] }') });
    const { stdout, stderr } = await project.run('site.yml', '--tags=missing', '--skip-tags=slow,db');
    assert.match(stdout + stderr, /"missing"; the tags are: db, web \[unknown-tag]$/m);
  });

  it('succeeds with an empty group, but not with a missing inventory', async () => {
    project.write({ hosts: '[web]', 'site.yml': '- hosts: web' });
    const [empty, missing] = await Promise.all([
      project.run('site.yml'),
      project.run('site.yml', '-i', 'typo'),
    ]);
    assert.deepEqual([empty.code, missing.code], [0, 1]);
    assert.match(missing.stderr, /can't read the inventory typo/);
  });

  it("runs commands with the login's umask and PATH", async () => {
    project.write({ 'site.yml': play('raw: echo "$(umask) $PATH" >seen', 'shell: umask >module') });
    await shell(
      (tsPlay) => `umask 027; XDG_CACHE_HOME=$PWD/host-cache PATH=/snap/bin:$PATH ${tsPlay} site.yml`,
    );
    assert.match(read('seen'), /^0027 \/snap\/bin:/);
    assert.equal(read('module'), '0027\n');
  });

  it('runs a become_exe that has arguments', async () => {
    const task = 'raw: echo "$VIA" >>seen, become: true, become_user: nobody, become_method: su';
    project.write({
      'su.sh': 'VIA="$1 $2" exec sh -c "$4"',
      'site.yml': play(
        `{ ${task}, become_exe: sh su.sh keyword }`,
        `{ ${task}, vars: { ansible_become_exe: sh su.sh variable } }`,
      ),
    });
    const { code, output } = await shell((tsPlay) => `${tsPlay} site.yml`);
    assert.equal(code, 0, output);
    assert.equal(read('seen'), 'keyword nobody\nvariable nobody\n');
  });

  it("uses Ansible's SSH connection for synchronize, and for become_flags with a password", async function () {
    if (whyNoSshd()) this.skip();
    const [hostKey, userKey] = [newKey(), newKey()];
    const sshd = await startSshd([hostKey.pem], userKey.line);
    try {
      project.write({
        hosts: `one ansible_host=127.0.0.1 ansible_port=${sshd.port} ansible_user=root ansible_ssh_args=-F/dev/null`,
        id: userKey.pem,
        known: `[127.0.0.1]:${sshd.port} ${hostKey.line}\n`,
        password: 'sesame',
        su: '#!/bin/sh\nprintf "Password: "; read -r typed; SEEN="$1 $typed" exec sh -c "$4"',
        'action_plugins/synchronize.py': `from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {'failed': self._connection.transport != 'ssh'}
`,
        'site.yml': play(
          'synchronize: {}',
          `{ raw: echo "$SEEN" >${project.path('seen')}, become: true, become_user: nobody, become_method: su, become_exe: ${project.path('su')}, become_flags: -l }`,
        ),
      });
      chmodSync(project.path('id'), 0o600);
      chmodSync(project.path('su'), 0o755);
      const { code, output } = await shell(
        (tsPlay) =>
          `${tsPlay} site.yml --private-key id --become-password-file password --ssh-common-args="-o UserKnownHostsFile=$PWD/known"`,
      );
      assert.equal(code, 0, output);
      assert.equal(read('seen'), '-l sesame\n');
    } finally {
      await sshd.close();
    }
  });

  it('runs a module once if it exits with the code of a cache miss', async () => {
    project.write({
      'library/stop.py':
        "import ansible.module_utils.basic, os\nos.system('echo ran >>seen')\nraise SystemExit(199)\n",
      'site.yml': play('stop: {}'),
    });
    await shell((tsPlay) => `XDG_CACHE_HOME=$PWD/host-cache ${tsPlay} site.yml`);
    assert.equal(read('seen'), 'ran\n');
  });

  it("runs the current version of a module from the host's cache, and other payloads unchanged", async () => {
    project.write({
      'library/where.py': `from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.release import RELEASE
try:
    import ansible.module_utils.optional
except ImportError:
    pass
module = AnsibleModule({'text': {}})
with open('seen', 'a') as file:
    print(RELEASE, ascii(module.params['text']), '/host-cache/' in __file__, file=file)
module.exit_json()
`,
      'site.yml': play(
        'where: { text: "é%s" }',
        '{ where: {}, vars: { ansible_python_module_rlimit_nofile: 500 } }',
      ),
    });
    for (const release of [1, 2]) {
      project.write({ 'module_utils/release.py': `RELEASE = ${release}` });
      const { code, output } = await shell((tsPlay) => `XDG_CACHE_HOME=$PWD/host-cache ${tsPlay} site.yml`);
      assert.equal(code, 0, output);
      assert.equal(output.match(/the module cache is off/g)?.length, 1, output);
      // The next run must ignore entries that a crash has truncated.
      const imports = 'cache/ansible-imports-1';
      for (const name of versionWarning() ? [] : readdirSync(project.path(imports)))
        if (read(`${imports}/${name}`).includes('RELEASE')) project.write({ [`${imports}/${name}`]: '' });
    }
    assert.equal(read('seen'), "1 '\\xe9%s' True\n1 None False\n2 '\\xe9%s' True\n2 None False\n");
  });

  it('warns only of a version that is newer than the tested versions', () => {
    assert.equal(versionWarning({ version: '2.14.18' }), undefined);
    assert.equal(versionWarning({ version: '2.22.0b2' }), undefined);
    assert.match(versionWarning({ version: '2.99.0b1' }) ?? '', /2\.99\.0b1 is newer/);
  });

  it("waits for another run's lock once the play has begun", async () => {
    const hold = 'touch held; for i in $(seq 3000); do [ -e held ] || break; sleep 0.1; done';
    project.write({
      hosts: 'one ansible_connection=docker',
      // Unlike a local host, a container does not wait by default.
      'bin/docker': '#!/bin/sh\nwhile [ "$1" != one ]; do shift; done; shift; exec "$@"',
      'other.yml': play(`raw: ${JSON.stringify(`cd ${project.folder}; ${hold}`)}`),
      'site.yml': play('debug: {}', `raw: touch ${project.path('done')}`),
    });
    chmodSync(project.path('bin/docker'), 0o755);
    const run = (rest: string) => shell((tsPlay) => `PATH=$PWD/bin:$PATH ${tsPlay} ${rest}`);
    const other = run('other.yml');
    await until(() => existsSync(project.path('held')), Boolean, 120);
    const { output } = await run(
      `site.yml 2>&1 | while read -r line; do echo "$line"; case $line in *waiting*) rm -f held ;; esac; done; rm -f held`,
    );
    await other;
    assert.match(output, /waiting up to \d+ s for the end of .*other\.yml/);
    assert.ok(existsSync(project.path('done')), output);
  });
});
