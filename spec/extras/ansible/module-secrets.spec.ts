import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { missingAnsible } from '../../oracle/ansible.ts';
import { AnsibleProject } from './project.ts';

/** Quotes its `no_log` values everywhere, and ends as `end` says. */
const CLIENT = `import json, os, sys
from ansible.module_utils.basic import AnsibleModule, env_fallback
hidden = dict(no_log=True)
module = AnsibleModule(dict(
    end={}, word=dict(hidden, aliases=['phrase']), pin=dict(hidden, type='int'), digit=dict(hidden, type='int'),
    keys=dict(hidden, type='dict'), lines=hidden, preset=dict(hidden, default='sesame-default'),
    inherited=dict(hidden, fallback=(env_fallback, ['CLIENT_KEY'])),
    users=dict(type='list', elements='dict', options=dict(login={}, word=hidden)),
), supports_check_mode=True)
end = module.params.pop('end')
text = 'quoted %s' % [module.params[name] for name in ('word', 'pin', 'keys', 'users', 'preset', 'inherited')]
if end == 'kill':
    print(text, file=sys.stderr, flush=True)
    os._exit(9)
module.no_log_values.add('sesame-added')
text += ' sesame-added'
if end == 'crash':
    raise RuntimeError(text)
if end == 'fail':
    module.fail_json(msg=text, stderr=text)
if end == 'print':
    print(text)
module.warn(text)
module.exit_json(changed=True, text=text, pin=module.params['pin'], diff=dict(before='', after=text + '\\n'))
`;

/** Answers as a module of ansible-core 2.22 does, with any version. */
const ISSUER = `import json
from ansible.module_utils.basic import AnsibleModule
print(json.dumps(dict(changed=True, token='sesame-issued', warnings=['issued sesame-issued'], _ansible_new_secrets=['sesame-issued'])))
`;

const LEAK = /sesame|73914682|_ansible_new_secrets/;

function playbook(tasks: string): string {
  return `import { debug, file, withResult } from 'ts-play';
import { ansibleModule } from 'ts-play/ansible';
const client = (end, more) => ansibleModule('client', {
  end, phrase: 'sesame\\'s "é"', pin: 73914682, digit: 5, keys: { deep: ['sesame-deep'] }, lines: 'sesame: 1\\nsesame: 2',
  users: [{ login: 'carol', word: 'sesame-nested' }], ...more,
}, { env: { CLIENT_KEY: 'sesame-inherited' }, ignoreFailure: true });
const shown = (task) => withResult(task, ({ data }) => [debug(JSON.stringify(data))]);
export default { plays: [{ name: 'p', hosts: 'one', tasks: [${tasks}] }] };`;
}

describe('the no_log values of ansibleModule @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
    project.write({
      'library/client.py': CLIENT,
      'library/issuer.py': ISSUER,
      hosts: 'one ansible_connection=local\n',
      'out/empty': '',
    });
  });
  after(() => project?.dispose());

  /** Runs the tasks, and requires that no output, journal, report or plan has a value. */
  async function output(tasks: string, ...args: readonly string[]): Promise<string> {
    project.write({ 'site.mjs': playbook(tasks) });
    const reports = ['--report', 'out/run.html', '--junit', 'out/run.xml'];
    const { code, stdout, stderr } = await project.run(
      ...args,
      'site.mjs',
      '-i',
      'hosts',
      '--diff',
      ...reports,
    );
    assert.equal(code, 0, stdout + stderr);
    for (const text of [stdout, stderr, ...project.textsIn('state'), ...project.textsIn('out')])
      assert.doesNotMatch(text, LEAK);
    return stdout + stderr;
  }

  it('are masked if the module leaves that to the controller, and reach later tasks @ci', async () => {
    const stored = `withResult(ansibleModule('issuer', {}), ({ data }) => [
      debug(JSON.stringify(data)), file({ path: ${JSON.stringify(project.path('token'))}, content: data.token }),
    ])`;
    assert.match(await output(stored, '-vvv', '--wait'), /issued \*\*\*.*"token":"\*\*\*"/s);
    assert.equal(readFileSync(project.path('token'), 'utf8'), 'sesame-issued');
  });

  // Each ending has its own run, because a run masks the values that any earlier module has reported.
  for (const [end, tier] of Object.entries({
    exit: 'ci',
    crash: 'ci',
    fail: 'full',
    kill: 'full',
    print: 'full',
  }))
    it(`are in no output of a module that ends with "${end}" @${tier}`, async () => {
      assert.match(await output(`shown(client('${end}'))`, '-vvv', '--wait'), /quoted \[.*carol/);
    });

  it('are not in JSON events', async () => {
    assert.match(
      await output(`shown(client('fail'))`, '--output', 'json', '-vvv', '--wait'),
      /quoted \[.*carol/,
    );
  });

  it('are not in the arguments or diffs of check mode and of a plan, which still applies', async () => {
    for (const args of [['--check'], ['plan', '-o', 'out/plan.json']]) {
      const text = await output(`client('exit')`, ...args, '--diff-scripts', '-vvv');
      for (const shown of [/\+quoted \[/, /pin: \*\*\*/, /digit: \*\*\*/, /end: exit/])
        assert.match(text, shown);
    }
    const { code, stdout, stderr } = await project.run('apply', 'out/plan.json', '--wait');
    assert.equal(code, 0, stdout + stderr);
    assert.doesNotMatch(stdout + stderr, LEAK);
  });

  it('may be masked differently by an untested series, so a module warns once @ci', async () => {
    const program = execFileSync('sh', ['-c', 'command -v ansible'], { encoding: 'utf8' }).trim();
    project.write({
      'bin/ansible': `#!/bin/sh\n${program} "$@" | sed '1s/core [^]]*/core 2.99.0/'\n`,
      'site.mjs': playbook(`client('exit'), ansibleModule('issuer', {})`),
    });
    chmodSync(project.path('bin/ansible'), 0o755);
    const env = { PATH: `${project.path('bin')}:${process.env['PATH']}` };
    const { code, stdout, stderr } = await project.within(
      () => project.run('site.mjs', '-i', 'hosts', '--check'),
      env,
    );
    assert.equal(code, 0, stdout + stderr);
    assert.equal((stdout + stderr).match(/ansible-core 2\.99\.0 is newer/g)?.length, 1, stdout + stderr);
  });

  it('are not in the error about an invalid value', async () => {
    assert.match(await output(`client('exit', { pin: 'sesame-pin' })`, '--wait'), /unable to convert to int/);
  });
});
