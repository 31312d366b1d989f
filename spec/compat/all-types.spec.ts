import assert from 'node:assert/strict';
import type { RunEvent } from '../../lib/index.ts';
import * as tasks from '../../lib/tasks/index.ts';
import { Site, succeeded } from './site.ts';

/** Exports of lib/tasks that are not task types, or leave no entry in a plan. The plan has the handlers in the role `action`. */
const NOT_PLANNED =
  'closedPorts httpFact packageOf packagePlan unitFact daemonReload reload requireReboot restart flushHandlers'.split(
    ' ',
  );
const READ_ONLY = ['check', 'until', 'waitForPort', 'debug', 'fail'];

/** These task types have their own plans and specs. */
const PLANNED_SEPARATELY = ['compose'];

const installed = (names: string) => `dpkg-query -W -f '\${db:Status-Want} \${Version} ' ${names}`;

/** For each task type, a command that runs in /srv/host after the plan is applied, and the words that it must print. */
const RESULTS: Readonly<Record<string, readonly [string, string]>> = {
  action: [
    'cat new/action units/restarted.*; ls units/reloaded.*',
    'ran restart units/reloaded.service.active',
  ],
  alternative: ['cat new/editor was/pager', 'welcome welcome'],
  archive: ['ls -d */archive/files/* was/archive/stale', 'new/archive/files/one was/archive/files/one'],
  authorizedKey: ["cut -d ' ' -f 3 .ssh/authorized_keys was/keys/*", 'new new'],
  command: ['cat new/command', "it's"],
  cron: ['grep -h @ */cron', '@daily root new @daily root new'],
  directory: ['stat -c %a */directory was/full', '700 700'],
  download: ['cat */download', 'one one'],
  fetchFile: ['cat new/fetched binary', 'welcome welcome'],
  file: ['cat */text3 */secret3 key', "it's new it's new tok-123456tok-123456"],
  firewall: ["grep /24 ufw/user.rules | cut -d ' ' -f 6", '8080 9090'],
  git: ['cat new/clone/file behind/file', 'second second'],
  group: ['getent group shop staff', 'shop:x:2000: staff:x:51:'],
  hostname: ['hostname; cat /etc/hostname', 'shop shop'],
  http: ['cat posts', '/text'],
  iniSetting: ['cat */ini', '[db] port = 81 [db] port = 81'],
  line: ['cat */line', 'port=81 port=81'],
  link: ['readlink */link flag', 'file file motd'],
  mount: ["findmnt -no FSTYPE new/mount; cut -d ' ' -f 4 /etc/fstab", 'tmpfs size=2m defaults'],
  packageAutoremove: [`${installed('unused')} || echo absent`, 'absent'],
  packageFiles: [installed('local replaced'), 'install 1 install 2'],
  packageLists: ['ls /var/lib/apt/periodic', 'update-success-stamp'],
  packageRepository: ["grep -ho 'signed-.*' /etc/apt/sources.list.d/*", 'signed-new signed-old'],
  packageUpgrade: [installed('outdated'), 'install 2'],
  packages: [installed('held new newer removed'), 'hold 1 install 1 install 2'],
  permissions: ['stat -c %a was/permissions', '600'],
  pip: ['cat */venv/installed', 'app app'],
  reboot: ['cat reboot', 'requested'],
  replace: ['cat was/replace', 'port=81'],
  service: [
    'systemctl show -P ActiveState,UnitFileState new.service old.service',
    'active enabled inactive disabled',
  ],
  sysctl: ['cat /proc/sys/vm/* /etc/sysctl.d/*', '10 10 vm.dirty_ratio = 10 vm.swappiness = 10'],
  template: ['cat */template', 'Port 81 Port 81'],
  textBlock: ["grep -hv '#' */block", 'new new'],
  timezone: ['readlink /etc/localtime', '/usr/share/zoneinfo/Europe/Paris'],
  touch: ['stat -c %a */touch', '600 600'],
  tree: ['cat */tree/*', 'one one'],
  user: ['getent passwd shop ann gone | cut -d : -f 3,5', '2000: 1000:Ann'],
};

const READ_RESULTS = Object.entries(RESULTS)
  .map(([type, [command]]) => `{ ${command}; } >/srv/${type}.result 2>/dev/null || :`)
  .join('\n');

const TYPES = Object.keys(tasks).filter((name) => ![...NOT_PLANNED, ...PLANNED_SEPARATELY].includes(name));

describe('a plan with all task types @ci', function () {
  this.timeout(300_000);
  const site = new Site();

  before(() => {
    site.resetSystem();
    const plan = 'ts_play plan types.mjs -i types.yml -o types.json';
    succeeded(site.shell(`. ./types.sh; ${plan}; ts_play apply types.json; cd host\n${READ_RESULTS}`));
  });
  after(() => site.dispose());

  it('has a predicted change of every task type', () => {
    const events: readonly RunEvent[] = JSON.parse(site.read('types.json'));
    // A task with the status `unknown` would not be compared.
    const planned = events.flatMap((event) =>
      event.type === 'task' &&
      (READ_ONLY.includes(event.role) || (event.status === 'would change' && event.basis))
        ? event.role
        : [],
    );
    assert.deepEqual(
      TYPES.filter((type) => !planned.includes(type)),
      [],
    );
  });

  for (const type of TYPES.filter((each) => !READ_ONLY.includes(each)))
    it(`is applied with the changes of ${type}`, () => {
      assert.equal(site.read(`${type}.result`).trim().replaceAll(/\s+/g, ' '), RESULTS[type]?.[1]);
    });
});
