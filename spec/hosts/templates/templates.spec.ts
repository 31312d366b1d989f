import { packageRoot } from '../../../lib/util/package.ts';
import { lab } from '../support/lab.ts';
import { describePatch } from './patch.ts';
import { describeServer } from './server.ts';
import { describeWebapp } from './webapp.ts';
import { Workstation } from './workstation.ts';

// Each template has tests with the tag @ci.
describe('the projects of ts-play init --template, from the packed package @full', function () {
  this.timeout('10m');

  const workstation = new Workstation();
  before(async () => {
    await lab('down');
    await lab('up', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await workstation.install();
  });
  after(async () => {
    workstation.dispose();
    await lab('down');
  });

  describeWebapp(workstation);
  describeServer(workstation);
  describePatch(workstation);
});
