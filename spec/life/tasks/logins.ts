import assert from 'node:assert/strict';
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
import { LAB, on } from '../../e2e/support/lab.ts';
import { HOST } from '../undo/host.ts';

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

/** Adds tests of `remoteUser` and `resetConnection()`. */
export function describeLogins(): void {
  describe('logins', () => {
    beforeEach(() => on(HOST, `install -m 666 /dev/null ${LOG}`));
    afterEach(() => on(HOST, `rm ${LOG}; userdel -rf zzdeploy; groupdel zzgroup; true`));

    it('creates a user as root, and continues as that user', async () => {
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
