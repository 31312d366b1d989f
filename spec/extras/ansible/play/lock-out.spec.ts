import assert from 'node:assert/strict';
import { chmodSync, existsSync } from 'node:fs';
import { connectLocal } from '../../../../lib/connection/local.ts';
import { ansiblePlaybook, ansibleRole } from '../../../../lib/extras/ansible/api.ts';
import {
  file,
  type Play,
  parseInventory,
  type RunEvent,
  type RunOptions,
  run,
} from '../../../../lib/index.ts';
import { Cause } from '../../../../lib/util/cause.ts';
import { PlayError } from '../../../../lib/util/errors.ts';
import { newKey } from '../../../connection/keys.ts';
import { type Sshd, startSshd, whyNoSshd } from '../../../connection/sshd.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { AnsibleProject } from '../project.ts';

describe("the login test after Ansible's changes @full", function () {
  this.timeout(600_000);
  const HOSTS = ['one', 'two', 'three'];
  let project: AnsibleProject;
  let servers: Map<string, Sshd>;
  let events: RunEvent[];
  before(function () {
    if (missingAnsible() || whyNoSshd()) this.skip();
  });
  beforeEach(async () => {
    [project, servers, events] = [new AnsibleProject(), new Map(), []];
    const [hostKey, userKey] = [newKey(), newKey()];
    for (const name of HOSTS) {
      project.write({ [`${name}.keys`]: `${userKey.line}\n` });
      const settings = [`AuthorizedKeysFile ${project.path(`${name}.keys`)}`];
      servers.set(name, await startSshd([hostKey.pem], '', settings));
    }
    const known = [...servers.values()].map(({ port }) => `[127.0.0.1]:${port} ${hostKey.line}\n`);
    project.write({ id: userKey.pem, known: known.join('') });
    chmodSync(project.path('id'), 0o600);
  });
  afterEach(async () => {
    for (const server of servers?.values() ?? []) await server.close();
    project?.dispose();
  });

  /** Closes the login at the sshd of the host `one`. */
  const lockOut = () => ({ name: 'lock', raw: `: >${project.path('one.keys')}`, changed_when: true });
  const touch = (prefix: string) => ({
    raw: `touch ${project.path(prefix)}-{{ inventory_hostname }}`,
    changed_when: true,
  });
  const touched = (prefix: string) => HOSTS.filter((host) => existsSync(project.path(`${prefix}-${host}`)));
  const warnings = () => events.flatMap((event) => (event.type === 'warning' ? event.text : [])).join('\n');

  function inventory() {
    const hosts = Object.fromEntries([...servers].map(([name, { port }]) => [name, { ansible_port: port }]));
    const vars = {
      ansible_host: '127.0.0.1',
      ansible_user: 'root',
      ansible_ssh_private_key_file: project.path('id'),
      ansible_ssh_common_args: `-F /dev/null -o UserKnownHostsFile=${project.path('known')}`,
    };
    return { all: { hosts, vars } };
  }

  function typed(plays: () => readonly Play[], options: Partial<RunOptions> = {}) {
    const onEvent = (event: RunEvent) => void events.push(event);
    const all = {
      inventory: parseInventory(inventory(), 'hosts'),
      wait: true,
      onEvent,
      ...options,
    };
    return project.within(() => run({ plays: plays() }, all));
  }

  function yaml(plays: readonly object[], options: Partial<RunOptions> = {}) {
    project.write({
      'site.yml': JSON.stringify(plays.map((play) => ({ hosts: 'one', gather_facts: false, ...play }))),
    });
    return typed(() => ansiblePlaybook(project.path('site.yml')), options);
  }

  it('stops the later batches and plays of a YAML playbook after a handler has closed the login @ci', async () => {
    const handlers = [{ ...lockOut(), changed_when: false, when: "inventory_hostname == 'one'" }];
    const plays = [
      {
        hosts: 'all',
        gather_facts: false,
        serial: 2,
        tasks: [{ ...touch('first'), notify: 'lock' }],
        handlers,
      },
      { hosts: 'all', gather_facts: false, tasks: [touch('later')] },
    ];
    project.write({
      'site.yml': JSON.stringify(plays),
      'hosts.yml': JSON.stringify(inventory()),
    });
    const { code, stdout, stderr } = await project.run('site.yml', '-i', 'hosts.yml', '--wait');
    assert.deepEqual([code, touched('first'), touched('later')], [2, ['one', 'two'], []], stdout + stderr);
    assert.match(stdout + stderr, /a new login failed after Ansible.*one: .*ts_play_allow_lock_out/s);
  });

  it('stops a typed playbook after a role, even within maxFailed', async () => {
    const tasks = [touch('first'), { ...lockOut(), when: "inventory_hostname == 'one'" }];
    project.write({ 'roles/harden/tasks/main.yml': JSON.stringify(tasks) });
    const { exitCode, errors } = await typed(() => [
      {
        name: 'a',
        hosts: 'all',
        serial: 2,
        maxFailed: 2,
        roles: [ansibleRole('harden', { gatherFacts: false })],
      },
      { name: 'b', hosts: 'two', tasks: [file({ path: project.path('later-two'), content: '' })] },
    ]);
    assert.deepEqual([exitCode, touched('first'), touched('later')], [2, ['one', 'two'], []]);
    assert.match(errors[0]?.why ?? '', /^one: [^\n]*$/);
  });

  for (const [title, last] of [
    ['a failed task', { fail: {} }],
    ['end_play', { meta: 'end_play' }],
  ] as const)
    it(`tests the target of a delegated task, also after ${title}`, async () => {
      const tasks = [{ ...lockOut(), delegate_to: '{{ item }}', loop: ['one', 'three'] }, last];
      const { errors } = await yaml([
        { hosts: 'two', tasks },
        { hosts: 'three', tasks: [touch('later')] },
      ]);
      assert.match(errors.at(-1)?.why ?? '', /^one: /);
      assert.deepEqual(touched('later'), []);
    });

  it('tests the port that set_fact has set last', async () => {
    const port = (name: string) => ({ set_fact: { ansible_port: servers.get(name)?.port } });
    const moves = [lockOut(), port('two'), { meta: 'reset_connection' }];
    const back = [
      { ...lockOut(), raw: `mv ${project.path('two.keys')} ${project.path('one.keys')}` },
      port('one'),
    ];
    const { errors } = await yaml([{ tasks: moves }, { tasks: back }, { tasks: [touch('later')] }]);
    assert.deepEqual([errors, touched('later'), warnings()], [[], ['one'], '']);
  });

  it('does not test a login that has never worked', async () => {
    const probe = { raw: ':', vars: { ansible_user: 'nobody' }, ignore_unreachable: true };
    assert.deepEqual((await yaml([{ tasks: [probe, touch('first')] }])).errors, []);
  });

  it('warns if a login depends on the item of a loop', async () => {
    const task = {
      ...touch('first'),
      vars: { ansible_port: '{{ item }}' },
      loop: [servers.get('one')?.port],
    };
    assert.deepEqual((await yaml([{ tasks: [task] }])).errors, []);
    assert.match(warnings(), /the login to one is not tested after "raw"/);
  });

  it('only warns with ts_play_allow_lock_out, and once', async () => {
    const tasks = [{ ...lockOut(), vars: { ts_play_allow_lock_out: true } }];
    const { errors } = await yaml([{ tasks }, { tasks: [touch('later')] }]);
    assert.deepEqual([errors, touched('later')], [[], ['one']]);
    assert.match(warnings(), /^a new login fails after Ansible's changes, as [^\n]* permits[^\n]*$/);
  });

  it("only warns with allow: ['lock-out']", async () => {
    project.write({ 'roles/harden/tasks/main.yml': JSON.stringify([lockOut()]) });
    const { errors } = await typed(() => [
      {
        name: 'a',
        hosts: 'one',
        allow: ['lock-out'],
        roles: [ansibleRole('harden', { gatherFacts: false })],
      },
    ]);
    assert.deepEqual(errors, []);
    assert.match(warnings(), /a new login fails/);
  });

  for (const [title, options, task, expected] of [
    ['a change', {}, {}, 2],
    ['check mode', { check: true }, { check_mode: false }, 1],
    ['a play without changes', {}, { changed_when: false }, 1],
  ] as const)
    it(`logs in ${expected === 1 ? 'once' : 'twice'} for ${title}`, async () => {
      let logins = 0;
      const connect = async () => {
        logins += 1;
        return connectLocal();
      };
      const local = { ...touch('local'), connection: 'local' };
      const { errors } = await yaml([{ tasks: [{ ...touch('first'), ...task }, local] }], {
        connect,
        ...options,
      });
      assert.deepEqual([errors, logins], [[], expected]);
    });

  it('only warns if the controller has lost its credential', async () => {
    let logins = 0;
    const connect = async () => {
      if (++logins === 1) return connectLocal();
      const cause = new Cause('lost-credential', 'your certificate has expired');
      throw new PlayError({ kind: 'unreachable', code: 'login-refused', what: 'refused', cause });
    };
    const { errors } = await yaml([{ tasks: [touch('first')] }, { tasks: [touch('later')] }], { connect });
    assert.deepEqual([errors, touched('later')], [[], ['one']]);
    assert.match(warnings(), /^the login can't be tested [^\n]* your certificate has expired[^\n]*$/);
  });
});
