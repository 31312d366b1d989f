import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ansibleModule, ansiblePlaybook, ansibleRole } from '../../../lib/extras/ansible/api.ts';
import {
  action,
  definePlaybook,
  parseInventory,
  type RunOptions,
  resetConnection,
  run,
  type Script,
  sh,
} from '../../../lib/index.ts';
import { LAB, on } from '../support/lab.ts';
import { HOST } from '../undo/host.ts';
import { folder } from './world.ts';

const LOG = '/tmp/zz-logins';
const step = (script: Script) => action({ title: 'step', run: script });
const logUser = step(sh`id -un >>${LOG}`);
const createUser = step(
  sh`useradd -m -p '*' zzdeploy; cp -r /root/.ssh /home/zzdeploy/; chown -R zzdeploy /home/zzdeploy`,
);

type Plays = Parameters<typeof definePlaybook>[0]['plays'];

function start(plays: readonly Partial<Plays[number]>[], options: Partial<RunOptions> = {}, vars = {}) {
  const hosts = { [HOST]: { ansible_connection: 'lab', lab_name: LAB, ...vars } };
  const all = plays.map((play, at) => ({ name: `play ${at}`, hosts: 'all', ...play }));
  return run(definePlaybook({ plays: all }), {
    inventory: parseInventory({ all: { hosts } }, 'hosts'),
    ...options,
  });
}

async function logOf(...given: Parameters<typeof start>): Promise<string> {
  assert.deepEqual((await start(...given)).errors, []);
  return on(HOST, `cat ${LOG}`);
}

function yamlPlays(...plays: readonly object[]): Plays {
  const path = join(folder, 'logins.yml');
  writeFileSync(path, JSON.stringify(plays.map((play) => ({ hosts: 'all', gather_facts: false, ...play }))));
  return ansiblePlaybook(path);
}

/** Adds tests of `remoteUser` and `resetConnection()`, and of their counterparts in Ansible. */
export function describeLogins(): void {
  describe('logins', () => {
    beforeEach(() => on(HOST, `install -m 666 /dev/null ${LOG}`));
    afterEach(() => on(HOST, `rm ${LOG}; userdel -rf zzdeploy; groupdel zzgroup; true`));

    it('creates a user as root, and continues as that user @ci', async () => {
      const plays = [{ remoteUser: 'root', tasks: [logUser, createUser] }, { tasks: [logUser] }];
      assert.equal(await logOf(plays, { user: 'zzdeploy' }), 'root\nzzdeploy');
    });

    it('lets ansible_user override remoteUser', async () => {
      assert.equal(
        await logOf([{ remoteUser: 'root', tasks: [logUser] }], {}, { ansible_user: 'ops' }),
        'ops',
      );
    });

    it('has a new group only after resetConnection()', async () => {
      const logGroup = step(sh`id -Gn | grep -c zzgroup >>${LOG} || :`);
      const tasks = [step(sh`sudo groupadd -U ops zzgroup`), logGroup, resetConnection(), logGroup];
      assert.equal(await logOf([{ remoteUser: 'ops', tasks }]), '0\n1');
    });

    it("follows Ansible's remote_user, reset_connection, become and add_host", async () => {
      const log = { raw: `echo $(id -un) $(id -Gn | grep -c zzgroup) >>${LOG}` };
      const added = {
        name: 'added',
        ansible_host: HOST,
        ansible_connection: 'lab',
        lab_name: LAB,
        ansible_user: 'ops',
      };
      const plays = yamlPlays(
        {
          remote_user: 'root',
          tasks: [
            log,
            { ...log, become: true, become_user: 'nobody', become_method: 'su' },
            { add_host: added },
          ],
        },
        {
          hosts: HOST,
          remote_user: 'ops',
          tasks: [{ raw: 'groupadd -U ops zzgroup', become: true }, log, { meta: 'reset_connection' }, log],
        },
        {
          hosts: 'added',
          become: true,
          become_flags: '-g zzgroup',
          remote_user: 'root',
          vars: { ansible_user: 'root' },
          become_user: 'daemon',
          tasks: [log],
        },
      );
      assert.equal(await logOf(plays), 'root 0\nnobody 0\nops 0\nops 1\ndaemon 1');
    });

    it('runs each Ansible role as its own user', async () => {
      const path = join(folder, 'whoami');
      mkdirSync(join(path, 'tasks'), { recursive: true });
      writeFileSync(join(path, 'tasks/main.yml'), `- raw: id -un >>${LOG}`);
      const roles = [{ as: 'daemon' }, { become: false }, {}].map((options, turn) =>
        ansibleRole(path, { ...options, vars: { turn }, gatherFacts: false }),
      );
      assert.equal(await logOf([{ remoteUser: 'ops', become: true, roles }]), 'daemon\nops\nroot');
    });

    it("gives Ansible's tasks and modules the current /etc/environment if sudo reads it", async () => {
      const log = `echo "[$ZZ]" >>${LOG}`;
      const scripts = [`echo 'ZZ="a b"' >/etc/environment`, log, ': >/etc/environment', log];
      // The module shell is an action plugin, so the scripts run as the validation of another module.
      const modules = scripts.map((script, at) =>
        ansibleModule('lineinfile', {
          path: '/root/zz-line',
          line: `${at}`,
          create: true,
          validate: `sh -c 'echo ${Buffer.from(script).toString('base64')} | base64 -d | sh' %s`,
        }),
      );
      const plays = [...yamlPlays({ tasks: scripts.map((raw) => ({ raw })) }), { tasks: modules }];
      await on(HOST, 'echo session required pam_env.so >>/etc/pam.d/sudo');
      const seen = await logOf(plays, { user: 'ops', become: true }).finally(() =>
        on(HOST, "sed -i '$d' /etc/pam.d/sudo; rm -f /root/zz-line"),
      );
      assert.equal(seen, '[a b]\n[]\n[a b]\n[]');
    });

    it('keeps the lease through resetConnection()', async () => {
      let otherExitCode: number | undefined;
      const confirm: RunOptions['confirm'] = async ({ play }) => {
        if (play === 'play 1') otherExitCode = (await start([{ tasks: [logUser] }])).exitCode;
        return true;
      };
      const log = await logOf([{ tasks: [logUser, resetConnection()] }, { tasks: [logUser] }], {
        user: 'ops',
        confirm,
      });
      assert.deepEqual([otherExitCode, log], [2, 'ops\nops']);
    });
  });
}
