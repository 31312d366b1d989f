import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  action,
  authorizedKey,
  confirmed,
  file,
  firewall,
  line,
  parseInventory,
  permissions,
  restart,
  service,
  sh,
  user,
} from '../../lib/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { lab, on, tsPlay } from './support/lab.ts';
import { folder } from './tasks/world.ts';
import { describeEverydayChanges, describeServices, describeUsers } from './undo/guarantees.ts';
import {
  goesBack,
  HOST,
  inventoryText,
  isOpen,
  KEY,
  locksOut,
  loginAs,
  OK,
  play,
  recorded,
  SSHD,
  sshd,
  undo,
} from './undo/host.ts';

/** Seconds for a lock-out that the run can't cut short. */
const within = 25;

const isReverted = () =>
  on(
    HOST,
    `timeout 120 sh -c 'while ls /var/lib/ts-play/undo/confirm-*/revert; do sleep 1; done' 2>&1; ! test -e ${SSHD}`,
  );

/** Runs a change of sshd, and kills the controller when that is in effect. */
async function killedRun(seconds: number): Promise<void> {
  writeFileSync(join(folder, 'hosts.yml'), inventoryText());
  writeFileSync(
    join(folder, 'shut.ts'),
    `import { confirmed, definePlaybook, file, sh } from 'ts-play';
const notify = { name: 'load', script: sh\`systemctl restart ssh; echo loaded; sleep 2\` };
const tasks = confirmed({ within: ${seconds}, tasks: [file({ path: '${SSHD}', content: 'AllowUsers nobody' }, { notify })] });
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', become: true, tasks }] });`,
  );
  const { code } = await tsPlay(['shut.ts', '-i', 'hosts.yml', '--output', 'json'], {
    cwd: folder,
    onLine: (text, kill) => text.includes('"line":"loaded"') && kill('SIGKILL'),
  });
  assert.equal(code, null);
  await on(HOST, `test -e ${SSHD}`);
}

describe('undo and confirmed on a real host @full', function () {
  // The set-up may build an image while other specs load the machine.
  this.timeout('15m');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await on(HOST, 'timeout 120 systemctl is-system-running --wait || :');
  });
  after(() => lab('down'));

  describeEverydayChanges();
  describeServices();
  describeUsers();

  it('cancel an undo that removes the key of its own login', async () => {
    const key = await on(HOST, 'cat ~ops/.ssh/authorized_keys; rm ~ops/.ssh/authorized_keys');
    await recorded([authorizedKey({ user: 'ops', key })], await loginAs('root'));
    assert.match((await undo({}, { within: 300 })).said, /reverted the changes of undo: a new login failed/);
    await isOpen();
  });

  it('move sshd to a new port, and back', async () => {
    const tasks = [file({ path: SSHD, content: 'Port 2222\n' }, { notify: restart('ssh') })];
    assert.deepEqual(await play(confirmed({ login: { port: 2222 }, tasks })), OK);
    assert.deepEqual(await undo(await loginAs('root', 2222), { login: { port: 22 } }), OK);
    await isOpen();
  });

  it('revert a lock-out by sshd @ci', () => locksOut({ tasks: [sshd('AllowUsers nobody')] }));
  it('revert a lock-out by a task that restarts sshd', () =>
    locksOut({
      tasks: [
        file({ path: SSHD, content: 'AllowUsers nobody\n' }),
        service({ name: 'ssh', state: 'restarted' }),
      ],
    }));
  it('revert a lock-out by PAM', () =>
    locksOut({ within, tasks: [line({ path: '/etc/pam.d/sshd', line: 'account required pam_deny.so' })] }));

  it('revert a lock-out by an address', async () => {
    const [device = '', address = ''] = (
      await on(HOST, "ip -4 -o addr show scope global | awk '{ print $2, $4 }'")
    ).split(' ');
    await on(HOST, `echo ${address} >/etc/zz-address`);
    const script = sh`ip -4 addr flush dev ${device}; ip addr add "$(cat /etc/zz-address)" dev ${device}`;
    const moved = file(
      { path: '/etc/zz-address', content: '192.0.2.99/24\n' },
      { notify: { name: 'address', script } },
    );
    await locksOut({ within, tasks: [moved] });
  });

  it('keep a change that closes the door on purpose', async () => {
    const tasks = confirmed({ login: { user: 'root' }, tasks: [sshd('AllowUsers root')] });
    assert.deepEqual(await play(tasks), OK);
    assert.equal((await play([sshd('')])).exitCode, 4);
    assert.deepEqual(await undo({ inventory: await parseInventory(inventoryText('root'), 'hosts.yml') }), OK);
    await isOpen();
  });

  it('keep a lock-out outside of confirmed if the play allows it', async () => {
    assert.equal((await play([sshd('AllowUsers nobody')], {}, ['lock-out'])).exitCode, 0);
    assert.equal((await play([sshd('')])).exitCode, 4);
    await on(HOST, `rm ${SSHD}; systemctl restart ssh`);
  });

  const script = (run: ReturnType<typeof sh>) => action({ title: 'script', run });
  for (const [cause, tasks] of Object.entries({
    keys: [authorizedKey({ user: 'ops', key: KEY, exclusive: true })],
    'an account': [
      user({
        name: 'ops',
        shell: '/usr/sbin/nologin',
        groups: ['adm'],
        onlyGroups: true,
        expires: '2001-01-01',
      }),
    ],
    'a script that locks the account': [script(sh`usermod -L -e 1 ops`)],
    'a script that replaces the keys': [script(sh`echo >~ops/.ssh/authorized_keys`)],
    sudoers: [file({ path: '/etc/sudoers.d/ops', state: 'absent' })],
    'a home': [permissions({ path: '/home/ops', mode: '0777' })],
    'a handler': [sshd('AllowUsers nobody')],
    'a script that restarts sshd': [
      file({ path: SSHD, content: 'AllowUsers nobody\n' }),
      script(sh`systemctl restart ssh`),
    ],
    'a stopped sshd': [service({ name: 'ssh', state: 'stopped' })],
  }))
    it(`restore the login after ${cause}${cause === 'an account' ? ' @ci' : ''}`, async () => {
      const account = 'grep ^ops: /etc/passwd /etc/shadow; id ops';
      const before = await on(HOST, `usermod -aG users ops; ${account}`);
      const { exitCode, said } = await play(tasks, { undo: cause !== 'keys' });
      assert.match(said, /the changes to the login were rolled back/);
      assert.deepEqual([exitCode, await on(HOST, account)], [2, before]);
      await isOpen();
    });

  it('restore the login after a configuration of an earlier run, also if only tasks become root @ci', async () => {
    for (const become of [true, false]) {
      const options = { become } as const;
      await on(HOST, 'systemctl reset-failed ssh; systemctl restart ssh; rm -rf /run/ts-play-login.2');
      await play([file({ path: SSHD, content: 'AllowUsers nobody\n' }, { as: 'root' })], options);
      const { said } = await play([service({ name: 'ssh', state: 'restarted' }, { as: 'root' })], options);
      assert.match(said, /the changes to the login were rolled back/);
      assert.equal(
        await on(HOST, `cat ${/replaced files are in (\S+)/.exec(said)?.[1]}${SSHD}`),
        'AllowUsers nobody',
      );
      await isOpen();
    }
  });

  it('warn of a home that sshd rejects @ci', async () => {
    const warnings = async (owner: string, mode: number) => {
      await on(HOST, `chown ${owner} ~plain; chmod ${mode} ~plain`);
      return (await play([authorizedKey({ user: 'plain', key: KEY })], { check: true })).said;
    };
    assert.match(await warnings('ops:plain', 755), /another user owns \/home\/plain/);
    assert.match(await warnings('plain:ops', 775), /others can write/);
    assert.deepEqual([await warnings('plain:plain', 775), await warnings('plain:plain', 755)], ['', '']);
  });

  it('fail a restart until the parts that it took down run again @ci', async () => {
    await on(
      HOST,
      `cd /etc/systemd/system; echo good >/etc/zz-db
printf '[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nExecStart=/bin/true\\n' >db.service
printf '[Unit]\\nPartOf=db.service\\nAfter=db.service\\n[Service]\\nExecStartPre=/bin/sleep 1\\nExecStartPre=/bin/grep -q %%i /etc/zz-db\\nExecStart=/bin/sleep 999\\n' >db@.service
systemctl daemon-reload; systemctl start db db@good; ! systemctl start db@broken`,
    );
    const set = (content: string) => play([file({ path: '/etc/zz-db', content }, { notify: restart('db') })]);
    assert.deepEqual(await set('also good'), OK);
    for (const _ of [1, 2]) assert.match((await set('bad')).said, /no longer run: db@good.service$/m);
    assert.deepEqual([await set('good'), await on(HOST, 'systemctl is-active db@good')], [OK, 'active']);
  });

  it('revert if the controller is killed', async () => {
    await killedRun(within);
    await isReverted();
    await isOpen();
  });

  it('revert after a power failure', async () => {
    await killedRun(3600);
    await lab('kill', HOST);
    await lab('start', HOST);
    await isReverted();
    await isOpen();
  });

  it('revert if the link is cut, and tell when it is back', async () => {
    const script = sh`echo cut; timeout 10 sh -c 'until ip link | grep -q NO-CARRIER; do sleep 0.1; done' || :`;
    let fault: Promise<unknown> | undefined;
    const tasks = [file({ path: SSHD, content: '# harmless\n' }, { notify: { name: 'wait', script } })];
    const { said } = await play(confirmed({ within, tasks }), {
      onEvent(event) {
        if (event.type === 'output')
          fault ??= lab('cut', HOST)
            .then(isReverted)
            .finally(() => lab('heal', HOST));
      },
    });
    await fault;
    assert.match(said, /the host has reverted the changes: /);
    await isOpen();
    // The host may keep the lease of the lost connection until it notices the loss, which would fail the next test.
    assert.equal(
      (await play([file({ path: '/root/zz-after-cut', content: '' })], { wait: true })).exitCode,
      0,
    );
  });

  describe('with ufw', () => {
    before(() => on(HOST, 'apt-get install -qy ufw'));
    const shows = 'ufw status verbose; cat /etc/ufw/user.rules /etc/ufw/ufw.conf';

    it('take back its start', () => goesBack([firewall({ port: [22, 80], enabled: true })], shows));

    it('keep the rule for SSH after a later run has enabled it', async () => {
      const id = await recorded([firewall({ backend: 'ufw', port: 22 })]);
      await recorded([firewall({ backend: 'ufw', enabled: true })]);
      assert.equal((await undo({}, { id, force: true })).exitCode, 2);
      await on(HOST, 'ufw reload');
      await isOpen();
      await on(HOST, 'ufw disable; ufw delete allow 22/tcp');
    });

    it('stay enabled after somebody has added a rule', async () => {
      await recorded([firewall({ port: 22, enabled: true })]);
      const changed = await on(HOST, `ufw allow 81/tcp >/dev/null; ${shows}`);
      assert.deepEqual([(await undo()).exitCode, await on(HOST, shows)], [2, changed]);
      await on(HOST, 'ufw disable; ufw delete allow 22/tcp; ufw delete allow 81/tcp');
    });

    it('revert a lock-out by its start', async () => {
      const rules = line({
        path: '/etc/ufw/before.rules',
        match: /^-A ufw-before-input -i lo /,
        line: '-A ufw-before-input -p tcp --syn --dport 22 -j DROP',
      });
      await locksOut({ within: 45, tasks: [rules, firewall({ port: 22, enabled: true })] });
    });

    it('revert a lock-out', async () => {
      await on(HOST, 'ufw allow 22/tcp; ufw --force enable');
      const rules = line(
        { path: '/etc/ufw/user.rules', match: /^-A ufw-user-input -p tcp --dport 22 /, state: 'absent' },
        { notify: { name: 'reload ufw', script: sh`ufw reload` } },
      );
      const first = await on(HOST, shows);
      await locksOut({ within, tasks: [firewall({ port: 443 }), rules] });
      assert.equal(await on(HOST, shows), first);
    });
    after(() => on(HOST, 'ufw disable; apt-get purge -qy ufw'));
  });

  describe('with firewalld', () => {
    before(() =>
      on(
        HOST,
        `apt-get install -qy firewalld iptables nftables; systemctl start firewalld
timeout 90 sh -c 'until firewall-cmd --state; do sleep 1; done'`,
      ),
    );
    const shows = 'firewall-cmd --list-all; firewall-cmd --permanent --list-all';

    it('take back its rules', () => goesBack([firewall({ port: [80, 443] })], shows));

    it('revert a lock-out', async () => {
      const zone = file(
        { path: '/etc/firewalld/zones/public.xml', content: '<zone target="DROP"/>\n' },
        { notify: { name: 'reload firewalld', script: sh`firewall-cmd --reload` } },
      );
      const first = await on(HOST, shows);
      await locksOut({ within: 45, tasks: [firewall({ port: 443 }), zone] });
      assert.equal(await on(HOST, shows), first);
    });

    it('restore its rules if the login after an undo fails', async () => {
      await recorded([firewall({ port: 8080 })]);
      const changed = await on(HOST, shows);
      const { said } = await undo({}, { within: 300, login: { user: 'nobody' } });
      assert.match(said, /reverted the changes of undo: /);
      assert.equal(await on(HOST, shows), changed);
    });
  });
});
