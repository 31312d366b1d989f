import assert from 'node:assert/strict';
import { execWork } from '../../../../lib/adhoc/exec.ts';
import { workPlaybook } from '../../../../lib/adhoc/play.ts';
import { parseInventory } from '../../../../lib/inventory/load.ts';
import { run } from '../../../../lib/job/run.ts';
import type { Playbook } from '../../../../lib/model/play.ts';
import type { RunOptions } from '../../../../lib/run/options.ts';
import { action } from '../../../../lib/tasks/commands/action.ts';
import { ScriptedHost } from '../../../../lib/testing/scripted-host.ts';
import { sh } from '../../../../lib/util/sh.ts';

const DENIED = 'cat: /etc/shadow: Permission denied';

describe('a missing permission', () => {
  const exec = workPlaybook('exec', 'all', execWork({ title: 'cat', script: sh`cat /etc/shadow` }));
  const ofTask = (as?: string): Playbook => ({
    plays: [
      { name: 'read', hosts: 'all', tasks: [action({ title: 'cat', run: sh`cat` }, as ? { as } : {})] },
    ],
  });

  /** The advice for a user whose command fails with a text on stderr. */
  async function advice(
    playbook: Playbook,
    stderr = DENIED,
    options: Partial<RunOptions> = {},
    vars = 'ansible_user: ann',
  ) {
    const inventory = parseInventory(`all: { vars: { ${vars} }, hosts: { web1: } }`, 'i.yml');
    const { tasks } = await run(playbook, {
      inventory,
      connect: async () => new ScriptedHost(() => ({ code: 1, stderr })),
      ...options,
    });
    assert.equal(tasks[0]?.status, 'failed');
    return tasks[0].error?.next;
  }

  it('is an error that suggests -b, for a command and for a task', async () => {
    assert.equal(await advice(exec), 'to do it as root, add -b');
    assert.equal(await advice(ofTask()), 'to do it as root, add -b');
    assert.equal(
      await advice(exec, 'E: Unable to acquire the lock, are you root?'),
      'to do it as root, add -b',
    );
  });

  it('is not suspected behind another error', async () => {
    assert.equal(await advice(exec, 'cat: /etc/shadow: No such file or directory'), undefined);
    assert.equal(await advice(exec, "EACCES: permission denied, open 'here'"), undefined);
    assert.equal(await advice(exec, 'deploy@web1: Permission denied (publickey).'), undefined);
  });

  it('suggests no -b where it would change nothing', async () => {
    assert.equal(await advice(exec, DENIED, { become: true }), undefined);
    assert.equal(await advice(exec, DENIED, { become: 'postgres' }), undefined);
    assert.equal(await advice(exec, DENIED, {}, 'ansible_user: ann, ansible_become: false'), undefined);
    assert.equal(await advice(exec, DENIED, {}, 'ansible_user: root'), undefined);
    assert.equal(await advice(ofTask('postgres')), undefined);
  });
});
