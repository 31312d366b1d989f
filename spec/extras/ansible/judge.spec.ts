import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { ansibleModule } from '../../../lib/extras/ansible/api.ts';
import { definePlaybook, loadInventory, run, withResult } from '../../../lib/index.ts';
import { missingAnsible, PYTHON } from '../../oracle/ansible.ts';
import { AnsibleProject } from './project.ts';

/** What `ansible-playbook` adds to a result or takes from it. */
const OF_CONTROLLER = ['diff', 'invocation', 'exception', 'warnings', 'deprecations', 'ansible_parsed'];

const casesIn = (folder: string): readonly (readonly [module: string, args: Record<string, unknown>])[] => [
  ['file', { path: folder, state: 'directory', mode: '0750' }],
  ['lineinfile', { path: `${folder}/a`, line: 'Zoë = "$HOME" `id` \\', create: true, mode: '0640' }],
  ['blockinfile', { path: `${folder}/a`, block: 'one\n\ttwo\n' }],
  ['ansible.builtin.replace', { path: `${folder}/a`, regexp: '^three$', replace: '3' }],
  ['slurp', { src: `${folder}/a` }],
  ['lineinfile', { path: `${folder}/none`, line: 'a' }],
];

describe('modules, beside ansible-playbook @full', function () {
  this.timeout('5m');
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
  });
  after(() => project?.dispose());

  it('have the same results, and leave the same files', async () => {
    const folder = project.path('target');
    const cases = casesIn(folder);
    const seen = (results: readonly object[]) => ({
      results: results.map((result) =>
        Object.fromEntries(Object.entries(result).filter(([key]) => !OF_CONTROLLER.includes(key))),
      ),
      files: execFileSync('find', [folder, '-printf', '%p %m\n'], { encoding: 'utf8' }),
      text: readFileSync(`${folder}/a`, 'utf8'),
    });
    const vars = { ansible_connection: 'local', ansible_python_interpreter: PYTHON, ansible_become: false };

    const content = `{{ [${cases.map((_, index) => `r${index}`)}] | to_json }}`;
    const tasks = [
      ...cases.map(([module, args], index) => ({
        [module]: args,
        register: `r${index}`,
        ignore_errors: true,
      })),
      { copy: { dest: project.path('results'), content } },
    ];
    project.write({ 'site.yml': JSON.stringify([{ hosts: 'all', gather_facts: false, vars, tasks }]) });
    execFileSync('ansible-playbook', ['-i', 'h,', project.path('site.yml')], {
      env: { ...process.env, LC_ALL: 'C.UTF-8', ANSIBLE_PIPELINING: 'true' },
      stdio: 'pipe',
    });
    const theirs = seen(JSON.parse(readFileSync(project.path('results'), 'utf8')));
    rmSync(folder, { recursive: true });

    const ours: object[] = [];
    await project.within(async () => {
      const made = cases.flatMap(([module, args]) =>
        withResult(ansibleModule(module, args, { ignoreFailure: true }), ({ data }) => {
          ours.push(data);
          return [];
        }),
      );
      const inventory = await loadInventory({ all: { hosts: { h: vars } } });
      await run(definePlaybook({ plays: [{ name: 'modules', hosts: 'all', tasks: made }] }), { inventory });
    });
    assert.deepEqual(seen(ours), theirs);
  });
});
