import assert from 'node:assert/strict';
import {
  type Fact,
  type GateContext,
  type HostView,
  type PlayError,
  type Reply,
  type StepContext,
  secret,
  type Vars,
  type VarsOf,
} from '../../../lib/index.ts';
import { suspicion } from '../../../roles/domain/client-test/suspicion.ts';
import { findingsOf, tryClients } from '../../../roles/domain/client-test/try-clients.ts';
import type { Tour, Visit, Visits } from '../../../roles/domain/client-test/visits.ts';
import { clientsSettings } from '../../../roles/domain/settings/clients.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { testLogins } from '../../../roles/haproxy-build/change.ts';
import { rabbitClients } from '../../../roles/rabbit-clients/index.ts';
import { knownHost } from '../../known-host.ts';
import { issue } from '../domain/certificates/issue.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { context } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

type Own = VarsOf<typeof clientsSettings.vars>;

const VIP = '192.0.2.200';
const reply = (stdout: string): Reply => ({ code: 0, stdout, stderr: '' });
const failing = (stage: NonNullable<Visit['failure']>['stage']) => ({
  failure: { stage, why: 'because' },
  isLoggedIn: false,
});

/** The brokers a and b, the proxy p, and how they behave. */
interface World {
  readonly vars?: Vars;
  readonly limit?: readonly string[];
  readonly visit?: (
    host: string,
    target: Pick<Visit, 'address' | 'port' | 'isOwn' | 'needsCertificate'>,
  ) => Partial<Visit> | false;
  readonly obstacle?: Visits['obstacle'];
  /** The broker that runs with mutual TLS. */
  readonly strict?: string;
  /** Replaces the answer of all brokers. */
  readonly answer?: string;
  /** Why the proxy gets no greeting at the virtual address. */
  readonly greeting?: string;
  readonly isConverged?: boolean;
  readonly marked?: readonly string[];
  readonly check?: boolean;
}

function build({
  vars,
  limit,
  visit,
  obstacle = null,
  answer,
  greeting,
  isConverged,
  marked,
  check,
  strict,
}: World) {
  const common = {
    rabbit_admin_password: 'hidden',
    keepalived_vips: [`${VIP}/24`],
    rabbit_clients_within: 0,
  };
  const all = ['a', 'b', 'p'].map((name) => {
    const host = knownHost(name, { vars: { ...common, ...vars } });
    return { ...host, vars: varsOf<Own>(host, clientsSettings) };
  });
  const groups: Readonly<Record<string, readonly HostView[]>> = {
    brokers: all.slice(0, 2),
    proxies: all.slice(2),
  };
  const tours = new Map<string, Omit<Tour, 'password'> & { readonly password?: string }>();
  const replyTo = (host: string, { name, script }: Fact<unknown>): Reply => {
    if (name === 'AMQP greetings') return reply(greeting === undefined ? '' : `failed 0 ${greeting}`);
    if (name === 'state of the broker') return packed({ running: true }, 'node=rabbit@a\n');
    if (name !== 'logins of clients') return reply(marked?.includes(host) ? 'failed' : '');
    const tour = callsIn(script)[0]?.[1] as Omit<Tour, 'password'>;
    assert.equal(/base64:decode\("W/.test(String(script)), !('password' in tour), 'a password is not shown');
    tours.set(host, tour);
    const own = tour.withOwn ? [{ address: '127.0.0.1', port: 5672, protocol: 'amqp', isOwn: true }] : [];
    const visits = [...tour.fronts.map((front) => ({ ...front, isOwn: false })), ...own].map((target) => ({
      ...{ ...target, isLoggedIn: true, chain: [], failure: null },
      ...visit?.(host, target),
    }));
    return answer === undefined
      ? packed({
          obstacle,
          visits,
          needsCertificate: host === strict,
          registered: own.flatMap(({ port }) => [port, 5671]),
        })
      : reply(answer);
  };
  const hosts = all.filter(({ name }) => limit?.includes(name) ?? true);
  const query: StepContext<Own>['query'] = async (asked, fact) =>
    new Map(asked.map(({ name }) => [name, fact.parse(replyTo(name, fact))]));
  const group = (name: string) => groups[name] ?? [];
  return {
    tours,
    ...context(
      hosts,
      {},
      { playHosts: all, query, group, check: check ?? false, hasChanged: () => !isConverged },
    ),
  };
}

/** Runs the role. */
async function played(world: World, isSuspect = false) {
  const { context: run, tours, warnings } = build(world);
  const { gates = [], steps } = rabbitClients.definition;
  const preflight: GateContext = { ...run, moment: 'preflight', next: run.hosts, roles: [] };
  for (const gate of gates) assert.deepEqual(await gate.check(preflight), []);
  run.handOff(suspicion, isSuspect);
  const layout = await steps[0]?.(run);
  const tasks = run.hosts.flatMap((host) => (layout?.(host) ?? []).map((task) => ({ host, task })));
  let error = '';
  try {
    tasks.find(({ task }) => task.title === 'check that clients work')?.task.assess(reply(''), []);
  } catch (thrown) {
    error = (thrown as PlayError).why ?? '';
  }
  const titles = tasks.map(({ host, task }) => `${host.name}: ${task.title}`);
  return { tours, error, titles, warned: warnings.join('\n') };
}

describe('the role rabbit-clients', () => {
  it('logs in from each broker at each address and at its own ports, after a change', async () => {
    const { tours, titles, error, warned } = await played({});
    assert.deepEqual([titles, error, warned], [['a: check that clients work'], '', '']);
    assert.deepEqual([...tours.keys()], ['a', 'b']);
    assert.deepEqual(tours.get('b'), {
      fronts: [VIP, 'p'].map((address) => ({ address, port: 5673, protocol: 'amqp' })),
      withOwn: true,
      certificates: [],
      user: 'admin',
      password: 'hidden',
      isAdministrator: true,
    });
  });

  it('connects to nothing without a change or a suspicion, and in check mode', async () => {
    for (const world of [{ isConverged: true }, { check: true }]) {
      const { tours, titles, warned } = await played(world);
      assert.deepEqual([tours.size, titles, warned], [0, [], '']);
    }
    assert.equal((await played({ isConverged: true }, true)).tours.size, 2);
  });

  it('notes a failure on all hosts, and fails again without a change until clients work', async () => {
    const visit: World['visit'] = (host, { address }) => host === 'b' && address === VIP && failing('answer');
    const first = await played({ visit });
    assert.equal(first.error, "AMQP clients can't log in at 192.0.2.200:5673 (because)");
    assert.equal(first.titles.filter((title) => title.endsWith('note that clients fail')).length, 3);
    const later = { isConverged: true, marked: ['p'] };
    assert.equal((await played({ ...later, visit })).error, first.error);
    const removal = 'p: file /var/lib/ts-play/clients-failed.1 absent';
    assert.deepEqual((await played(later)).titles, ['a: check that clients work', removal]);
    const predicted = await played({ ...later, check: true });
    assert.deepEqual(predicted.titles, [removal]);
    assert.match(predicted.warned, /clients failed after an earlier run/);
  });

  it('waits for a failure to end', async () => {
    let failures = 1;
    const visit = () => failures-- > 0 && failing('answer');
    assert.equal((await played({ visit, vars: { rabbit_clients_within: 600 } })).error, '');
  }).timeout(60_000);

  it('only warns of what a firewall or a route explains', async () => {
    const cutOff = async (hosts: string, greeting?: string) => {
      const visit: World['visit'] = (host, { address }) =>
        hosts.includes(host) && address === VIP && failing('port');
      const { error, warned } = await played({ visit, ...(greeting !== undefined && { greeting }) });
      return error || `warning: ${warned}`;
    };
    assert.match(
      await cutOff('a', 'Connection refused'),
      /^warning: AMQP clients on a can't .*check firewalls/,
    );
    assert.match(await cutOff('ab'), /^warning: AMQP clients on a, b can't connect/);
    assert.match(await cutOff('ab', 'No route to host'), /^warning/);
    assert.match(
      await cutOff('ab', 'Connection refused'),
      /^AMQP clients on a, b can't connect to 192.0.2.200:5673/,
    );
  });

  it("fails for a broker's own port, but only warns of a proxy of others", async () => {
    const { error, warned } = await played({
      visit: () => failing('tls'),
      vars: { haproxy_install: 'keep' },
    });
    assert.match(
      error,
      /^the TLS handshake of AMQP clients fails at port 5672 of a, port 5672 of b \(because\)$/,
    );
    assert.match(warned, /fails at 192.0.2.200:5673/);
  });

  it('leaves out the own ports of hosts outside the limit', async () => {
    const { tours } = await played({ limit: ['a'] });
    assert.deepEqual(
      [...tours].map(([host, { withOwn, fronts }]) => [host, withOwn, fronts.map(({ address }) => address)]),
      [
        ['a', true, [VIP]],
        ['b', false, [VIP]],
      ],
    );
  });

  it('wants the certificate of the inventory from the proxies that the run has configured', async () => {
    const { certificate, key, raw } = issue('mq');
    const world: World = {
      vars: { haproxy_tls_port: 5671, haproxy_tls_pem: certificate + key },
      visit: (_, { port }) => port === 5671 && failing('certificate'),
    };
    const { tours, error } = await played(world);
    assert.deepEqual(tours.get('a')?.fronts[1]?.tls, { certificates: [raw], mayRefuse: false });
    assert.match(error, /the certificate at 192.0.2.200:5671, p:5671 differs from the certificate in the/);
    assert.equal((await played({ ...world, limit: ['a'] })).error, '');
  });

  const mutual: World['visit'] = (host, { isOwn, needsCertificate }) =>
    host === 'b' && !isOwn && !needsCertificate && { ...failing('tls'), chain: [issue('mq').raw] };

  it('expects a refusal behind the proxies if the inventory passes mutual TLS through', async () => {
    const vars = { rabbit_config_tls_certificate: '/missing.pem', rabbit_config_tls_clients: 'require' };
    const errorWith = async (more: Vars) =>
      (await played({ visit: mutual, vars: { ...vars, ...more } })).error;
    assert.equal(await errorWith({ haproxy_backend_port: 5671 }), '');
    assert.match(await errorWith({}), /TLS handshake/);
    assert.match(
      await errorWith({ haproxy_backend_port: 5671, rabbit_config_tls_clients: 'verify' }),
      /TLS handshake/,
    );
  });

  it('expects a refusal behind the proxies while another broker still runs with mutual TLS', async () => {
    assert.equal((await played({ visit: mutual, strict: 'a' })).error, '');
  });

  it('logs in as the chosen user, or says why it does not', async () => {
    const userOf = async (vars: Vars) => (await played({ vars })).tours.get('a')?.user;
    assert.equal(await userOf({ rabbit_clients_user: 'probe', rabbit_clients_password: 'x' }), 'probe');
    assert.equal(await userOf({ rabbit_clients_login: false }), undefined);
    for (const [world, why] of [
      [{ vars: { rabbit_clients_user: 'probe' } }, /because rabbit_clients_password is not set/],
      [{ vars: { rabbit_admin_password: '' } }, /because rabbit_admin_password can't be read/],
      [{ obstacle: 'loopback' }, /because the administrator is one of the loopback_users/],
      [{ answer: '' }, /because no broker answers/],
      [{ answer: `TSPLAY:!${btoa('undef')}:END` }, /a could not act as a client: undef/],
    ] as const)
      assert.match((await played(world)).warned, why);
  });

  it("requires TLS for the administrator's login at a proxy if the cluster has TLS", async () => {
    const needsTls = async (vars: Vars) =>
      (await played({ vars })).tours.get('a')?.fronts.every(({ loginNeedsTls }) => loginNeedsTls);
    assert.equal(await needsTls({}), false);
    for (const tls of [{ haproxy_tls_port: 5671 }, { rabbit_config_tls_certificate: '/missing.pem' }]) {
      assert.equal(await needsTls(tls), true);
      assert.equal(
        await needsTls({ ...tls, rabbit_clients_user: 'probe', rabbit_clients_password: 'x' }),
        false,
      );
    }
  });

  it('refuses a password without a user', () => {
    const { hosts, ...rest } = build({}).context;
    rabbitClients.definition.validate?.(hosts, rest);
    const half = hosts.map((host) => ({
      ...host,
      vars: { ...host.vars, rabbit_clients_password: secret('x') },
    }));
    assert.throws(() => rabbitClients.definition.validate?.(half, rest), /must be set together/);
  });
});

describe('the certificates that ports serve', () => {
  it('are judged by their dates, also if the files of the inventory are missing', async () => {
    const issuer = issue('middle', { by: issue('root'), days: [-1, 9] });
    const [old, good] = [issue('old', { days: [-9, -1] }), issue('mq', { by: issuer })];
    const { context: run, tours } = build({
      vars: { rabbit_config_tls_certificate: '/nowhere' },
      visit: (host, { isOwn }) => isOwn && { chain: host === 'a' ? [old.raw] : [good.raw, issuer.raw] },
    });
    const { ports } = await tryClients(run, { brokers: run.group('brokers'), proxies: [] });
    assert.deepEqual(tours.get('a')?.certificates, []);
    assert.match(
      findingsOf(ports, 'broken').join(),
      /^the certificate CN=old at port 5672 of a has expired on [^,]*$/,
    );
    assert.match(
      findingsOf(ports, 'expiry').join(),
      /^the issuer's .* at port 5672 of b expires within 9 days/,
    );
  });
});

describe('the connection report of a play on one host, without proxies', () => {
  for (const [what, node, urls] of [
    ["lists all brokers of that host's cluster", 'b', 'amqp://a:5672, amqp://b:5672'],
    ['does not list the brokers of another cluster', 'p', 'amqp://p:5672'],
  ] as const) {
    it(what, async () => {
      const { context: run } = build({ limit: [node], vars: { rabbit_config_proxy_group: 'none' } });
      const lines: string[] = [];
      await rabbitClients.definition.steps[0]?.({
        ...run,
        playHosts: run.hosts,
        report: ({ text }) => lines.push(...text.split('\n')),
      });
      assert.equal(lines[0], `connect  clients: ${urls}`);
    });
  }
});

describe("the ports of a broker's listener table", () => {
  const broken = async (world: World) => {
    const { context: run } = build(world);
    return findingsOf(
      (await tryClients(run, { brokers: run.group('brokers'), proxies: [] })).ports,
      'broken',
    ).join();
  };

  it('are a problem if the broker does not know or could not open them', async () => {
    assert.equal(await broken({}), '');
    assert.match(
      await broken({ vars: { rabbit_config_listeners: ['5672', '7001'] } }),
      /missing at port 7001 of a/,
    );
    assert.match(await broken({ visit: () => failing('listener') }), /could not open port 5672 of a/);
  });
});

describe('the logins through a changed proxy', () => {
  const test = (visit: NonNullable<World['visit']>) => {
    const { context: run } = build({ visit });
    return testLogins(run, run.group('proxies'), []);
  };

  it('fail the change only if they work at the brokers', async () => {
    await assert.rejects(
      test((_, { isOwn }) => !isOwn && failing('answer')),
      /clients fail with the new configuration of p/,
    );
    await test(() => failing('answer'));
  });

  it('ignore a virtual IP that the proxy does not hold', () =>
    test((_, { address }) => address === VIP && failing('answer')));
});
