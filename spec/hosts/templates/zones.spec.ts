import assert from 'node:assert/strict';
import { packageRoot } from '../../../lib/util/package.ts';
import { until } from '../../support/polling.ts';
import { lab, on, type Played, playedOf, tasksWith, troubles } from '../support/lab.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { haveRebooted, onHosts, publish, versions } from './patch.ts';
import { BALANCER, INVENTORY, REQUEST, withoutOutage } from './webapp.ts';
import { Workstation } from './workstation.ts';
import { Zones } from './zones.ts';

const SERVERS = 'servers: { hosts: { hadoop001: , hadoop002: }, vars: { ansible_user: ops } }\n';
const inDmz = (host: string) => `dmz: { hosts: { ${host}: }, vars: { ts_play_queue: dmz } }\n`;
const MIGRATION = 'app/src/migrations/002-coffee.sql';
const HANDOVER = /a worker was lost or has left|waiting for a (free )?worker/;

/** The files, packages and services that the templates manage. */
const STATE = `paths=$(ls -d /srv/shop /etc/shop.env /etc/systemd/system/shop.service /etc/nginx /etc/postgresql 2>/dev/null)
find $paths -printf '%p %y %m %u:%g %l\\n' -type f -exec sha256sum {} + | sort
dpkg-query -W
systemctl show -p Id,ActiveState,UnitFileState shop nginx postgresql
readlink /proc/$(systemctl show -p MainPID --value shop)/cwd || true`;

describe('the templates webapp and patch, on two zones and locally @full', function () {
  this.timeout('15m');

  const workstation = new Workstation();
  let zones: Zones | undefined;
  const outcomes = new Map<string, unknown>();

  async function freshHosts(): Promise<void> {
    await lab('down');
    await lab('up', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
  }

  before(async () => {
    await freshHosts();
    await workstation.install();
    await workstation.init('patch', SERVERS + inDmz('hadoop001'));
    await workstation.init('webapp', INVENTORY + inDmz('web1'));
  });
  after(async () => {
    workstation.dispose();
    await lab('down');
  });

  /** Runs a command that must succeed, with only the expected warnings. */
  async function tsPlay(args: string, ...expected: readonly RegExp[]): Promise<Played> {
    const played = playedOf(await workstation.shell(`ts-play ${args} --output json`));
    assert.equal(played.code, 0, troubles(played));
    const warnings = played.events.flatMap((event) => (event.type === 'warning' ? event.text : []));
    assert.deepEqual(
      warnings.filter((text) => !expected.some((pattern) => pattern.test(text))),
      [],
    );
    return played;
  }

  const site = (...expected: readonly RegExp[]) =>
    tsPlay(`site.ts ${zones?.option ?? ''}`, /unsliced/, ...expected);

  /** Runs site.ts, and restarts both workers as soon as hadoop001 has a matching process. */
  async function siteWithRestart(pattern: string): Promise<Played> {
    if (!zones) return site();
    const restart = async () => {
      await until(() => on('hadoop001', `pgrep -f '${pattern}' || true`), Boolean, 180);
      await zones?.restartWorkers();
    };
    const [played] = await Promise.all([site(HANDOVER), restart()]);
    return played;
  }

  /** Stores the outcome on two zones, and compares the local outcome with it. */
  async function compare(stage: string, played: Played): Promise<void> {
    const states = [...(await onHosts(STATE)), await on(BALANCER, STATE)];
    const outcome = {
      hosts: states.map((state) => state.split('\n')),
      changed: tasksWith('changed', played),
    };
    if (zones) outcomes.set(stage, outcome);
    else assert.deepEqual(outcomes.get(stage), outcome);
  }

  async function enter(project: string): Promise<void> {
    workstation.enter(project);
    await zones?.update();
    await zones?.restartWorkers();
  }

  function describeStages(): void {
    it('deploys the application, and changes nothing in a rerun', async () => {
      await enter('webapp');
      await compare('deployed', await site());
      assert.equal(await on(BALANCER, REQUEST), 'We sell tea');
      // Only one of the workers has the build now.
      assertUnchanged(await site());
    });

    it('deploys a release with a migration, without an outage', async () => {
      await workstation.ok(`sed -i 's/We sell/We offer/' app/src/server.js
echo "SELECT pg_sleep(60) FROM pg_roles WHERE rolname = 'slow'; INSERT INTO products VALUES ('coffee');" >${MIGRATION}`);
      if (zones) await on(BALANCER, 'runuser -u postgres -- createuser slow');
      await zones?.update();
      await withoutOutage(async () => compare('released', await siteWithRestart('pg_sleep')));
      assert.deepEqual(await onHosts('curl -sS localhost:3000'), Array(2).fill('We offer coffee, tea'));
    });

    it("returns to the first release with undo, although the operator's project has changed", async () => {
      await workstation.ok(`sed -i 's/We offer/We sell/' app/src/server.js; rm ${MIGRATION}`);
      const played = await tsPlay('undo --yes', /can't roll back "(build|migrate) /);
      const answers = await onHosts('curl -s --retry 5 --retry-connrefused localhost:3000');
      assert.deepEqual(answers, Array(2).fill('We sell coffee, tea'));
      await compare('undone', played);
    });

    it('installs an upgrade, and reboots', async () => {
      await publish(1, 'true');
      await onHosts('dpkg -i /srv/updates/sample_1.deb && touch /run/same-boot');
      await publish(2, '[ ! -e /run/slow ] || sleep 60; touch /run/reboot-required');
      if (zones) await on('hadoop001', 'touch /run/slow');
      await enter('patch');
      await compare('patched', await siteWithRestart('sample.postinst'));
      assert.deepEqual(await versions(), ['2', '2']);
      assert.deepEqual(await haveRebooted(), ['yes', 'yes']);
    });
  }

  describe('on two zones, with worker restarts during a migration and an upgrade that take a minute', () => {
    before(() => {
      zones = new Zones(workstation);
      return zones.start();
    });
    after(async () => {
      await zones?.end();
      zones = undefined;
    });
    describeStages();
  });

  describe('locally, with the same hosts and changes as the result', () => {
    before(async () => {
      await freshHosts();
      await workstation.useLab();
    });
    describeStages();
  });
});
