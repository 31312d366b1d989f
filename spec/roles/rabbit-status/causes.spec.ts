import assert from 'node:assert/strict';
import type { Report, RoleHost, VarsOf } from '../../../lib/index.ts';
import { entryOf } from '../../../roles/domain/ownership/recording.ts';
import { STATES } from '../../../roles/domain/rabbitmq/states/state.ts';
import { askUnready } from '../../../roles/rabbit-status/boot.ts';
import { rabbitStatus } from '../../../roles/rabbit-status/index.ts';
import type { Status } from '../../../roles/rabbit-status/status.ts';
import { deletedPolicies } from '../../../roles/rabbit-status/unlisted.ts';
import type { vars } from '../../../roles/rabbit-status/vars.ts';
import { issue } from '../domain/certificates/issue.ts';
import { context, down, known, live, running } from '../domain/rabbitmq/nodes.ts';
import {
  CLUSTERS,
  type Cluster,
  HOSTS,
  paused,
  queryOf,
  stopped,
} from '../domain/rabbitmq/states/clusters.ts';
import { reply } from '../scene.ts';

async function statusOf(cluster: Cluster): Promise<Status> {
  const reports: Report[] = [];
  const own = {
    rabbit_status_proxies: 'proxies',
    rabbit_status_queue_limits: false,
    rabbit_status_accept: [],
  };
  const hosts = HOSTS.map((name): RoleHost<VarsOf<typeof vars>> => ({ ...known(name, name), vars: own }));
  const rest = {
    query: queryOf(cluster),
    group: () => [],
    report: (report: Report) => void reports.push(report),
  };
  await rabbitStatus.definition.steps[0]?.(context(hosts, {}, rest).context);
  return reports[0]?.data as Status;
}

const allStopped = (hosts: string) => Object.fromEntries([...hosts].map((host) => [host, stopped(host)]));

describe('the causes in the status', () => {
  const NEXT = {
    serving: undefined,
    alarmed: /ts-play drain\.ts --node e, which stops/,
    drained: /^ts-play undrain\.ts --node e/,
    maintenance: /^on e, run: rabbitmq-upgrade revive$/,
    standalone: /run ts-play site\.ts/,
    minority: /^run ts-play start-cluster\.ts$/,
    disconnected: /^restore the network/,
    stale: /^ts-play start-cluster\.ts -i INVENTORY --rejoin e /,
    paused: /^restore the network/,
    isolated: /^restore the network/,
    booting: /^wait for the boot/,
    stopped: /^run ts-play start-cluster\.ts$/,
    unjoined: /^run ts-play site\.ts$/,
    offline: /ts-play undrain\.ts --node e/,
    full: /^free disk space on e/,
    forgotten: /^run ts-play site\.ts/,
    silent: /^look at the load on e/,
    unreachable: /^start e or restore SSH access/,
  };

  async function assertCause(cluster: Cluster, next: RegExp | undefined): Promise<Status> {
    const status = await statusOf(cluster);
    assert.equal(status.causes?.length, next ? 1 : 0, JSON.stringify(status.causes, null, 1));
    if (next) assert.match(status.causes?.[0]?.next ?? '', next);
    return status;
  }

  for (const state of STATES)
    it(`are at most one, with its next step, if a broker is ${state}`, async () => {
      assert.equal((await assertCause(CLUSTERS[state], NEXT[state])).nodes.at(-1)?.condition, state);
    });

  describe('with TLS between nodes', () => {
    const silent = (host: string) => ({ ...stopped(host), unit: 'active', silent: 'Error: timeout' });
    const booting = (host: string) => ({ ...stopped(host), unit: 'activating' });
    const all = (make: typeof stopped) => Object.fromEntries(HOSTS.map((host) => [host, make(host)]));
    const tls = (own: number, ofRoot = 99) => {
      const by = issue('root', { days: [-9, ofRoot] });
      return {
        nodeTls: [issue('mq', { by, names: ['mq'], days: [-9, own] }).certificate, by.certificate] as const,
      };
    };

    for (const [what, cluster] of [
      ['no broker answers', { nodes: all(silent) }],
      [
        'the disks do not show the members',
        { nodes: all((host) => ({ ...silent(host), disk: down(host).disk })) },
      ],
      ['one broker does not answer', CLUSTERS.silent],
      ['most brokers were restarted', { nodes: { ...all(booting), a: silent('a') } }],
      ['all brokers are stopped', { nodes: all(stopped) }],
      [
        'the brokers wait for a stopped one',
        { nodes: { ...all(booting), e: stopped('e') }, conditions: { lastSeen: ['rabbit@e'] } },
      ],
    ] as const)
      it(`are the expired certificate if ${what}`, async () => {
        const { causes } = await assertCause(
          { ...cluster, ...tls(-1) },
          /^put a valid .* run ts-play site\.ts/,
        );
        assert.match(causes?.[0]?.what ?? '', /certificate CN=mq for TLS between nodes has expired on/);
      });

    it('are an expired root, but not a certificate that expires soon', async () => {
      const { causes } = await assertCause({ ...CLUSTERS.silent, ...tls(9, -1) }, /^put a valid/);
      assert.match(causes?.[0]?.what ?? '', /CN=root/);
      await assertCause({ ...CLUSTERS.silent, ...tls(9) }, NEXT.silent);
    });
  });

  it('are one if the majority or all brokers are stopped', async () => {
    const { nodes, causes } = await assertCause(
      { nodes: { ...allStopped('abcd'), e: paused('e') } },
      NEXT.stopped,
    );
    assert.equal(nodes.at(-1)?.state, 'paused');
    assert.match(
      causes?.[0]?.what ?? '',
      /^no majority of the brokers runs \(stopped: a, b, c, d\); .* e is paused/,
    );
    await assertCause({ nodes: allStopped('abcde') }, NEXT.stopped);
  });

  it('do not include a lost majority that a start of the stopped brokers would not restore', async () => {
    const { causes = [] } = await statusOf({
      nodes: allStopped('de'),
      conditions: { pausesMinority: false, lastSeen: ['rabbit@e'] },
    });
    assert.doesNotMatch(causes.map(({ what }) => what).join(), /no majority of the brokers runs/);
  });

  it('are one, with site.ts, if the first run has not formed the cluster', async () => {
    const blank = (host: string) => down(host, [], 0, false);
    for (const make of [blank, running, (host: string) => (host < 'c' ? running(host) : blank(host))]) {
      const nodes = Object.fromEntries(HOSTS.map((host) => [host, make(host)]));
      const { causes } = await assertCause({ nodes }, NEXT.unjoined);
      assert.equal(causes?.[0]?.what, 'the brokers have not formed a cluster yet');
    }
  });

  it('are one if a paused broker is the only one that answers', async () => {
    await assertCause({ nodes: { e: paused('e') } }, /^restore the network.* Only if .* --without a,b,c,d;/);
  });

  it('name a full disk instead of the log of a failed boot', () => {
    const textWith = (free: string) =>
      askUnready.parse(
        reply(`ActiveState=activating\nfailure=the log says: {could_not_write_file,\nfree=${free}`),
      )?.text;
    assert.equal(textWith('0'), "can't boot, because its data disk is full");
    for (const free of ['', '50000']) assert.match(textWith(free) ?? '', /could_not_write_file/);
  });

  it('include a policy that site.ts has created and someone has deleted', () => {
    const items = ['ha-all', 'removed-from-the-inventory'].map((name) =>
      entryOf({ what: 'policy', vhost: '/', name }),
    );
    const names = (policies: object[]) =>
      deletedPolicies(
        [known('a', 'a', { ha_policy_name: 'ha-all' })],
        live('a', { made: { format: 1, things: items }, policies: policies as [] }),
      ).map(({ name }) => name);
    assert.deepEqual(names([]), ['ha-all']);
    assert.deepEqual(names([{ vhost: '/', name: 'ha-all' }]), []);
  });
});
