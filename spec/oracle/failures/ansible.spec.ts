import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Item, SCENARIOS, type Scenario } from './scenarios.ts';

const HOSTS = ['h1', 'h2', 'h3'];
/** The SSH client of h9 is a script that fails like a client without a connection. */
const INVENTORY = '[web]\nh[1:3] ansible_connection=local\n[rest]\nh9 ansible_ssh_executable=./no-ssh\n';

/** Ansible's form of a task. It adds the task's handler to `handlers`. */
function taskOf(item: Item, handlers: object[]): object {
  const all = (items?: readonly Item[]) => items?.map((each) => taskOf(each, handlers));
  if (item === 'flush') return { meta: 'flush_handlers' };
  if ('tasks' in item) return { block: all(item.tasks), rescue: all(item.rescue), always: all(item.always) };
  const { name, fails = '', only, notify, on } = item;
  const host = on ?? '{{ inventory_hostname }}';
  if (notify) handlers.push(taskOf(notify, []));
  return {
    name,
    raw: `printf ${name} >>${host}; case '${fails}' in *${host}*) exit 1 ;; esac`,
    when: only && `inventory_hostname in '${only}'`,
    run_once: item.once,
    delegate_to: on,
    ignore_errors: item.ignoreFailure,
    notify: notify?.name,
  };
}

function playOf(play: Scenario['plays'][number]): object {
  const { tasks, anyErrorsFatal, ignoreUnreachable, maxFailed, ...same } = play;
  const handlers: object[] = [];
  return {
    ...same,
    gather_facts: false,
    any_errors_fatal: anyErrorsFatal,
    ignore_unreachable: ignoreUnreachable,
    max_fail_percentage: maxFailed,
    tasks: tasks.map((item) => taskOf(item, handlers)),
    handlers,
  };
}

describe('failure handling in ansible-playbook @full', function () {
  this.timeout(120_000);
  let cwd = '';
  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'ts-play-failures-'));
    writeFileSync(join(cwd, 'hosts'), INVENTORY);
    writeFileSync(join(cwd, 'no-ssh'), '#!/bin/sh\nexit 255\n', { mode: 0o755 });
  });
  after(() => rmSync(cwd, { recursive: true }));

  for (const [title, { plays, result, ansible }] of Object.entries(SCENARIOS))
    it(`${ansible ? 'differs as documented' : 'is the same'} if ${title}`, () => {
      for (const host of HOSTS) writeFileSync(join(cwd, host), '');
      writeFileSync(join(cwd, 'site.yml'), JSON.stringify(plays.map(playOf)));
      const env = { PATH: process.env['PATH'], HOME: cwd, LC_ALL: 'C.UTF-8' };
      const run = spawnSync('ansible-playbook', ['-i', 'hosts', 'site.yml'], { cwd, env, timeout: 100_000 });
      assert.ifError(run.error);
      const ran = HOSTS.map((host) => readFileSync(join(cwd, host), 'utf8'));
      assert.equal([...ran, run.status].join('|'), ansible ?? result);
    });
});
