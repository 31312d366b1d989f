import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import type { RunEvent } from '../../../../lib/model/results/events.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { AnsibleProject } from '../project.ts';
import { OWN_PROJECT } from './own-role.ts';

describe('roles of Ansible on the command line @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
    project.write(OWN_PROJECT);
  });
  after(() => project?.dispose());

  function argumentsFor(out: string): readonly string[] {
    for (const host of ['one', 'two']) mkdirSync(project.path(`${out}/${host}`), { recursive: true });
    return ['-i', 'inventory', '-e', `out=${project.path(out)} extra=extra`, '--diff'];
  }

  function filesIn(out: string): readonly unknown[] {
    const names = readdirSync(project.path(out), { recursive: true, encoding: 'utf8' }).sort();
    return names.flatMap((name) => {
      const path = project.path(`${out}/${name}`);
      return statSync(path).isFile() ? [[name, statSync(path).mode, readFileSync(path, 'utf8')]] : [];
    });
  }

  it('have the results, the files and the exit code that ansible-playbook has', async () => {
    const theirs = spawnSync('ansible-playbook', ['site.yml', ...argumentsFor('theirs')], {
      cwd: project.folder,
      encoding: 'utf8',
      env: { ...process.env, ANSIBLE_PIPELINING: 'true', ANSIBLE_NOCOLOR: 'true' },
    });
    const ours = await project.run('site.ts', ...argumentsFor('ours'), '--output', 'json');
    assert.deepEqual([ours.code, theirs.status], [2, 2], ours.stdout + ours.stderr + theirs.stdout);
    assert.equal(filesIn('theirs').length, 4, theirs.stdout);
    assert.deepEqual(filesIn('ours'), filesIn('theirs'), ours.stdout);

    const events = ours.stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line) as RunEvent] : []));
    const recap = events.find((event) => event.type === 'recap');
    for (const [host, counts] of Object.entries(recap?.hosts ?? {})) {
      const { ok, changed, failed, skipped, rescued, ignored } = counts;
      const expected = `ok=${ok + changed + ignored} changed=${changed} unreachable=0 failed=${failed} skipped=${skipped} rescued=${rescued} ignored=${ignored}`;
      assert.equal(
        new RegExp(`^${host} +: (.*)`, 'm').exec(theirs.stdout)?.[1]?.trim().replaceAll(/ +/g, ' '),
        expected,
      );
    }
    const tasks = events.filter((event) => event.type === 'task');
    const on = (name: string) =>
      tasks
        .filter(({ host }) => host === name)
        .map(({ role, task, status }) => `${role} | ${task}: ${status}`);
    assert.deepEqual(on('one'), [
      'site | base : remember: ok',
      'site | write values: changed',
      'site | only on one: ok',
      'site | tolerated: ignored',
      'site | risky: ok',
      'site | include_tasks: ok',
      'site | delegate for default: changed',
      'last | set for the handler: ok',
      'last | the end of two: skipped',
      'site | handler: count: changed',
    ]);
    assert.ok(on('two').includes('site | risky: rescued'));
    assert.equal(tasks.find(({ status }) => status === 'failed')?.error?.what, 'not two');
    assert.match(tasks.find(({ task }) => task === 'write values')?.diff ?? '', /^\+beside the playbook$/m);
    assert.match(ours.stdout, /"notified handlers did not run[^\n]*count[^\n]*"two"/);
    assert.match(ours.stdout, /"type":"report"[^\n]*"text":"repaired"/);
  });
});
