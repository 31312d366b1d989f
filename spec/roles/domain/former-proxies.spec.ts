import assert from 'node:assert/strict';
import { type HostView, parseInventory, type RoleHost } from '../../../lib/index.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { HostViews } from '../../../lib/variables/host-views.ts';
import { leftoversSettings, type Vars } from '../../../roles/domain/settings/leftovers.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { formerProxiesCanStop, stopFormerProxies } from '../../../roles/keepalived-build/former-proxies.ts';
import { askSites } from '../../../roles/keepalived-build/site.ts';
import { onHosts } from '../../../roles/rabbit-leftovers/hosts.ts';
import { keepalivedWith } from '../keepalived-build/hosts.ts';
import { context } from './rabbitmq/nodes.ts';

/** The output of each fact, by its name. */
type Output = Readonly<Record<string, string>>;

function proxy(recorded: readonly string[] = [], vip = '192.0.2.200'): Output {
  return {
    'proxy services of the host': [
      'configured=yes',
      'service=keepalived',
      ...recorded.map((name) => `proxy=${name}`),
    ].join('\n'),
    'deployed configuration of Keepalived': `password=x\nvrrp_instance proxies {\nvirtual_router_id 51\nvirtual_ipaddress {\n${vip}/24\n}\n}`,
    'readiness of Keepalived': `1 (keepalived) S\naddress ${vip}`,
  };
}

/** A play on one group. Hosts without output are unreachable. */
function play<V>(
  proxies: string,
  on: string,
  vars: (host: HostView) => V,
  outputs: Readonly<Record<string, Output>>,
) {
  const text = `brokers: { hosts: { a: , b: , c: } }\nspares: { hosts: { d: } }\nproxies: { vars: { keepalived_vips: [192.0.2.200/24] }, hosts: { ${proxies} } }`;
  const views = new HostViews(parseInventory(text, 'inventory.yml'), noExtraVars);
  const hosts: readonly RoleHost<V>[] = views.group(on).map((host) => ({ ...host, vars: vars(host) }));
  return context(
    hosts,
    {},
    {
      group: (name) => views.group(name),
      query: async (asked, fact) =>
        new Map(
          asked
            .filter(({ name }) => name in outputs)
            .map(({ name }) => [
              name,
              fact.parse({ code: 0, stdout: outputs[name]?.[fact.name] ?? '', stderr: '' }),
            ]),
        ),
    },
  );
}

describe('a host that has left the group of proxies', () => {
  const remaining = (outputs: Readonly<Record<string, Output>>) =>
    play('a: ', 'proxies', () => keepalivedWith(), outputs);

  async function stopped(outputs: Readonly<Record<string, Output>>, moment: 'before' | 'after' = 'before') {
    const { context: made, warnings } = remaining(outputs);
    const tasks = made.hosts.flatMap(await stopFormerProxies(moment)(made));
    return { hosts: tasks.flatMap(({ options }) => options.on ?? []), warnings: warnings.join('\n') };
  }

  it('is stopped, with the holder of the virtual IP last', async () => {
    const holder = { ...proxy(), 'IPv4 addresses': '2: eth0 inet 192.0.2.200/24 scope global eth0' };
    const { hosts, warnings } = await stopped({ a: proxy(), b: holder, c: proxy() });
    assert.deepEqual(hosts, ['c', 'b']);
    assert.match(warnings, /^b is no longer a proxy and releases 192.0.2.200/);
  });

  it('keeps running if it serves another virtual IP', async () => {
    assert.deepEqual((await stopped({ a: proxy(), b: proxy([], '192.0.2.201') })).hosts, []);
  });

  it('is found by the record if it is not a broker', async () => {
    assert.deepEqual((await stopped({ a: proxy(['a']), d: proxy() })).hosts, []);
    assert.deepEqual((await stopped({ a: proxy(['a', 'd']), d: proxy() })).hosts, ['d']);
  });

  it('causes a warning if it is deleted from the inventory or unreachable', async () => {
    assert.match(
      (await stopped({ a: proxy(['a', 'd', 'e']) })).warnings,
      /proxy e is no longer in the inventory.*proxy d cannot be reached/s,
    );
  });

  describe('and was a unicast peer', () => {
    const addresses = '2: eth0 inet 192.0.2.11/24 scope global eth0';
    const withPeer = (recorded: string, greetings = ''): Output => ({
      ...proxy(['a', recorded]),
      'IPv4 addresses': addresses,
      network: addresses,
      'recorded cluster addresses': '192.0.2.11 192.0.2.0/24 a',
      'VRRP settings in keepalived.conf': 'unicast_src_ip 192.0.2.11\n192.0.2.14\n192.0.2.200/24 dev eth0',
      'AMQP greetings': greetings,
    });

    it('stops the run if it is deleted from the inventory while its HAProxy answers', async () => {
      const reasons = async (a: Output) => {
        const { context: made } = remaining({ a });
        const gate = { ...made, moment: 'preflight', roles: [], next: made.hosts } as const;
        return (await formerProxiesCanStop.check(gate)).join();
      };
      assert.match(await reasons(withPeer('e')), /^the proxy at 192.0.2.14 is no longer in the inventory/);
      assert.equal(await reasons(withPeer('e', 'failed 0 Connection refused')), '');
    });

    it('stays a peer while it is unreachable', async () => {
      const peers = async (outputs: Readonly<Record<string, Output>>) => {
        const { context: made } = remaining(outputs);
        return made.hosts.map(await askSites(made)).flatMap(({ unicast }) => unicast?.peers);
      };
      assert.deepEqual(await peers({ a: withPeer('d') }), ['192.0.2.14']);
      assert.deepEqual(await peers({ a: withPeer('d'), d: proxy() }), []);
      assert.deepEqual(await peers({ a: withPeer('e') }), []);
    });
  });

  it('keeps running while no other proxy can take over', async () => {
    const outputs = { a: { 'whether the host is drained': 'drained' }, b: proxy() };
    assert.deepEqual((await stopped(outputs)).hosts, []);
    await assert.rejects(stopped(outputs, 'after'), /no other proxy can take over/);
    const { context: made } = remaining(outputs);
    const reasons = await formerProxiesCanStop.check({
      ...made,
      moment: 'preflight',
      roles: [],
      next: made.hosts,
    });
    assert.match(reasons.join(), /all remaining proxies are drained/);
  });

  for (const [outcome, use, titles] of [
    ['is stopped without clients', '  server a x\nrabbitmq,a,0,0,0,7', ['stop the former proxy a']],
    ['keeps running for its clients', '  server a x\nrabbitmq,a,0,0,2,7', []],
    ['keeps running for another cluster', '  server z x', []],
  ] as const)
    it(`${outcome} if the group is empty`, async () => {
      const outputs = { a: { ...proxy(), 'servers and connections of HAProxy': use } };
      const { context: made } = play('', 'brokers', (host) => varsOf<Vars>(host, leftoversSettings), outputs);
      const tasks = made.hosts.flatMap((await onHosts(made)) ?? (() => []));
      assert.deepEqual(
        tasks.map(({ title }) => title),
        titles,
      );
    });
});
