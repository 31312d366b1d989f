import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { connectLocal } from '../../../../lib/connection/local.ts';
import { ansiblePlaybook } from '../../../../lib/extras/ansible/api.ts';
import { onTerminal } from '../../../../lib/extras/ansible/play/transport.ts';
import { applyName } from '../../../../lib/host/lease/apply-record.ts';
import { parseInventory, type RunEvent, type RunOptions, run } from '../../../../lib/index.ts';
import { type ErrorCode, PlayError } from '../../../../lib/util/errors.ts';
import { newKey } from '../../../connection/keys.ts';
import { startSshd, whyNoSshd } from '../../../connection/sshd.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { until } from '../../../support/polling.ts';
import { AnsibleProject } from '../project.ts';

describe('a YAML playbook on an SSH host @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  let events: RunEvent[];
  before(function () {
    if (missingAnsible()) this.skip();
  });
  beforeEach(() => {
    project = new AnsibleProject();
    events = [];
  });
  afterEach(() => project?.dispose());

  function play(tasks: readonly object[], hostVars: object, options: Partial<RunOptions> = {}) {
    project.write({ 'site.yml': JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]) });
    const one = { ansible_host: '127.0.0.1', ansible_python_interpreter: '/usr/bin/python3', ...hostVars };
    const inventory = parseInventory({ all: { hosts: { one } } }, 'hosts');
    const onEvent = (event: RunEvent) => void events.push(event);
    return project.within(
      () => run({ plays: ansiblePlaybook(project.path('site.yml')) }, { inventory, onEvent, ...options }),
      { XDG_CACHE_HOME: project.path('host-cache') },
    );
  }
  const texts = (type: string) =>
    events.flatMap((event) => (event.type === type && 'text' in event ? event.text : []));

  /** A host whose first logins fail. */
  function failing(code: ErrorCode, failures: number) {
    const host = {
      logins: 0,
      async connect() {
        if (++host.logins <= failures) throw new PlayError({ kind: 'unreachable', code, what: code });
        return connectLocal();
      },
    };
    return host;
  }

  it('gives raw and script a terminal, unless ansible_ssh_use_tty is false @ci', async () => {
    const probe = 'echo out; echo err >&2; [ ! -t 0 ] || echo tty';
    project.write({ 'probe.sh': `#!/bin/sh\n${probe}` });
    const tasks = [
      { script: 'probe.sh', register: 'a' },
      { raw: `${probe}; exit 3`, register: 'b', failed_when: 'b.rc != 3' },
      { raw: probe, register: 'c', vars: { ansible_ssh_use_tty: false } },
      { debug: { msg: 'seen {{ [a.stdout, b.stdout, c.stdout] | to_json }}' } },
    ];
    await play(tasks, {}, { connect: async () => connectLocal() });
    assert.deepEqual(texts('report'), [
      String.raw`seen ["out\r\nerr\r\ntty\r\n", "out\r\nerr\r\ntty\r\n", "out\n"]`,
    ]);
  });

  it('keeps a background process after the terminal has closed', async () => {
    const script = onTerminal('(sleep 0.5; touch done) >/dev/null 2>&1 &').reveal();
    spawnSync('sh', ['-c', script], { cwd: project.folder });
    await until(() => existsSync(project.path('done')), Boolean, 30);
  });

  it("gives the terminal the controller's type, as ssh does", () => {
    const { TERM = '' } = process.env;
    process.env['TERM'] = 'vt100';
    const script = onTerminal('printf %s "$TERM"').reveal();
    process.env['TERM'] = TERM;
    assert.equal(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout, 'vt100');
  });

  it('merges the streams on a host without the script program', () => {
    const script = onTerminal('echo err >&2; exit 3').reveal();
    const { status, stdout } = spawnSync('/bin/sh', ['-c', script], {
      env: { PATH: '/none' },
      encoding: 'utf8',
    });
    assert.deepEqual([status, stdout], [3, 'err\n']);
  });

  it('waits for the first login in wait_for_connection, and reports its progress', async () => {
    const { connect } = failing('connection-refused', 3);
    const { errors } = await play([{ wait_for_connection: { timeout: 300 } }], {}, { connect });
    assert.deepEqual(errors, []);
    assert.match(texts('warning').join(), /waiting for the login \(\d+ of 300 s\)/);
  });

  it('does not retry a changed host key in wait_for_connection', async () => {
    const host = failing('host-key-changed', Infinity);
    const { errors } = await play([{ wait_for_connection: { timeout: 20 } }], {}, { connect: host.connect });
    assert.match(errors[0]?.what ?? '', /one: host-key-changed$/);
    assert.equal(host.logins, 1);
  });

  it("uses Ansible's ssh and become plugins with ts_play_ansible_ssh, with the lock and the module cache", async function () {
    if (whyNoSshd()) this.skip();
    const [hostKey, userKey] = [newKey(), newKey()];
    const sshd = await startSshd([hostKey.pem], userKey.line, [
      `SetEnv SHLVL=2 XDG_CACHE_HOME=${project.path('host-cache')}`,
    ]);
    const control = project.path('control');
    try {
      project.write({
        id: userKey.pem,
        known: `[127.0.0.1]:${sshd.port} ${hostKey.line}\n`,
        'library/where.py':
          'from ansible.module_utils.basic import AnsibleModule\nAnsibleModule({}).exit_json(path=__file__)',
        su: '#!/bin/sh\nVIA=$1 exec sh -c "$3"',
      });
      chmodSync(project.path('id'), 0o600);
      chmodSync(project.path('su'), 0o755);
      const log = { raw: `echo "$SSH_CLIENT" >>${project.path('clients')}` };
      const tasks = [
        { where: {}, register: 'module' },
        {
          raw: 'printf %s "$VIA"',
          register: 'su',
          become: true,
          become_user: 'nobody',
          become_method: 'su',
          become_exe: project.path('su'),
        },
        { raw: 'ps -eww -o args', register: 'processes' },
        ...[log, log, { meta: 'reset_connection' }, log],
        { debug: { msg: `locked: {{ '${applyName()}' in processes.stdout }}` } },
        {
          debug: { msg: "{{ su.stdout | trim }} {{ 'ts-play' in module.path }} {{ 'closed' in su.stderr }}" },
        },
      ];
      const { errors } = await play(tasks, {
        ts_play_ansible_ssh: true,
        ansible_port: sshd.port,
        ansible_user: 'root',
        ansible_pipelining: true,
        ansible_ssh_private_key_file: project.path('id'),
        ansible_ssh_args: `-F /dev/null -o UserKnownHostsFile=${project.path('known')} -o ControlMaster=auto -o ControlPersist=60 -o ControlPath=${control}`,
      });
      assert.deepEqual([errors, texts('report')], [[], ['locked: True', 'nobody True True']]);
      const [first, second, third] = readFileSync(project.path('clients'), 'utf8').split('\n');
      assert.deepEqual([first === second, second === third], [true, false]);
    } finally {
      spawnSync('ssh', ['-F', '/dev/null', '-O', 'exit', '-S', control, 'any']);
      await sshd.close();
    }
  });
});
