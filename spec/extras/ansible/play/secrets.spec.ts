import assert from 'node:assert/strict';
import { chmodSync, readFileSync } from 'node:fs';
import { findAnsible } from '../../../../lib/extras/ansible/installation.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { AnsibleProject } from '../project.ts';

/** Returns its `no_log` value, and writes what it would send to the host's syslog into a file. */
const client = (path: string) => `import syslog
from ansible.module_utils import basic
def log(priority, text):
    with open('${path}', 'a') as file:
        file.write(text + '\\n')
getattr(basic, '_logging', basic).has_journal, syslog.syslog = False, log
module = basic.AnsibleModule(dict(word=dict(no_log=True), note={}), supports_check_mode=True)
module.warn('warned %(word)s' % module.params)
module.exit_json(changed=True, echo='<%(word)s>' % module.params)
`;

/** Writes the results that an additional callback plugin gets into a file. */
const recorder = (path: string) => `from ansible.plugins.callback import CallbackBase
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, 'aggregate', 'recorder'
    def v2_runner_on_ok(self, result):
        with open('${path}', 'a') as file:
            file.write(str(result.result if hasattr(result, 'result') else result._result))
`;

const CALL = { client: { word: 'sesame-plain' }, register: 'got' };
const USES = [
  { name: 'task {{ got.echo }}', debug: { msg: 'said {{ got.echo }}' } },
  { fail: { msg: 'failed {{ got.echo }}' }, ignore_errors: true },
  { client: { note: 'noted {{ got.echo }}' } },
];

describe("Ansible's own masking in roles and playbooks @full", function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  /** Whether Ansible masks secrets on the controller, as it does since 2.22. */
  let hasRegistry: boolean;
  before(function () {
    if (missingAnsible()) this.skip();
  });
  beforeEach(async () => {
    project = new AnsibleProject();
    project.write({
      hosts: 'one ansible_connection=local\n',
      'library/client.py': client(project.path('syslog')),
      'callback_plugins/recorder.py': recorder(project.path('recorded')),
    });
    hasRegistry = await project.within(() => Number(findAnsible().version.split('.')[1]) >= 22);
  });
  afterEach(() => project?.dispose());

  const read = (name: string) => readFileSync(project.path(name), 'utf8');
  const site = (tasks: readonly object[]) =>
    project.write({ 'site.yml': JSON.stringify([{ hosts: 'one', gather_facts: false, tasks }]) });

  /** Runs a playbook, and requires that its output, its reports and the host's syslog have no secret. */
  async function output(...args: readonly string[]): Promise<string> {
    const options = ['-i', 'hosts', '--wait', '--diff', '--report', 'run.html', '--junit', 'run.xml'];
    const { code, stdout, stderr } = await project.run(...args, ...options);
    assert.equal(code, 0, stdout + stderr);
    const journal = project.textsIn('state').join();
    assert.match(journal, /"type":"task"/);
    for (const text of [stdout, stderr, journal, ...['run.html', 'run.xml', 'syslog'].map(read)])
      assert.doesNotMatch(text, /sesame/);
    return stdout + stderr;
  }

  for (const format of ['json', 'ansible'])
    it(`hides a no_log value in later tasks and their names, with --output ${format}`, async () => {
      site([CALL, ...USES]);
      const text = await output('site.yml', '--output', format, '-vvv');
      for (const shown of ['warned ', 'task <', 'said <', 'failed <']) assert.ok(text.includes(shown), text);
    });

  it('hides a no_log value in a later role, which has another Ansible process', async () => {
    project.write({
      'roles/first/tasks/main.yml': JSON.stringify([CALL]),
      'roles/second/tasks/main.yml': JSON.stringify(USES),
      'site.mjs': `import { ansibleRole } from 'ts-play/ansible';
const play = (name) => ({ name, hosts: 'one', roles: [ansibleRole(name, { gatherFacts: false })] });
export default { plays: [play('first'), play('second')] };`,
    });
    assert.match(await output('site.mjs', '-vvv'), /said <\*+>/);
    assert.match(read('syslog'), /note=noted </);
  });

  it("tells Ansible the run's secrets, so that the host's syslog and other callbacks don't get them", async () => {
    project.write({
      'host_vars/one.yml': 'given: !secret-file given.txt',
      'host_vars/given.txt': 'sesame-given',
    });
    chmodSync(project.path('host_vars/given.txt'), 0o600);
    site([{ client: { note: '{{ given }}' } }, { debug: { msg: 'said {{ given }}' } }]);
    const { code, stdout, stderr } = await project.run('site.yml', '-i', 'hosts', '--wait');
    assert.equal(code, 0, stdout + stderr);
    assert.doesNotMatch(stdout + stderr, /sesame/);
    const shown = hasRegistry ? '$REDACTED$' : 'sesame-given';
    assert.ok(read('syslog').includes(`note=${shown}`), read('syslog'));
    assert.ok(read('recorded').includes(`said ${shown}`), read('recorded'));
  });

  it("reads a result whose keys contain a secret, such as the password 'ansible'", async () => {
    site([{ client: { word: 'ansible' } }, { debug: { msg: 'said {{ item }}' }, loop: ['a', 'b'] }]);
    assert.match(await output('site.yml', '--output', 'plain'), /^said a$.*^said b$/ms);
  });
});
