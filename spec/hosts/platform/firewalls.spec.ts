import { packageRoot } from '../../../lib/util/package.ts';
import { lab, on } from '../support/lab.ts';
import { PREPARE } from '../tasks/world.ts';
import { describeFirewall } from './firewall.ts';

const HOST = 'hadoop001';

describe('ufw and firewalld on a real host @full', function () {
  this.timeout('5m');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await on(HOST, PREPARE.reveal());
  });
  after(() => lab('down'));

  describeFirewall(HOST);
});
