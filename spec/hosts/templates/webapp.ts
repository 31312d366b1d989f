import assert from 'node:assert/strict';
import { manual } from '../../support/manual.ts';
import { follow } from '../../support/walkthrough.ts';
import { on, tasksWith } from '../support/lab.ts';
import type { Workstation } from './workstation.ts';

export const BALANCER = 'hadoop003';
export const INVENTORY = `all: { vars: { ansible_user: ops } }
balancer: { hosts: { lb1: { ansible_host: ${BALANCER} } } }
database: { hosts: { lb1: } }
web: { hosts: { web1: { ansible_host: hadoop001 }, web2: { ansible_host: 192.0.2.12 } } }
`;
export const REQUEST =
  'curl -sS -m 30 --cacert /etc/nginx/shop.crt --resolve shop.example.org:443:127.0.0.1 https://shop.example.org';
/** The spec makes more runs than the walkthrough, so its run numbers differ. */
const PREVIOUS_RUN = `$(ts-play runs | awk 'NR == 3 { print $1 }')`;
const MAIN_PID = 'systemctl show -p MainPID --value shop';

const onWebHosts = (script: string) =>
  Promise.all(['hadoop001', 'hadoop002'].map((host) => on(host, script)));
const runningReleases = () => onWebHosts(`readlink /proc/$(${MAIN_PID})/cwd`);

/** Runs `work` while a client sends requests through the balancer, none of which may fail. */
export async function withoutOutage(work: () => Promise<void>): Promise<void> {
  const loop = `for _ in $(seq 3000); do [ ! -e /run/stop ] || break; ${REQUEST} 2>&1; sleep 0.2; done; rm /run/stop`;
  const client = on(BALANCER, loop);
  await work().finally(() => Promise.all([on(BALANCER, 'touch /run/stop'), client]));
  assert.match(await client, /^(We (sell|offer) .*tea\n?)+$/);
  assert.doesNotMatch(await on(BALANCER, 'cat /etc/nginx/conf.d/shop.conf'), / down;/);
}

/** Deploys the template `webapp` by following the manual's walkthrough. */
export function describeWebapp(workstation: Workstation): void {
  describe('webapp', () => {
    /** Types the commands of a section. They may print only the expected warnings. */
    async function followSection(
      heading: string,
      codes: readonly number[],
      expected?: RegExp,
    ): Promise<void> {
      const section = manual('guide/rolling-deployment.md', heading);
      const shell = async (line: string) => {
        const ended = await workstation.shell(
          line.replace('npx ', '').replace('undo 3', `undo ${PREVIOUS_RUN}`),
        );
        assert.deepEqual(
          ended.stdout.match(/^warning: .*/gm)?.filter((warning) => !expected?.test(warning)) ?? [],
          [],
        );
        return ended;
      };
      assert.deepEqual(await follow(section, workstation.directory, shell), codes);
    }

    before(() => workstation.init('webapp', INVENTORY));

    it('changes nothing in a dry run on fresh hosts @ci', async () => {
      const played = await workstation.tsPlay('site.ts --check --diff');
      assert.ok(tasksWith('changed', played).includes('web2 | tasks | user shop'));
      assert.doesNotMatch(played.stdout, /PRIVATE KEY/);
      await workstation.ok('test ! -e builds');
      await onWebHosts('test ! -e /srv/shop && ! id shop');
      await on(BALANCER, 'test ! -e /etc/postgresql && test ! -e /etc/nginx');
    });

    it('serves the migrated database over TLS, and keeps the secrets private @ci', async () => {
      await followSection('Deploy', [0]);
      assert.equal(await on(BALANCER, REQUEST), 'We sell tea');
      assert.equal(await on(BALANCER, 'stat -c %a /etc/nginx/shop.key'), '600');
      assert.deepEqual(await onWebHosts('stat -c %a /etc/shop.env'), ['600', '600']);
      const password = await on('hadoop001', '. /etc/shop.env; echo "$PGPASSWORD"');
      await workstation.ok(`grep -rl -e ${password} -e 'PRIVATE KEY' . ~/.local/state`, 1);
    });

    it('changes nothing in a rerun, and predicts every task @ci', async () => {
      const processes = await onWebHosts(MAIN_PID);
      await workstation.assertConverged();
      assert.deepEqual(await onWebHosts(MAIN_PID), processes);
    });

    it('starts a database that is down', async () => {
      await on(BALANCER, "systemctl stop 'postgresql@*'");
      await workstation.tsPlay('site.ts');
      assert.equal(await on(BALANCER, REQUEST), 'We sell tea');
    });

    it('reports and repairs drift', async () => {
      await on('hadoop002', 'systemctl disable --now shop');
      assert.match(
        (await workstation.ok('ts-play drift site.ts', 2)).stdout,
        /^~ change: +service shop .*\[only web2\]$/m,
      );
      await workstation.tsPlay('site.ts');
      assert.equal(
        await on('hadoop002', 'curl -sS localhost:3000; systemctl is-enabled shop'),
        'We sell tea\nenabled',
      );
    });

    it('deploys a second release through plan and apply, and migrates once @ci', async () => {
      await withoutOutage(() => followSection('Review and deploy a new release', [0, 0, 0, 0]));
      assert.deepEqual(await onWebHosts('curl -sS localhost:3000'), Array(2).fill('We offer coffee, tea'));
    });

    it('rolls a broken release back on the first host, and stops @ci', async () => {
      const state = () => Promise.all([runningReleases(), on('hadoop002', MAIN_PID)]);
      const before = await state();
      await withoutOutage(() => followSection('Deploy a broken release', [0, 2], /"rollout" stops/));
      assert.deepEqual(await state(), before);
    });

    it('returns to the first release with undo @ci', async () => {
      await followSection('Undo a deployment', [0, 0]);
      const script = 'curl -s --retry 5 --retry-connrefused localhost:3000; ls /srv/shop/releases | wc -l';
      assert.deepEqual(await onWebHosts(script), Array(2).fill('We sell coffee, tea\n1'));
      assert.equal(await on(BALANCER, REQUEST), 'We sell coffee, tea');
    });

    it('prunes old releases, but never the active release @ci', async () => {
      await onWebHosts(
        'cd /srv/shop/releases; touch -d @0 *; for n in 1 2 3 4; do mkdir v$n; touch -d @$n v$n; done',
      );
      await workstation.tsPlay('prune.ts');
      for (const names of await onWebHosts('cd /srv/shop/releases; echo *'))
        assert.match(names, /^\w{12} v2 v3 v4$/);
    });
  });
}
