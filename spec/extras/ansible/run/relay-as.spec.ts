import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BecomeUser } from '../../../../lib/connection/become/become-user.ts';
import { relayAs } from '../../../../lib/extras/ansible/run/relay-as.ts';
import { HostSession } from '../../../../lib/host/session.ts';
import type { InventoryHost } from '../../../../lib/inventory/inventory.ts';
import type { Shells } from '../../../../lib/run/schedule/hosts/shells.ts';
import { Redactor } from '../../../../lib/util/secrets/redact.ts';
import { secret } from '../../../../lib/util/secrets/secret.ts';
import { type Script, sh } from '../../../../lib/util/sh.ts';
import { makeMachine, PASSWORD, whyNoMachine } from '../../../host/machine.ts';

const NO_PASSWORD = 'ann ALL=(ALL) NOPASSWD: ALL';
const WITH_PASSWORD = 'ann ALL=(ALL) ALL';

describe("a command of Ansible's with become @ci", function () {
  this.timeout(120_000);
  let folder: string;
  let close: () => Promise<void>;
  before(function () {
    if (whyNoMachine()) this.skip();
  });
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-become-'));
    write('limits', '');
  });
  afterEach(async () => {
    await close();
    rmSync(folder, { recursive: true });
  });

  const write = (name: string, text: string) =>
    writeFileSync(join(folder, name), `${text}\n`, { mode: 0o440 });

  /** @returns a function that runs a script as root, and returns its exit code and both streams */
  function hostWith(sudoers: string, settings: Partial<BecomeUser> = {}) {
    write('sudoers', sudoers);
    const session = `session required pam_limits.so conf=${folder}/limits`;
    const pam = `@include common-auth\n@include common-account\n${session}`;
    const machine = makeMachine({
      sudoers: `@include ${folder}/sudoers`,
      'pam.d/sudo': pam,
      'pam.d/su': pam,
    });
    const become = { user: 'root', method: 'sudo' as const, ...settings };
    const login = new HostSession('h', machine.login(), new Redactor(), {
      sudoPassword: () => become.password,
    });
    const root = new HostSession('h', machine.login(), new Redactor(), { become });
    const shells: Pick<Shells, 'forUser'> = {
      forUser: async (_, user) => (user ? { session: root, become } : { session: login }),
    };
    close = async () => {
      await Promise.all([login.close(), root.close()]);
      machine.dispose();
    };
    return async (script: Script) => {
      const command = { title: 'task', script, isChange: false, signal: new AbortController().signal };
      const reply = await relayAs(shells as Shells, {} as InventoryHost, 'root', command);
      return typeof reply === 'string' ? reply : `${reply.code} ${reply.stdout} ${reply.stderr}`.trim();
    };
  }

  const password = secret(PASSWORD);
  const variants: Record<string, () => Parameters<typeof hostWith>> = {
    sudo: () => [NO_PASSWORD],
    'a sudo password': () => [WITH_PASSWORD, { password }],
    su: () => ['', { method: 'su', password }],
    requiretty: () => [`Defaults requiretty, use_pty\n${NO_PASSWORD}`],
    'requiretty and a password': () => [`Defaults requiretty\n${WITH_PASSWORD}`, { password }],
    log_output: () => [`Defaults log_output, iolog_dir=${folder}/log\n${NO_PASSWORD}`],
  };
  for (const [name, variant] of Object.entries(variants))
    it(`gets the current limits with ${name}`, async () => {
      const run = hostWith(...variant());
      assert.equal(await run(sh`id -un; echo err >&2; exit 3`), '3 root err');
      write('limits', 'root - nofile 400');
      assert.equal(await run(sh`ulimit -n`), '0 400');
    });

  it('still runs after a task has removed the permission for sudo', async () => {
    const run = hostWith(NO_PASSWORD);
    await run(sh`: >${folder}/sudoers`);
    assert.equal(await run(sh`id -un`), '0 root');
  });

  for (const defaults of ['!requiretty', 'requiretty'])
    it(`reports a wrong password with ${defaults}`, async () => {
      const run = hostWith(`Defaults ${defaults}\n${WITH_PASSWORD}`, { password: secret('mistaken') });
      await assert.rejects(run(sh`:`), /wrong password/);
    });
});
