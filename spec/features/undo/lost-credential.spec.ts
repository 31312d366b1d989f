import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { action, file, parseInventory, type RunEvent, run, type Script, sh } from '../../../lib/index.ts';
import { newKey } from '../../connection/keys.ts';
import { type Sshd, startSshd, whyNoSshd } from '../../connection/sshd.ts';
import { eachWorld, saidIn } from './world.ts';

const reason = whyNoSshd();

for (const client of ['ssh', 'openssh'])
  describe(`the lockout test with the connection ${client}${reason ? ` (skipped: ${reason})` : ''} @ci`, function () {
    this.timeout('2m');
    const world = eachWorld();
    const at = (name: string) => world().at(name);
    let sshd: Sshd | undefined;
    let agent: ChildProcess | undefined;
    const ownAgent = process.env['SSH_AUTH_SOCK'];

    beforeEach(async function () {
      if (reason) this.skip();
      const hostKey = newKey();
      world().sh(`mkdir .ssh; for key in ca key; do ssh-keygen -q -t ed25519 -N '' -f $key; done
cp key.pub .ssh/former; touch .ssh/own`);
      const settings = [`TrustedUserCAKeys ${at('ca.pub')}`, `AuthorizedKeysFile ${at('.ssh/own')}`];
      sshd = await startSshd([hostKey.pem], '', settings);
      writeFileSync(at('known'), `[127.0.0.1]:${sshd.port} ${hostKey.line}\n`);
      process.env['SSH_AUTH_SOCK'] = at('agent');
      agent = spawn('ssh-agent', ['-D', '-a', at('agent')], { stdio: 'ignore' });
      for (let waits = 0; waits < 100 && !existsSync(at('agent')); waits += 1) await sleep(50);
    });
    afterEach(async () => {
      agent?.kill();
      await sshd?.close();
      if (ownAgent === undefined) delete process.env['SSH_AUTH_SOCK'];
      else process.env['SSH_AUTH_SOCK'] = ownAgent;
    });

    /** Revokes the key of a former user, and runs a script. */
    async function revoke(script: Script, keyFile: string, content = '') {
      const vars = {
        ansible_connection: client,
        ansible_host: '127.0.0.1',
        ansible_port: sshd?.port,
        ansible_user: 'root',
        ansible_ssh_private_key_file: at(keyFile),
        ansible_ssh_common_args: `-F /dev/null -o UserKnownHostsFile=${at('known')}`,
      };
      const inventory = parseInventory(JSON.stringify({ all: { hosts: { a: vars } } }), 'hosts.yml');
      const tasks = [
        file({ path: at('.ssh/former'), content: '' }),
        ...(content ? [file({ path: at('.ssh/own'), content })] : []),
        action({ title: 'work', run: script }),
      ];
      const events: RunEvent[] = [];
      const options = { inventory, undo: world().store, journal: false } as const;
      const plays = [{ name: 'p', hosts: 'all', tasks }];
      const { exitCode } = await run({ plays }, { ...options, onEvent: (event) => void events.push(event) });
      return `${exitCode}, ${world().sh('wc -l <.ssh/former')} keys: ${saidIn(events)}`;
    }

    it('keeps a key revoked if the certificate expires', async () => {
      const end = Math.floor(Date.now() / 1000) + 8;
      world().sh(`ssh-keygen -q -s ca -I test -n root -V -1m:0x${end.toString(16)} key.pub`);
      const said = await revoke(sh`while [ "$(date +%s)" -le ${end} ]; do sleep 0.2; done`, 'key');
      assert.match(said, /^0, 0 keys: the login can't be tested .* your certificate has expired/);
    });

    it('keeps a key revoked if the own key leaves the agent', async () => {
      world().sh('cp key.pub .ssh/own');
      execFileSync('ssh-add', ['-q', at('key')]);
      const said = await revoke(sh`SSH_AUTH_SOCK=${at('agent')} ssh-add -q -D`, 'ca');
      assert.match(said, /^0, 0 keys: the login can't be tested .* left your ssh-agent/);
    });

    it('rolls a lockout back although a certificate had expired before the run', async () => {
      world().sh('cp key.pub .ssh/own; ssh-keygen -q -s ca -I test -n root -V -2d:-1d key.pub');
      assert.match(
        await revoke(sh`:`, 'key', '#\n'),
        /^2, 1 keys: .* were rolled back.*valid again in \S+former/s,
      );
    });
  });
