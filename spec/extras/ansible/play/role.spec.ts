import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { connectLocal } from '../../../../lib/connection/local.ts';
import { type AnsibleRoleOptions, ansibleRole } from '../../../../lib/extras/ansible/api.ts';
import { outlineOf } from '../../../../lib/extras/temporal/worker/outline.ts';
import { prepareRun } from '../../../../lib/features/run.ts';
import {
  environmentSecret,
  file,
  type Play,
  parseInventory,
  prepare,
  type RunOptions,
  run,
  secret,
} from '../../../../lib/index.ts';
import { inPlaybook } from '../../../../lib/inventory/vars/templates.ts';
import type { RunEvent } from '../../../../lib/model/results/events.ts';
import { PlayError } from '../../../../lib/util/errors.ts';
import { encrypt } from '../../../../lib/vault/cipher.ts';
import { formatEnvelope } from '../../../../lib/vault/envelope.ts';
import { missingAnsible, PYTHON } from '../../../oracle/ansible.ts';
import { until } from '../../../support/polling.ts';
import { seededBytes } from '../../../support/seeded-bytes.ts';
import { AnsibleProject } from '../project.ts';

const HOSTS = `all:
  vars: { ansible_connection: local, ansible_python_interpreter: "{{ ansible_playbook_python }}", unset: !secret-env NO_SUCH_VARIABLE }
  hosts: { one: {}, two: {}, three: {} }
`;

const ROLES = {
  steps: `- { name: first, raw: "echo {{ inventory_hostname }} {{ ansible_play_hosts_all | join('+') }} {{ kept | default('-') }} >>{{ out }}/log", tags: early }
- { name: keep, set_fact: { kept: "{{ text | default('') }}" } }
- { name: real, raw: "true", check_mode: false, tags: real }
- { name: guess, debug: { var: out }, changed_when: true, tags: real }
`,
  secrets: `- include_vars: locked.yml
- { name: use, raw: "printf %s {{ (password ~ locked) | quote }} | tee {{ out }}/secret; false", ignore_errors: true }
- { name: hidden, raw: "echo in-no-output; false", no_log: true, ignore_errors: true }
- { name: unread, debug: { var: unset | length }, ignore_errors: true }
- { name: large, copy: { src: "{{ out }}/large", dest: "{{ out }}/copy" } }
- { name: back, fetch: { src: "{{ out }}/copy", dest: "{{ out }}/fetched", flat: true } }
`,
  indirect: `- raw: "echo {{ vars['known'] | quote }} {{ vars['known'] is string }} {{ vars['db'].users[0] | quote }} {{ vars['db'] | to_json | quote }} {{ vars['db'] | to_yaml | trim | quote }} | tee {{ out }}/indirect; false"
  ignore_errors: true
`,
  fragile: `- { name: reach, raw: "true", become: true, become_user: "{{ me }}", become_flags: -i, vars: { ansible_become_password: unused } }
- meta: reset_connection
- { name: once, fail: { msg: for all }, run_once: true }
`,
  slow: `- { name: wait, raw: "echo {{ lookup('pipe', 'grep -zo /.*ts-play-ansible-...... -m1 /proc/$PPID/cmdline')[:-1] }} {{ lookup('pipe', 'echo $PPID') }} >{{ out }}/own; sleep 600 & echo $! >{{ out }}/pid; wait" }\n`,
  near: `- { name: tell, raw: "echo $PWD $PATH {{ groups.all | join('+') }} {{ group_names | length }} {{ ansible_python_interpreter == ansible_playbook_python }} >log" }
- include_role: { name: lacking }
`,
  tools: `- { raw: env, delegate_to: localhost, register: seen }
- assert: { that: "seen.stdout is not search('ANSIBLE_(VAULT|STDOUT|LOCAL)')" }
`,
  broken: '- { name: odd, shop.other.thing: {} }\n',
};

describe('a role of Ansible @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  let events: RunEvent[];
  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
    for (const [name, text] of Object.entries(ROLES))
      project.write({ [`roles/${name}/tasks/main.yml`]: text });
  });
  after(() => project?.dispose());

  const role = (name: string, { vars, ...more }: AnsibleRoleOptions = {}) =>
    ansibleRole(name, { vars: { out: project.folder, ...vars }, gatherFacts: false, ...more });
  const inventory = () => parseInventory(HOSTS, 'hosts.yml');
  const read = (name: string) => readFileSync(project.path(name), 'utf8');
  const playbookOf = (plays: readonly Partial<Play>[]) => ({
    plays: plays.map((play, at) => ({ name: `play ${at}`, hosts: 'one', ...play })),
  });

  function play(plays: () => readonly Partial<Play>[], options: Partial<RunOptions> = {}) {
    events = [];
    project.write({ log: '' });
    const onEvent = (event: RunEvent) => void events.push(event);
    return project.within(() => run(playbookOf(plays()), { inventory: inventory(), onEvent, ...options }));
  }

  const statuses = () =>
    events.flatMap((event) => (event.type === 'task' ? `${event.host} ${event.task}: ${event.status}` : []));

  it('runs batch by batch within the limit, and keeps what it has set for later plays', async () => {
    const { exitCode } = await play(
      () => [
        {
          hosts: 'all',
          serial: 1,
          allow: ['jinja-in-text'],
          roles: [role('steps', { vars: { text: '{{x}}', none: undefined } })],
        },
        { roles: [role('steps')] },
      ],
      { limit: 'one,two', skipTags: ['real'], undo: project.path('undo') },
    );
    assert.equal(exitCode, 0);
    assert.equal(read('log'), 'one one+two -\ntwo one+two -\none one {{x}}\n');
    assert.ok(events.some((event) => event.type === 'applying' && event.record !== undefined));
  });

  it('changes nothing in check mode, and compares later tasks with the current state', async () => {
    const tasks = [file({ path: project.path('log'), content: '' }, { title: 'later' })];
    await play(() => [{ roles: [role('steps')], tasks }], { check: true });
    assert.deepEqual(statuses(), [
      'one first: unknown',
      'one keep: ok',
      'one real: changed',
      'one guess: would change',
      'one later: ok',
    ]);
    assert.equal(read('log'), '');
  });

  it('warns of a change that check_mode: false allows', async () => {
    await play(() => [{ roles: [role('steps')] }], { check: true, tags: ['real'] });
    assert.deepEqual(
      events.flatMap((event) => (event.type === 'warning' ? event.text : [])),
      ['"real" ran and reported a change, because it has check_mode: false'],
    );
  });

  it('runs raw in the login shell of an SSH host', async () => {
    project.write({ 'roles/braces/tasks/main.yml': '- raw: "echo {1..3} >{{ out }}/log"' });
    const options = {
      inventory: parseInventory('one ansible_host=127.0.0.1', 'hosts.ini'),
      connect: async () => connectLocal(),
    };
    await project.within(() => run(playbookOf([{ roles: [role('braces')] }]), options), {
      SHELL: '/bin/bash',
    });
    assert.equal(read('log'), '1 2 3\n');
  });

  it('starts at a task, and asks once for each host', async () => {
    const confirm = async ({ host }: { host: string }) => {
      if (host === 'three') throw new Error('not this one');
      return host === 'one';
    };
    await play(() => [{ hosts: 'all', roles: [role('steps')] }], { startAtTask: 'guess', confirm });
    assert.deepEqual(statuses(), [
      'two all tasks of steps: skipped',
      'three all tasks of steps: failed',
      'one guess: changed',
    ]);
  });

  it('starts no Ansible if the tags select none of its tasks', async () => {
    const tasks = [file({ path: project.path('log'), content: '' }, { title: 'own', tags: ['own'] })];
    await play(() => [{ roles: [role('steps')], tasks }], { tags: ['own'] });
    assert.deepEqual(
      statuses().filter((line) => !line.endsWith('skipped')),
      ['one own: ok'],
    );
  });

  it('gets secrets, vault passwords and files, and shows no secret @ci', async () => {
    const password = '{{ "sesame\'s" }}';
    const large = seededBytes(700_000);
    const locked = formatEnvelope(encrypt(Buffer.from('p\\w é'), Buffer.from('locked: "!"'), undefined));
    project.write({ 'roles/secrets/vars/locked.yml': locked, password: 'p\\w é\n' });
    writeFileSync(project.path('large'), large);
    const { exitCode, tasks } = await play(
      () => [{ roles: [role('secrets', { vars: { password: secret(password) } })] }],
      { scripts: true, vault: { passwordFiles: [project.path('password')] } },
    );
    assert.equal(exitCode, 0, JSON.stringify(tasks));
    assert.equal(read('secret'), `${password}!`);
    assert.ok(large.equals(readFileSync(project.path('fetched'))));
    const shown = JSON.stringify(events);
    assert.doesNotMatch(shown, /sesame|in-no-output/);
    for (const text of [/\*\*\*!/, /no_log hides/, /NO_SUCH_VARIABLE/]) assert.match(shown, text);
  });

  it('gets the values of secrets through vars[name], and shows none @ci', async () => {
    process.env['TS_PLAY_SPEC_SECRET'] = 'sesame-2';
    const vars = { known: secret('sesame-1'), db: { users: [environmentSecret('TS_PLAY_SPEC_SECRET')] } };
    await play(() => [{ roles: [role('indirect', { vars })] }]).finally(
      () => delete process.env['TS_PLAY_SPEC_SECRET'],
    );
    assert.equal(read('indirect'), 'sesame-1 True sesame-2 {"users": ["sesame-2"]} users: [sesame-2]\n');
    assert.doesNotMatch(JSON.stringify(events), /sesame/);
  });

  it('warns of a lost connection, except while a task waits for the host', async () => {
    project.write({
      'roles/restart/tasks/main.yml': `- raw: "true"
- wait_for_connection: { timeout: 300 }
  vars: { ansible_python_interpreter: "{{ out }}/python" }
- raw: sh {{ out }}/cut unplanned true
`,
      cut: `cd ${project.folder}; mkdir "$1" && printf %s "$1" >log; shift
for i in $(seq 600); do [ -s log ] || exec "$@"; sleep 0.1; done`,
    });
    // Newer versions of Ansible quote the interpreter, so it can't have arguments.
    const python = `#!/bin/sh\nexec sh ${project.path('cut')} planned ${PYTHON} "$@"\n`;
    writeFileSync(project.path('python'), python, { mode: 0o755 });
    let latest: NodeJS.Timeout | undefined;
    const losses: string[] = [];
    const connect: RunOptions['connect'] = async () => {
      const real = connectLocal();
      const lost = new AbortController();
      const timer = setInterval(() => {
        const what = read('log');
        if (what === '' || timer !== latest) return;
        losses.push(what);
        lost.abort(new PlayError({ kind: 'unreachable', what }));
        project.write({ log: '' });
      }, 20).unref();
      latest = timer;
      return {
        run: (command, options) =>
          real.run(command, {
            ...options,
            signal: AbortSignal.any([lost.signal, options?.signal ?? lost.signal]),
          }),
        close: () => real.close().finally(() => clearInterval(timer)),
      };
    };
    await play(() => [{ roles: [role('restart')] }], { connect });
    assert.deepEqual(losses, ['planned', 'unplanned']);
    assert.deepEqual(
      events.flatMap((event) => (event.type === 'warning' && /again$/.test(event.text) ? event.text : [])),
      ['unplanned; connecting again'],
    );
  });

  it('fails all hosts with run_once, and tells an unreachable one', async () => {
    let isGone = false;
    const connect: RunOptions['connect'] = async (host) => {
      const real = connectLocal();
      if (host.name !== 'three') return real;
      const lost = new AbortController();
      const timer = setInterval(() => {
        isGone ||= events.some(({ type }) => type === 'applying');
        if (isGone) lost.abort(new PlayError({ kind: 'unreachable', what: 'the cable is cut' }));
      }, 1).unref();
      return {
        run: (command, options) =>
          real.run(command, {
            ...options,
            signal: AbortSignal.any([lost.signal, options?.signal ?? lost.signal]),
          }),
        close: () => real.close().finally(() => clearInterval(timer)),
      };
    };
    const tasks = [file({ path: project.path('log'), content: 'went on' })];
    const { exitCode, errors } = await play(
      () => [{ hosts: 'all', roles: [role('fragile', { vars: { me: userInfo().username } })], tasks }],
      {
        connect,
        reconnectSeconds: 0,
      },
    );
    assert.equal(exitCode, 4);
    assert.deepEqual(
      errors.map(({ host, what }) => `${host}: ${what}`),
      ['three: the cable is cut', 'one: for all', 'two: Ansible has stopped the role'],
    );
    assert.match(JSON.stringify(events), /become_flags have no effect/);
    assert.equal(read('log'), '');
  });

  it('leaves no process and no file after an interrupt', async () => {
    const abort = new AbortController();
    const running = play(() => [{ roles: [role('slow')] }], { signal: abort.signal });
    const hasBegun = () => existsSync(project.path('pid')) && read('pid').endsWith('\n');
    await until(hasBegun, Boolean, 300);
    abort.abort();
    const { exitCode, interrupted } = await running;
    assert.deepEqual([exitCode, interrupted.map(({ task }) => task)], [130, ['wait']]);
    const [folder = '', worker] = read('own').trim().split(' ');
    assert.match(folder, /ts-play-ansible-/);
    assert.ok(!existsSync(folder));
    const isAlive = (pid = '') => {
      try {
        return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
      } catch {
        return false;
      }
    };
    const pids = [worker, read('pid').trim()];
    await until(
      () => pids.filter(isAlive),
      (alive) => alive.length === 0,
      30,
    );
  });

  it('runs on the controller as Ansible does, and shows why an include has failed', async () => {
    const { errors } = await play(() => [{ hosts: 'localhost', roles: [role('near')] }], {
      inventory: inPlaybook(await inventory(), project.folder),
    });
    assert.equal(read('log'), `${project.folder} ${process.env['PATH']} one+two+three 0 True\n`);
    assert.match(JSON.stringify(errors.map(({ what, why }) => [what, why])), /'lacking' was not found/);
  });

  it('names the file and line of a failed task', async () => {
    project.write({ 'roles/boom/tasks/main.yml': '- debug: {}\n- fail: {}\n' });
    const { errors } = await play(() => [{ roles: [role('boom')] }]);
    assert.equal(errors[0]?.builtAt, `${project.path('roles/boom/tasks/main.yml')}:2`);
    assert.equal(errors[0]?.where, undefined);
  });

  it('fails its hosts if Ansible ends early, also with exit code 0', async () => {
    project.write({ 'quit/quit.py': 'import os\nos.write(2, b"ERROR! no handler")\nos._exit(0)\n' });
    const { exitCode, errors } = await project.within(
      () => run(playbookOf([{ roles: [role('steps')] }]), { inventory: inventory() }),
      { ANSIBLE_CALLBACK_PLUGINS: project.path('quit') },
    );
    assert.deepEqual([exitCode, errors[0]?.why], [2, 'ERROR! no handler']);
  });

  it("gives commands on the controller none of the run's settings, also with ANSIBLE_CONFIG=/dev/null", async () => {
    const { tasks } = await project.within(
      () => run(playbookOf([{ roles: [role('tools')] }]), { inventory: inventory() }),
      { ANSIBLE_CONFIG: '/dev/null' },
    );
    assert.deepEqual(
      tasks.map(({ status }) => status),
      ['changed', 'ok'],
    );
  });

  it('lists its tasks', async () => {
    const { plays } = await project.within(() =>
      prepare(playbookOf([{ roles: [role('steps')] }]), { inventory: inventory(), tags: ['real'] }),
    );
    assert.deepEqual(plays[0]?.roles, [{ name: 'steps', tasks: ['real', 'guess'] }]);
  });

  it('is refused before any host is contacted', async () => {
    const refuses = async (name: string, options: Partial<RunOptions>, expected: object) => {
      await assert.rejects(
        play(() => [{ roles: [role(name)] }], options),
        { kind: 'input', ...expected },
      );
      assert.ok(!events.some(({ type }) => type === 'connecting'));
    };
    await refuses('shop.nothing', {}, { next: /ansible-galaxy role install shop.nothing$/ });
    await refuses('broken', {}, { next: /ansible-galaxy collection install shop.other$/ });
    await refuses('steps', { tags: ['erly'] }, { next: /early/ });
    await refuses('steps', { check: true, basis: true }, { what: /^a plan can't have the role steps/ });
    const prepared = () => prepareRun(playbookOf([{ roles: [role('steps')] }]), { inventory: inventory() });
    await assert.rejects(
      project.within(async () => outlineOf(await prepared(), 'queue')),
      { what: /on Temporal/ },
    );
    await assert.rejects(project.within(prepared, { PATH: project.folder }), { next: /apt install ansible/ });
  });
});

describe('ansibleRole @ci', () => {
  it('refuses what is no name, no option or no data', () => {
    const cycle: Record<string, unknown> = {};
    cycle['self'] = cycle;
    const cases: readonly [unknown, unknown, RegExp][] = [
      ['', {}, /needs the name/],
      ['r', null, /options of r/],
      ['r', { vars: [] }, /vars of r/],
      ['r', { tags: 'a' }, /tags of r/],
      ['r', { gatherFacts: 'no' }, /gatherFacts of r/],
      ['r', { become: 'yes' }, /become of r/],
      ['r', { as: 'app', become: false }, /contradict/],
      ['r', { when: 1 }, /when of r/],
      ['r', { varsFiles: [1] }, /varsFiles of r/],
      ['r', { var: {} }, /unknown key "var"/],
      ['r', { vars: { a: { b: [1, undefined] } } }, /^vars\.a\.b\[1\] of r/],
      ['r', { vars: { a: new Date() } }, /^vars\.a of r/],
      ['r', { vars: { a: Number.NaN } }, /^vars\.a of r/],
      ['r', { vars: cycle }, /^vars\.self of r/],
    ];
    for (const [name, options, what] of cases)
      assert.throws(() => ansibleRole(name as string, options as AnsibleRoleOptions), { what });
  });

  it('warns that become_user has no effect', () => {
    const { warnings } = ansibleRole('r', { become_user: 'app' } as AnsibleRoleOptions);
    assert.match(String(warnings), /"become_user" .* has no effect: write as: 'USER'/);
  });

  it('warns of a variable among its options, and is named after its folder', () => {
    const { name, warnings } = ansibleRole('../roles/web', { web_port: 80 } as AnsibleRoleOptions);
    assert.equal(name, 'web');
    assert.match(String(warnings), /move it into vars/);
  });
});
