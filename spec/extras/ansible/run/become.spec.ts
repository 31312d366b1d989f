import assert from 'node:assert/strict';
import { becomeError } from '../../../../lib/connection/become/become-error.ts';
import { relayAs } from '../../../../lib/extras/ansible/run/relay-as.ts';
import type { RelayOptions } from '../../../../lib/host/session-options.ts';
import { PlayError, sh } from '../../../../lib/index.ts';
import type { Shells } from '../../../../lib/run/schedule/hosts/shells.ts';
import { Site } from '../../../run/site.ts';
import { command, externalRole, relaying } from './stand-ins.ts';

describe("the shell for another program's command with become", () => {
  /** Sends two commands, and returns where they ran. */
  async function route(
    become: object | undefined,
    { hasOutputLog = false, error = undefined as PlayError | undefined } = {},
  ) {
    const log: string[] = [];
    const sessionOf = (name: string) => ({
      expire: () => log.push('renew'),
      async relay({ as = '', isChange, script }: RelayOptions) {
        if (name === 'root' && error) throw error;
        if (isChange) log.push(`${name}:${as}`);
        return { code: 0, stderr: '', stdout: hasOutputLog && String(script).includes('/fd/1') ? as : '' };
      },
    });
    const [login, root] = [sessionOf('login'), sessionOf('root')];
    const shells = {
      forUser: async (_: unknown, as?: string) =>
        as && become ? { session: root, become: { user: as, ...become } } : { session: login, as },
    } as unknown as Shells;
    for (const title of ['a', 'b'])
      await relayAs(shells, {} as never, 'root', { title, script: sh`:`, isChange: true } as RelayOptions);
    return log.join();
  }
  const sudo = { method: 'sudo' };

  it('is the login shell with sudo', async () => {
    for (const become of [sudo, undefined]) assert.equal(await route(become), 'login:root,login:root');
  });

  it('is a new shell with other programs, or if sudo logs the output', async () => {
    for (const found of [
      route({ method: 'su' }),
      route({ ...sudo, program: 'wrapper' }),
      route(sudo, { hasOutputLog: true }),
    ])
      assert.equal(await found, 'renew,root:,renew,root:');
  });

  it('is the login shell if sudo rejects a shell, but not after a wrong password or another error', async () => {
    const failure = (what: string) => new PlayError({ kind: 'failed', code: 'become-failed', what });
    const wrong = becomeError({ user: 'root' }, 'Sorry, try again.', 1);
    assert.equal(await route(sudo, { error: failure('no terminal') }), 'login:root,login:root');
    for (const error of [wrong, new PlayError({ kind: 'unreachable', what: 'lost' })])
      await assert.rejects(route(sudo, { error }), error);
  });
});

describe("another program's command that sudo refuses", () => {
  /** Sends two commands. sudo refuses the first attempts with these messages. Returns the attempts. */
  async function attempts(...refusals: string[]) {
    const log: string[] = [];
    const site: Site = new Site((host, { as, code }) => {
      if (!code.includes('echo module')) return undefined;
      log.push(as ? 'sudo' : 'shell');
      const stderr = as && refusals.shift();
      return stderr
        ? { code: 1, stdout: `\n${site.host(host).batches.at(-1)?.mark} switch\n`, stderr }
        : undefined;
    });
    const program = externalRole(async (job) => {
      for (const _ of [1, 2])
        log.push(`exit ${(await job.host('h1', {}).run({ ...command, user: 'root' })).code}`);
    });
    await site.run([{ hosts: 'h1', become: true, roles: [program] }], {
      user: 'ops',
      connect: async ({ name }) => relaying(site.host(name)),
    });
    return log.join();
  }
  const TERMINAL = 'sudo: sorry, you must have a tty to run sudo';

  it("runs in the play's shell from then on", async () => {
    assert.equal(await attempts(), 'sudo,exit 0,sudo,exit 0');
    assert.equal(await attempts('ops is not in the sudoers file'), 'sudo,shell,exit 0,shell,exit 0');
  });

  it('is repeated once on a terminal if sudo asks for one', async () => {
    assert.equal(await attempts(TERMINAL), 'sudo,sudo,exit 0,sudo,exit 0');
    assert.equal(await attempts(TERMINAL, TERMINAL), 'sudo,sudo,shell,exit 0,shell,exit 0');
  });
});
