import assert from 'node:assert/strict';
import { action, sh } from '../../../lib/index.ts';
import { taskContract } from '../../../lib/testing/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { lab, on } from '../support/lab.ts';
import { describeAdjacentInstallations } from './adjacent-installations.ts';
import { describeCommandLine } from './command-line.ts';
import { describeWebSite } from './everyday/web-site.ts';
import { MAIN_GROUPS, OTHER_GROUPS } from './groups.ts';
import { describeLogins } from './logins.ts';
import { compareFacts } from './oracle/facts.ts';
import { compareWithAnsible } from './oracle/suite.ts';
import { describePeople } from './people.ts';
import { openHost, PREPARE, RESET, ROOT, withAcl } from './world.ts';

const HOST = 'hadoop001';
const open = () => openHost(HOST);

describe('task types on a host with a history @full', function () {
  this.timeout('15m');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '2', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await on(HOST, PREPARE.reveal());
  });
  after(() => lab('down'));

  for (const [cases, reset] of MAIN_GROUPS) {
    const options = { open, watch: [ROOT, '/etc'], reset: sh`${reset}; ${RESET}` };
    for (const { title, check } of taskContract(cases, options)) it(title, check);
  }

  it('read the same facts as Ansible', () => compareFacts('hadoop002'));

  // Without /etc, whose snapshots would take most of the time.
  for (const [cases, reset] of OTHER_GROUPS) {
    const options = { open, watch: [ROOT], reset: sh`${reset}; ${RESET}` };
    for (const { title, check } of taskContract(cases, options)) it(title, check);
  }

  it('fail the contract if they change an ACL, an owner or a group @ci', async () => {
    const tasks = action({ title: 'more', run: sh`${withAcl(ROOT)}; chown games ${ROOT}; groupadd zzextra` });
    const [only] = taskContract([{ title: '', tasks }], { open, watch: [ROOT], reset: RESET });
    await assert.rejects(async () => only?.check(), {
      actual: [`owner ${ROOT}`, `mode ${ROOT}`, `xattrs ${ROOT}`, 'group zzextra'],
    });
  });

  describeCommandLine();
  describeLogins();
  describePeople(HOST);
  describeAdjacentInstallations(HOST);

  compareWithAnsible();

  describeWebSite('hadoop002', HOST);
});
