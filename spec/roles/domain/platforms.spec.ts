import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Fact, GateContext } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { HostViews } from '../../../lib/variables/host-views.ts';
import { DISTRIBUTIONS } from '../../../roles/domain/build/platform.ts';
import { brokerPlatforms, proxyPlatforms } from '../../../roles/domain/platforms/gates.ts';
import { canInstall } from '../../../roles/domain/rabbitmq/install/gate.ts';
import { wantedBroker } from '../../../roles/domain/rabbitmq/install/source.ts';
import { haproxyUpdate } from '../../../roles/haproxy-build/index.ts';
import { knownHost } from '../../known-host.ts';
import { reply } from '../scene.ts';

interface Machine {
  /** `ID`, `VERSION_ID`, `ID_LIKE` and the codename. */
  readonly release: readonly string[];
  /** What the package manager offers. */
  readonly rabbitmq?: string | undefined;
  readonly haproxy?: string | undefined;
  readonly lacksUpstream?: boolean;
  readonly arch?: string;
  readonly installed?: string;
  readonly hasFirewall?: boolean;
  readonly isPinned?: boolean;
  /** The package manager fails for another reason than a missing package. */
  readonly isBroken?: boolean;
}

const redHat = (id: string, version: string, haproxy: string): Machine => ({
  release: [id, version],
  haproxy,
});
const apt = (release: string, rabbitmq: string, haproxy: string): Machine => ({
  release: release.split(','),
  rabbitmq,
  haproxy,
});
const BOOKWORM = apt('debian,12,,bookworm', '3.10.8', '2.6.12');
const JAMMY = apt('ubuntu,22.04,debian,jammy', '3.9.27', '2.4.30');
const MINT = apt('linuxmint,21.3,ubuntu debian,jammy', '3.9.27', '2.4.30');
const NOBLE = apt('ubuntu,24.04,debian,noble', '3.12.1', '2.8.16');
const RESOLUTE = apt('ubuntu,26.04,debian,resolute', '4.0.5', '3.2.9');
const ROCKY_8 = redHat('rocky', '8.10', '1.8.27');
const ALMA_9 = redHat('almalinux', '9.6', '2.4.22');

const upstream = (series: string) => ({ rabbit_source: { upstream: true, series } });
const OWN_PACKAGE = { rabbit_source: { upstream: false } };
const FIREWALL = { rabbit_firewall: 'manage' };
const SOURCE = { haproxy_install: 'source' };
const KEYS = {
  fingerprints: [],
  text: '-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nAAAA\n-----END PGP PUBLIC KEY BLOCK-----\n',
};

function answer(
  machine: Machine,
  source: { upstream?: boolean; series?: string } | undefined,
  fact: Fact<unknown>,
): unknown {
  const [id, version, like = '', codename = ''] = machine.release;
  const platform = `platform|${id}|${version}|${machine.arch ?? 'x86_64'}|glibc 2.36|${like}|${codename}`;
  const plan = (name: string, offered: string | undefined) => {
    if (machine.isBroken) return fact.parse(reply('', 1, 'E: dpkg was interrupted'));
    return fact.parse(
      offered ? reply(`Inst ${name} (${offered}-1 x)`) : reply('', 1, `No match for argument: ${name}`),
    );
  };
  if (fact.name.startsWith('key '))
    return { ...KEYS, fingerprints: ['0A9AF2115F4687BD29803A206B73A36E6026DFCA'] };
  if (fact.name === "version of HAProxy's package") return plan('haproxy', machine.haproxy);
  if (fact.name.startsWith('installation of')) {
    const official = machine.lacksUpstream ? undefined : `${source?.series ?? '4.3'}.6`;
    return plan('rabbitmq-server', source?.upstream ? official : machine.rabbitmq);
  }
  const outputs = {
    platform,
    package: 'manager|dnf',
    'whether the broker': machine.installed ? '' : 'missing',
    'installed broker': `package=${machine.installed ?? ''}`,
    'state of the broker': 'node=rabbit@a',
    'whether a firewall': machine.hasFirewall ? 'firewall' : '',
    'rules of the firewall': '== ufw\nrunning\n== IPv4',
    'pinned release': machine.isPinned ? '|Pin' : '',
  };
  return fact.parse(reply(Object.entries(outputs).find(([start]) => fact.name.startsWith(start))?.[1] ?? ''));
}

type Files = Readonly<Record<string, object>>;

/** The preflight on the hosts a, b …, which are brokers and proxies. */
async function preflight(
  machines: readonly Machine[],
  files: Files = {},
  more: Partial<GateContext> = {},
  gates = [canInstall, brokerPlatforms, proxyPlatforms],
) {
  const names = [...'abc'].slice(0, machines.length);
  const vars = (name: string) => ({
    haproxy_install: 'package',
    ...files['group_vars/brokers.yml'],
    ...files['group_vars/proxies.yml'],
    ...files[`host_vars/${name}.yml`],
  });
  const hosts = Object.fromEntries(
    names.map((name, at) => [name, { ansible_host: `192.0.2.${at + 1}`, ...vars(name) }]),
  );
  const views = new HostViews(
    parseInventory(JSON.stringify({ brokers: { hosts }, proxies: { hosts } }), 'hosts.yml'),
    noExtraVars,
  );
  const [warnings, asked] = [new Set<string>(), new Set<string>()];
  async function query(of: readonly { name: string }[], fact: Fact<unknown>) {
    if (of.length > 0) asked.add(fact.name);
    return new Map(
      of.map(({ name }) => {
        const { rabbit_source } = vars(name) as Partial<ReturnType<typeof upstream>>;
        return [name, answer(machines[names.indexOf(name)] ?? assert.fail(name), rabbit_source, fact)];
      }),
    );
  }
  const context: unknown = {
    next: views.group('brokers'),
    playHosts: views.group('brokers'),
    group: (name: string) => views.group(name),
    roles: ['rabbit-join', 'haproxy-build', 'keepalived-build'],
    warn: (text: string) => warnings.add(text),
    query,
    ...more,
  };
  const reasons = (await Promise.all(gates.map(({ check }) => check(context as GateContext)))).flat();
  const blocks = reasons.flatMap((text) => [...text.matchAll(/^# (\S+)\n([^#]+)/gm)]);
  const lines: Files = Object.fromEntries(blocks.map(([, file, yaml = '']) => [file, parse(yaml)]));
  return { reasons: reasons.join('\n'), lines, warnings: [...warnings].join('\n'), asked: [...asked] };
}

/** The preflight prints exactly these lines, and passes with them. */
async function assertLines(machines: readonly Machine[], expected: Files, given: Files = {}): Promise<void> {
  const { lines } = await preflight(machines, given);
  assert.deepEqual(lines, expected);
  const pasted = Object.entries(lines).map(([file, vars]) => [file, { ...given[file], ...vars }]);
  assert.equal((await preflight(machines, { ...given, ...Object.fromEntries(pasted) })).reasons, '');
}

const ofBrokers = (vars: object) => ({ 'group_vars/brokers.yml': vars });

describe('the inventory lines of a platform', () => {
  const DEAD_END = /^RabbitMQ 3\.[89]\.\d+ .* no upgrade path .* series: '4\.3' }$/m;
  const ROWS: readonly (readonly [Machine, object, object, RegExp])[] = [
    [
      apt('debian,11,,bullseye', '3.8.9', '2.2.9'),
      {},
      {},
      /^(?=[\s\S]*no upgrade path)[\s\S]*2\.2\.9 has no setting/,
    ],
    [BOOKWORM, {}, {}, /^$/],
    [apt('debian,13,,trixie', '4.0.5', '3.0.11'), {}, {}, /^$/],
    [apt('ubuntu,20.04,debian,focal', '3.8.3', '2.0.33'), {}, SOURCE, DEAD_END],
    [JAMMY, {}, {}, DEAD_END],
    [NOBLE, {}, {}, /^$/],
    [RESOLUTE, {}, {}, /^$/],
    [MINT, {}, {}, DEAD_END],
    [apt('ubuntu,30.04,debian,unknown', '9.1.0', '4.0.0'), {}, {}, /^RabbitMQ 9\.1 is newer than/],
    [{ ...BOOKWORM, release: [''] }, {}, {}, /^$/],
    [ROCKY_8, upstream('4.3'), SOURCE, /^$/],
    [redHat('ol', '8.10', '1.8.27'), upstream('4.3'), SOURCE, /^$/],
    [ALMA_9, upstream('4.3'), {}, /^$/],
    [redHat('centos', '9', '2.8.14'), upstream('4.3'), {}, /^$/],
    [redHat('rhel', '10.0', '3.0.5'), upstream('4.3'), {}, /^$/],
    [redHat('rhel', '11.0', '3.4.0'), upstream('4.3'), {}, /^$/],
  ];
  for (const [machine, broker, proxy, warning] of ROWS)
    it(`are complete for ${machine.release.join(' ') || 'a host without os-release'}`, async () => {
      const guarded = { ...machine, hasFirewall: true };
      await assertLines([guarded, guarded], {
        'group_vars/brokers.yml': { ...broker, ...FIREWALL },
        'group_vars/proxies.yml': { ...proxy, ...FIREWALL },
      });
      const { reasons, warnings } = await preflight([machine]);
      assert.equal(reasons !== '', 'rabbit_source' in broker || proxy === SOURCE);
      assert.match(warnings, warning);
    });

  it("keep RabbitMQ's repositories on Ubuntu, also if they fail", async () => {
    const given = ofBrokers(upstream('4.3'));
    await assertLines([RESOLUTE], {}, given);
    assert.equal(wantedBroker(knownHost('a', { vars: OWN_PACKAGE }), 'rabbitmq-server'), undefined);
    assert.deepEqual((await preflight([{ ...NOBLE, lacksUpstream: true }], given)).lines, {});
  });

  it('give mixed platforms one release series', async () => {
    await assertLines([JAMMY, NOBLE], ofBrokers(upstream('4.3')));
    await assertLines([JAMMY, BOOKWORM], {});
    await assertLines([BOOKWORM, ROCKY_8], { ...ofBrokers(upstream('4.3')), 'host_vars/b.yml': SOURCE });
    await assertLines([RESOLUTE, ALMA_9], ofBrokers(upstream('4.3')));
  });

  it('keep the series of the installed brokers, or of rabbit_version', async () => {
    await assertLines([{ ...NOBLE, installed: '3.12.1-1' }, ALMA_9], { 'host_vars/b.yml': upstream('3.12') });
    await assertLines([ALMA_9], ofBrokers(upstream('4.1')), ofBrokers({ rabbit_version: '4.1.6' }));
    assert.match((await preflight([JAMMY, ALMA_9], ofBrokers(FIREWALL))).warnings, /^$/);
  });

  it('are left to the other gates if new brokers of several series join a cluster', () =>
    assertLines([{ ...BOOKWORM, installed: '3.10.8-1' }, JAMMY, NOBLE], {}));

  it("have the firewall's line for the whole group, also with a limit", async () => {
    const next = [knownHost('a', { groups: ['brokers'] })];
    const { lines } = await preflight([{ ...NOBLE, hasFirewall: true }, NOBLE], {}, { next }, [
      brokerPlatforms,
    ]);
    assert.deepEqual(lines, ofBrokers(FIREWALL));
  });

  it('are not printed if they would not help', async () => {
    for (const [machine, reason] of [
      [{ ...ALMA_9, arch: 'aarch64' }, /only for x86_64/],
      [{ ...BOOKWORM, rabbitmq: undefined, isPinned: true }, /delete \/etc\/apt/],
    ] as const) {
      const { reasons, lines } = await preflight([machine]);
      assert.match(reasons, reason);
      assert.deepEqual(lines, {});
    }
  });
});

describe('the table of platforms', () => {
  it('is overruled by the package manager', async () => {
    for (const machine of [ROCKY_8, JAMMY]) {
      const { reasons, warnings } = await preflight([{ ...machine, rabbitmq: '4.1.2', haproxy: '2.8.0' }]);
      assert.equal(reasons + warnings, '');
    }
    await assertLines([{ ...NOBLE, rabbitmq: undefined }], ofBrokers(upstream('4.3')));
  });

  it('warns before the installation of a version that is unknown or has no upgrade path', async () => {
    const warned = async (vars: object, rabbitmq: string) =>
      (await preflight([{ ...BOOKWORM, rabbitmq }], ofBrokers(vars), {}, [brokerPlatforms])).warnings;
    assert.match(await warned({}, '9.1.0'), /RabbitMQ 9\.1 is newer than/);
    assert.match(await warned({ rabbit_version: '9.2.0' }, '4.4.1'), /RabbitMQ 9\.2 is newer than/);
    assert.match(await warned({}, '3.9.27'), /RabbitMQ 3\.9\.27 .* no upgrade path/);
    for (const version of ['3.10.0', '3.12.1', '4.4.1']) assert.equal(await warned({}, version), '');
  });

  it('only warns if the package manager has no answer, or the repositories may still change', async () => {
    const update = haproxyUpdate.definition.gates?.filter(({ name }) => name === proxyPlatforms.name);
    for (const [{ reasons, warnings }, expected] of [
      [
        await preflight([{ ...ROCKY_8, isBroken: true }]),
        /^HAProxy 1\.8 is too old.*haproxy_install: source$/,
      ],
      [await preflight([{ ...MINT, isBroken: true }]), /^RabbitMQ 3\.9 .* no upgrade path/],
      [await preflight([ROCKY_8], {}, { followsOwnTasks: () => true }), /^HAProxy 1\.8\.27 is too old/],
      [await preflight([JAMMY, NOBLE], {}, { followsOwnTasks: () => true }), /no upgrade path/],
      [await preflight([ROCKY_8], {}, {}, update), /too old/],
    ] as const) {
      assert.equal(reasons, '');
      assert.match(warnings, expected);
    }
  });

  it('says nothing about roles that do not run', async () => {
    const { reasons } = await preflight([{ ...ROCKY_8, hasFirewall: true }], {}, { roles: [] });
    assert.equal(reasons, '');
  });

  it('is not read for a built cluster', async () => {
    const { reasons, warnings, asked } = await preflight([{ ...JAMMY, installed: '3.9.27-1' }]);
    assert.equal(reasons + warnings, '');
    assert.deepEqual(asked.sort(), [
      "version of HAProxy's package",
      'whether a firewall or SELinux is on',
      'whether the broker is missing',
    ]);
  });

  it('is in the manual', () => {
    const offers = { both: 'Erlang and RabbitMQ', broker: 'RabbitMQ', none: 'none' };
    const rows = DISTRIBUTIONS.map(
      (row) =>
        `| ${[row.name, row.rabbitmq ?? 'none', row.haproxy, row.keepalived, offers[row.upstream]].join(' | ')} |`,
    );
    const page = readFileSync(join(packageRoot, 'docs/rabbitmq/platforms.md'), 'utf8');
    assert.deepEqual(page.match(/^\|.*/gm)?.slice(2), rows);
  });
});
