import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { missingAnsible } from '../../oracle/ansible.ts';
import { AnsibleProject } from './project.ts';

const MODULE = `from ansible.module_utils.basic import AnsibleModule
hidden = dict(no_log=True, aliases=['phrase'])
module = AnsibleModule(dict(
    name={}, state={}, owner={}, note={}, url={}, word=hidden, number=dict(type='int', no_log=True),
    users=dict(type='list', elements='dict', options=dict(login={}, word=hidden)),
), supports_check_mode=True)
if not module.check_mode:
    open(module.params['name'], 'w').close()
module.exit_json(changed=True)
`;

const PLAYBOOK = `import { secret } from 'ts-play';
import { ansibleModule } from 'ts-play/ansible';
export default { plays: [{ name: 'p', hosts: 'one', tasks: [
  ansibleModule('database', { name: 'shop', state: 'absent' }),
  ansibleModule('database', { name: 'old', state: 'absent' }, { title: 'tidy up' }),
  ansibleModule('database', {
    name: 'blog', owner: 'alice', note: secret('hush-1'), phrase: 'hush-2', number: 987654321,
    url: 'db://bob:hush-3@db/blog', users: [{ login: 'carol', word: 'hush-4' }, { login: 'dave', phrase: 'hush-5' }],
  }),
] }] };`;

describe('a dry run of ansibleModule @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
    project.write({
      'library/database.py': MODULE,
      'site.mjs': PLAYBOOK,
      hosts: 'one ansible_connection=local\n',
    });
  });
  after(() => project?.dispose());

  it('shows the arguments without no_log values and secrets, and its plan applies @ci', async () => {
    const { stdout } = await project.run(
      'plan',
      'site.mjs',
      '-i',
      'hosts',
      '-o',
      'plan.json',
      '--diff',
      '--diff-scripts',
    );
    for (const text of [
      '  state: absent',
      'owner: alice',
      'note: ***',
      'phrase: ***',
      'db://bob:***@db',
      'login=dave',
    ])
      assert.ok(stdout.includes(text), `${text} in ${stdout}`);
    const plan = readFileSync(project.path('plan.json'), 'utf8');
    assert.doesNotMatch(stdout + plan, /hush|987654321/);
    assert.match(plan, /"task": ?"database shop"/);
    const applied = await project.run('apply', 'plan.json', '--wait');
    assert.equal(applied.code, 0, applied.stdout + applied.stderr);
    assert.equal(readFileSync(project.path('blog'), 'utf8'), '');
  });

  it('shows state: absent without diffs, also after a custom title', async () => {
    for (const args of [
      ['site.mjs', '--check'],
      ['drift', 'site.mjs'],
      ['plan', 'site.mjs', '-o', 'other.json'],
    ]) {
      const { stdout } = await project.run(...args, '-i', 'hosts');
      assert.match(stdout, /database shop \(state: absent\).*tidy up \(state: absent\)/s);
      assert.doesNotMatch(stdout, /blog \(state|alice/);
    }
  });
});
