import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { until } from '../../../support/polling.ts';
import { AnsibleProject } from '../project.ts';

describe("resume and Ansible's pending handlers @full", function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
  });
  beforeEach(() => {
    project = new AnsibleProject();
    project.write({ hosts: 'one ansible_connection=local\ntwo ansible_connection=local\n', log: '' });
  });
  afterEach(() => project?.dispose());

  const logging = (text: string) => ({
    raw: `echo ${text} {{ inventory_hostname }} >>${project.path('log')}`,
  });
  const handler = (name: string) => ({ name, ...logging(name) });
  /** Changes each host once. */
  const change = (notify: unknown) => ({
    raw: `mkdir ${project.path('made')}-{{ inventory_hostname }} 2>/dev/null && echo made || :`,
    register: 'made',
    changed_when: "'made' in made.stdout",
    notify,
  });
  /** Fails on the host `one` until the file exists. */
  const needs = (name: string) => ({
    raw: `test {{ inventory_hostname }} = two -o -e ${project.path(name)}`,
    changed_when: false,
  });
  const site = (...plays: readonly object[]) =>
    project.write({
      'site.yml': JSON.stringify(plays.map((play) => ({ hosts: 'one', gather_facts: false, ...play }))),
    });

  async function command(expected: number, ...args: readonly string[]) {
    project.write({ log: '' });
    const { code, stdout, stderr } = await project.run(...args);
    assert.equal(code, expected, stdout + stderr);
    return {
      said: stdout + stderr,
      ran: readFileSync(project.path('log'), 'utf8').split('\n').filter(Boolean),
    };
  }
  const start = (playbook = 'site.yml') => command(2, playbook, '-i', 'hosts', '--wait');
  const repair = (name = 'repaired') => project.write({ [name]: '' });

  it('runs the listeners of a topic on the failed host, at the flush after their task @ci', async () => {
    const flush = { meta: 'flush_handlers' };
    site({
      hosts: 'all',
      pre_tasks: [logging('pre')].map((task) => ({ ...task, when: "inventory_hostname == 'one'" })),
      tasks: [
        change('web'),
        needs('repaired'),
        flush,
        { ...logging('after'), when: "inventory_hostname == 'one'" },
      ],
      handlers: [
        { ...handler('reload'), listen: 'web' },
        { ...logging('unnamed'), listen: ['web'] },
        handler('other'),
      ],
    });
    assert.match((await start()).said, /only resume runs them: "reload", "web"/);
    repair();
    const { said, ran } = await command(0, 'resume');
    assert.deepEqual(ran, ['pre one', 'reload one', 'unnamed one', 'after one']);
    assert.match(said, /pending handlers of play "all".*: "reload", "web"/);
  });

  it('keeps them through check mode, and through a resumed run that fails in an earlier play', async () => {
    repair('early');
    site(
      { tasks: [needs('early')] },
      { tasks: [change('reload'), needs('repaired')], handlers: [handler('reload')] },
    );
    await start();
    repair();
    const check = await command(0, 'site.yml', '-i', 'hosts', '--resume', '1', '--check', '-v');
    assert.deepEqual(check.ran, []);
    assert.match(check.said, /handler: reload/);
    rmSync(project.path('early'));
    assert.deepEqual((await command(2, 'resume', '1')).ran, []);
    repair('early');
    assert.deepEqual((await command(0, 'resume')).ran, ['reload one']);
  });

  it('repeats a failed handler and those after it, but not those before it', async () => {
    project.write({
      'steps.yml': JSON.stringify([logging('included'), needs('repaired')]),
      'imported.yml': JSON.stringify([handler('imported')]),
    });
    const handlers = [
      handler('first'),
      { name: 'steps', include_tasks: 'steps.yml' },
      { import_tasks: 'imported.yml' },
      { name: 'restart {{ unit }}', ...logging('templated') },
      { name: 'reset', meta: 'reset_connection' },
    ];
    site({
      vars: { unit: 'app' },
      tasks: [change(['first', 'steps', 'imported', 'restart app', 'reset'])],
      handlers,
    });
    assert.deepEqual((await start()).ran, ['first one', 'included one']);
    repair();
    assert.deepEqual((await command(0, 'resume')).ran, ['included one', 'imported one', 'templated one']);
  });

  it('runs a handler whose name depends on the host', async () => {
    const handlers = [{ name: 'reload {{ inventory_hostname }}', listen: 'topic', ...logging('reload') }];
    site({ tasks: [change('topic'), needs('repaired')], handlers });
    await start();
    repair();
    assert.deepEqual((await command(0, 'resume')).ran, ['reload one']);
  });

  it("runs a role's handler in a typed playbook, even if its task is not reached again", async () => {
    const once = { include_tasks: 'once.yml', when: `'${project.path('made-one')}' is not exists` };
    project.write({
      'roles/app/tasks/main.yml': JSON.stringify([once, needs('repaired')]),
      'roles/app/tasks/once.yml': JSON.stringify([change('reload')]),
      'roles/app/handlers/main.yml': JSON.stringify([handler('reload')]),
      'site.ts': `import { ansibleRole } from 'ts-play/ansible';
export default { plays: [{ name: 'p', hosts: 'one', roles: [ansibleRole('app', { gatherFacts: false })] }] };`,
    });
    await start('site.ts');
    repair();
    const { said, ran } = await command(0, 'resume');
    assert.deepEqual(ran, ['reload one']);
    assert.match(said, /pending handlers .*"app : reload"/);
  });

  it('runs the handler of a role once, if include_role loads the role again @ci', async () => {
    project.write({
      'roles/app/tasks/main.yml': JSON.stringify([change('reload')]),
      'roles/app/handlers/main.yml': JSON.stringify([handler('reload')]),
    });
    site({ roles: ['app'], tasks: [{ include_role: { name: 'app' } }, needs('repaired')] });
    await start();
    repair();
    assert.deepEqual((await command(0, 'resume')).ran, ['reload one']);
  });

  it('runs the handler of a loop that has failed after a change', async () => {
    const loop = {
      ...change('reload'),
      loop: [1, 2],
      failed_when: `item == 2 and '${project.path('repaired')}' is not exists`,
    };
    site({ tasks: [loop], handlers: [handler('reload')] });
    await start();
    repair();
    assert.deepEqual((await command(0, 'resume')).ran, ['reload one']);
  });

  it('runs them after Ctrl-C', async () => {
    const wait = `test -e ${project.path('repaired')} || { touch ${project.path('waiting')}; sleep 120; }`;
    site({ tasks: [change('reload'), { raw: wait }], handlers: [handler('reload')] });
    const { child, ended } = project.start('site.yml', '-i', 'hosts', '--wait');
    await until(() => existsSync(project.path('waiting')), Boolean, 120);
    child.kill('SIGINT');
    assert.equal((await ended).code, 130);
    repair();
    assert.deepEqual((await command(0, 'resume')).ran, ['reload one']);
  });

  it('fails if the handler is gone, and warns if its condition skips it', async () => {
    const conditional = { ...handler('conditional'), when: 'made is changed' };
    site({
      tasks: [change(['reload', 'conditional']), needs('repaired')],
      handlers: [handler('reload'), conditional],
    });
    await start();
    site({ tasks: [change('conditional')], handlers: [conditional] });
    const { said } = await command(2, 'resume');
    assert.match(said, /pending handlers can't run\s+(?:why: +)?one: reload\n/);
    assert.match(said, /the pending handler "conditional" was skipped on one/);
  });
});
