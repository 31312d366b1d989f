// Not part of CI: node spec/run.mjs shadow-tools
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { packageRoot } from '../../../lib/util/package.ts';
import { lab, on } from '../support/lab.ts';
import { folder, openHost, PREPARE } from '../tasks/world.ts';
import { HOST } from '../undo/host.ts';
import { describeAccounts } from './accounts.ts';
import { CASES, keepsContracts } from './contracts.ts';

const [system, resetSystem] = CASES.system;
const accountCases = system.filter(({ title }) => /^(?:user|group) /.test(title));

/** Some cases log in to the host, but the sshd of Debian testing does not depend on the client. */
function profileFor(image: string): string {
  const [usual, own] = [`${packageRoot}/spec/hosts/tasks/tasks.profile.yml`, `${folder}/ssh.profile.yml`];
  if (image !== 'forky') return usual;
  writeFileSync(own, readFileSync(usual, 'utf8').replace('packages:\n', '$&  - openssh-client\n'));
  return own;
}

// Ubuntu 22.04 has the version of Debian 11.
for (const [image, version] of [
  ['bullseye', /^1:4\.8\.1-/],
  ['forky', /^1:4\.(?:19|[2-9]\d)\./],
] as const)
  describe(`the shadow tools of ${image} @full`, function () {
    this.timeout('15m');
    before(async () => {
      await lab('down');
      await lab('up', '--hosts', '1', '--image', image, '--profile', profileFor(image));
      await on(HOST, PREPARE.reveal());
      assert.match(await on(HOST, 'dpkg-query -W passwd | cut -f2'), version);
    });
    after(() => lab('down'));

    describeAccounts();
    describe('task types', () => {
      keepsContracts([accountCases, resetSystem], () => openHost(HOST));
    });
  });
