import assert from 'node:assert/strict';
import {
  closedPorts,
  definePlaybook,
  type FirewallWant,
  firewall,
  parseInventory,
  run,
  type Script,
  sh,
} from '../../../lib/index.ts';
import { type TaskCase, taskContract } from '../../../lib/testing/index.ts';
import { LAB, on } from '../support/lab.ts';
import { openHost } from '../tasks/world.ts';

/** Two senders in a network namespace inside the host. */
const [PEER, OTHER] = ['198.51.100.2', '198.51.100.3'];

const SET_UP = `set -e
apt-get install -qy ufw firewalld nftables >/dev/null
# firewalld leaves its rules behind if it is stopped while it starts.
firewall-cmd --state || :; systemctl disable -q --now firewalld
ip netns add zz; ip link add zz type veth peer name zz netns zz
ip addr add 198.51.100.1/24 dev zz; ip link set zz up; ip -n zz link set zz up
for each in ${PEER} ${OTHER}; do ip -n zz addr add $each/24 dev zz; done
systemd-run -q --unit zzweb python3 -m http.server -d /srv 80; curl -s --retry 9 --retry-connrefused 127.0.0.1`;

/** Exactly these senders reach the port. Dropped packets get no answer, so the others wait only briefly. */
function reachedAt(port: number, ...senders: readonly string[]): readonly [Script, string] {
  const ask = (from: string) =>
    sh`if ip netns exec zz curl -so /dev/null --connect-timeout ${senders.includes(from) ? 20 : 0.3} --interface ${from} 198.51.100.1:${port}; then echo ${from}; fi`;
  return [sh`${ask(PEER)}; ${ask(OTHER)}`, senders.join('\n')];
}

const reachedBy = (...senders: readonly string[]) => reachedAt(80, ...senders);

const PROGRAMS = {
  ufw: {
    service: 'WWW Full',
    named: sh`ufw allow WWW comment web`,
    wide: sh`ufw allow 70:90/tcp`,
    reload: sh`ufw reload`,
    vrrp: sh`iptables -S | grep -cE ${`${PEER}.* -p (112|vrrp) -j ACCEPT`}`,
  },
  firewalld: {
    service: 'http',
    named: sh`firewall-cmd --add-service=http`,
    wide: sh`firewall-cmd --add-port=70-90/tcp; firewall-cmd --permanent --add-port=70-90/tcp`,
    reload: sh`firewall-cmd --reload`,
    vrrp: sh`nft list ruleset | grep -cE ${`${PEER} .*(112|vrrp) .*accept`}`,
  },
};

/** What only this program has. */
const OWN: Readonly<Record<keyof typeof PROGRAMS, TaskCase>> = {
  ufw: {
    title: 'filters outgoing traffic, and changes a comment',
    tasks: [
      firewall({ direction: 'out', policy: 'closed' }),
      firewall({ direction: 'out', service: 'http', to: PEER }),
      firewall({ port: 22, comment: 'für "all"' }),
    ],
    shows: [
      sh`ufw status | grep -c '22/tcp.*# für "all"'
curl -s --connect-timeout 20 ${PEER} || echo $?; curl -s --connect-timeout 0.3 ${OTHER} || echo $?`,
      // Refused by the peer, and dropped on the way out.
      '2\n7\n28',
    ],
  },
  firewalld: {
    title: 'has a rich rule in any spelling, and a source of a zone',
    tasks: [
      firewall({
        richRule: `rule source address=${PEER} family='ipv4' service name=http log prefix='zz web' drop`,
      }),
      firewall({ zone: 'trusted', sources: OTHER }),
    ],
    shows: reachedBy(OTHER),
  },
};

/** Each case starts from the result of the one before. */
function casesOf(backend: keyof typeof PROGRAMS): readonly TaskCase[] {
  const { service, named, wide, reload, vrrp } = PROGRAMS[backend];
  const [onlyPeer] = reachedBy(PEER);
  return [
    {
      title: 'stores rules, and turns the firewall on',
      tasks: [
        firewall({ backend, protocol: 'vrrp', from: PEER }),
        firewall({ backend, port: 22, enabled: true }),
      ],
      shows: [sh`${vrrp}; ${reachedBy()[0]}`, '1'],
    },
    {
      title: 'replaces a named rule with one for a sender, which a reload keeps',
      given: named,
      tasks: firewall({ port: [80, '6000-6010'], from: [PEER, '2001:db8::/32'], exclusive: true }),
      shows: [sh`${onlyPeer}; ${reload} >/dev/null; ${onlyPeer}`, `${PEER}\n${PEER}`],
    },
    {
      title: 'closes a port of an open range to all but one sender',
      given: wide,
      tasks: firewall({ port: 80, from: OTHER, exclusive: true }),
      shows: reachedBy(OTHER),
    },
    {
      title: 'opens it again by its name, except to one sender',
      tasks: [firewall({ service }), firewall({ service, from: OTHER, state: 'closed' })],
      shows: reachedBy(PEER),
    },
    {
      title: 'keeps a sender out that it bans before it opens the port',
      given: sh`systemd-run -q --collect --unit zzweb82 python3 -m http.server -d /srv 8082 || :
curl -so /dev/null --retry 9 --retry-connrefused 127.0.0.1:8082`,
      tasks: [firewall({ port: 8082, from: OTHER, state: 'closed' }), firewall({ port: 8082 })],
      shows: reachedAt(8082, PEER),
    },
  ];
}

/** The specs of the task type, for a running host of tasks.profile.yml. */
export function describeFirewall(host: string): void {
  /** Through sshd and sudo. @returns the errors */
  async function overSsh(want: FirewallWant): Promise<string> {
    const login = `{ansible_connection: lab, lab_name: ${LAB}, ansible_user: ops}`;
    const plays = [{ name: 'firewall', hosts: 'all', become: true, tasks: [firewall(want)] }];
    const inventory = parseInventory(`all: {hosts: {${host}: ${login}}}`, 'hosts.yml');
    const { tasks, exitCode } = await run(definePlaybook({ plays }), { inventory });
    return exitCode === 0 ? '' : `${exitCode}: ${tasks.map(({ error }) => error?.what)}`;
  }

  describe('firewall', () => {
    before(() => on(host, SET_UP));
    after(() =>
      on(host, 'ufw disable; systemctl disable --now firewalld; systemctl stop zzweb; ip netns del zz'),
    );

    it('refuses to turn on a firewall without a rule for the SSH port of the run', async () => {
      assert.match(
        await overSsh({ backend: 'ufw', enabled: true }),
        /SSH port of this run: 22\/tcp from 192\.0\.2\.1$/,
      );
      assert.equal(await on(host, 'ufw status'), 'Status: inactive');
    });

    for (const backend of ['ufw', 'firewalld'] as const) {
      const changes = [`content /etc/${backend}/*`, 'content /etc/systemd/*irewall*'];
      const cases = casesOf(backend).map((each) => ({ ...each, changes }));
      const options = { open: () => openHost(host), watch: ['/etc/ufw', '/etc/firewalld', '/etc/systemd'] };
      for (const { title, check } of taskContract(cases, options)) it(`${title} (${backend})`, check);

      it(`names what is closed (${backend})`, async () => {
        const fact = closedPorts([{ port: [22, 81, 91] }, { protocol: 'vrrp', from: [PEER, OTHER] }]);
        const stdout = await on(host, fact.script.reveal());
        assert.deepEqual(fact.parse({ code: 0, stdout, stderr: '' }), ['91/tcp', `vrrp from ${OTHER}`]);
      });

      for (const { title, check } of taskContract([{ ...OWN[backend], changes }], options))
        it(`${title} (${backend})`, check);

      it(`refuses to close the SSH port of the run (${backend})`, async () => {
        assert.match(await overSsh({ port: '1-1000', state: 'closed' }), /would close the SSH port/);
        assert.equal(await overSsh({ backend, enabled: false }), '');
        assert.equal(await on(host, reachedBy(PEER, OTHER)[0].reveal()), `${PEER}\n${OTHER}`);
      });
    }
  });
}
