// Not part of CI: node spec/run.mjs rust-tools
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { definePlaybook, file, parseInventory, run, sh } from '../../../lib/index.ts';
import { taskContract } from '../../../lib/testing/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { LAB, lab, on } from '../support/lab.ts';
import { applications, resetApplications } from '../tasks/everyday/applications.ts';
import { resetSettings, settings } from '../tasks/everyday/settings.ts';
import { files } from '../tasks/files.ts';
import { packageCases, resetPackages } from '../tasks/packages.ts';
import { resetServices, services } from '../tasks/services.ts';
import { resetSystem, system } from '../tasks/system.ts';
import { transfers } from '../tasks/transfers.ts';
import { folder, openHost, PREPARE, RESET, ROOT } from '../tasks/world.ts';

const HOST = 'hadoop001';

/** Puts the programs first on the PATH. Ubuntu 26.04 keeps GNU's `cp`, `mv` and `rm`. */
const AS_IN_UBUNTU = `set -e
ln -s /usr/lib/cargo/bin/coreutils/* /usr/lib/cargo/bin/sudo /usr/local/bin/
rm /usr/local/bin/cp /usr/local/bin/mv /usr/local/bin/rm
echo 'plain ALL=(ALL) ALL' >/etc/sudoers.d/plain
echo plain:right | chpasswd`;

describe('a host with uutils and sudo-rs @full', function () {
  this.timeout('20m');
  before(async () => {
    const profile = join(folder, 'rust.profile.yml');
    const usual = readFileSync(join(packageRoot, 'spec/hosts/tasks/tasks.profile.yml'), 'utf8');
    writeFileSync(
      profile,
      usual.replace('packages:\n', 'packages:\n  - openssh-client\n  - rust-coreutils\n  - sudo-rs\n'),
    );
    await lab('down');
    await lab('up', '--hosts', '1', '--image', 'forky', '--profile', profile);
    await on(HOST, PREPARE.reveal());
    await on(HOST, AS_IN_UBUNTU);
  });
  after(() => lab('down'));

  /** Writes a file over SSH with become. */
  async function write(login: string, password?: string) {
    const vars = {
      ansible_connection: 'lab',
      lab_name: LAB,
      ansible_host: '192.0.2.11',
      ansible_user: login,
      ansible_become_password: password,
    };
    const inventory = parseInventory(JSON.stringify({ all: { hosts: { [HOST]: vars } } }), 'hosts.yml');
    const tasks = [file({ path: `/root/by-${login}`, content: 'written' })];
    return run(definePlaybook({ plays: [{ name: 'sudo', hosts: 'all', become: true, tasks }] }), {
      inventory,
    });
  }

  it('uses them', async () => {
    const versions = await on(HOST, 'stat --version; timeout --version; sudo --version');
    assert.match(versions, /^stat \(uutils.*^timeout \(uutils.*^sudo-rs/ms);
  });

  it('becomes root with and without a password, and names a wrong or missing one', async () => {
    assert.match(JSON.stringify(await write('plain', 'other')), /wrong password/);
    assert.match(JSON.stringify(await write('plain')), /it asks for a password/);
    assert.equal((await write('plain', 'right')).exitCode, 0);
    assert.equal((await write('ops')).exitCode, 0);
    assert.equal(await on(HOST, 'cat /root/by-plain /root/by-ops'), 'writtenwritten');
  });

  for (const [name, cases, reset] of [
    ['files', files, sh`:`],
    ['transfers', transfers, sh`:`],
    ['the system', system, resetSystem],
    ['packages', packageCases, resetPackages],
    // The systemd of Debian testing knows no init scripts.
    ['services', services.filter(({ title }) => !title.includes('init script')), resetServices],
    ['settings', settings, sh`${resetSystem}; ${resetSettings}`],
    ['applications', applications, sh`${resetSystem}; ${resetApplications}`],
  ] as const) {
    describe(`keeps the contract for ${name}`, () => {
      const options = { open: () => openHost(HOST), watch: [ROOT], reset: sh`${reset}; ${RESET}` };
      for (const { title, check } of taskContract(cases, options)) it(title, check);
    });
  }
});
