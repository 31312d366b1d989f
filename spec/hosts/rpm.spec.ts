import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  definePlaybook,
  packageAutoremove,
  packageLists,
  packageRepository,
  packages,
  packageUpgrade,
  parseInventory,
  run,
  sh,
  type Task,
} from '../../lib/index.ts';
import { type TaskCase, taskContract } from '../../lib/testing/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { keepalivedSource } from '../../roles/keepalived-build/index.ts';
import { BROKERS, rabbit } from './support/cluster.ts';
import { LAB, lab, on, type Played, play, SITE, troubles } from './support/lab.ts';
import { assertRejected, changedTasks } from './support/outcomes.ts';
import {
  ERLANG,
  HAS_5,
  NEW,
  OLD,
  offerNewerErlang,
  type RpmRepository,
  rpmLab,
} from './support/rpm-sources.ts';
import { openHost } from './tasks/world.ts';

const [FIRST, SECOND] = BROKERS;
const SINGLE = 'hadoop004';
const UPGRADE = join(packageRoot, 'playbooks', 'upgrade-rolling.ts');
const ROLES = ['--role', 'erlang-cookie', '--role', 'rabbit-join'];

/** The installed versions, according to rpm. */
const installed = (host: string, ...names: readonly string[]) =>
  on(host, `rpm -q --qf '%{NAME} %{VERSION}\\n' ${names.join(' ')} || :`);
/** The version that the broker itself reports. */
const running = (host: string) =>
  on(host, `rabbitmqctl -q eval 'io:format("~s~n", [rabbit_misc:version()]).' | head -n 1`);

describe('hosts with dnf @full', function () {
  this.timeout('12m');

  let folder: string;
  let repository: RpmRepository;
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-rpm-'));
    repository = await rpmLab([...BROKERS, SINGLE]);
    // The contract reads this host with tar.
    await on(SECOND, 'dnf -y install tar');
  });
  after(async () => {
    repository?.close();
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  /** A version from the copy of RabbitMQ's repositories. */
  const from = (version: string, other: object = {}) => {
    const { url, fingerprints } = repository;
    return {
      rabbit_version: version,
      rabbit_source: { upstream: true, mirror: url, keys: `${url}/keys`, fingerprints, ...other },
    };
  };

  /** Runs a playbook for these brokers. */
  function runFor(
    playbook: string,
    hosts: readonly string[],
    source: Readonly<Record<string, unknown>>,
    ...args: readonly string[]
  ) {
    const inventory = join(folder, 'hosts.yml');
    const vars = {
      ansible_connection: 'lab',
      lab_name: LAB,
      ansible_user: 'root',
      rabbit_admin_password: 'lab-admin-password',
      ha_policy_replication: 'mirrored',
      ...source,
    };
    const brokers = { hosts: Object.fromEntries(hosts.map((host) => [host, {}])) };
    const proxies = 'keepalived_vips' in source ? brokers : { hosts: {} };
    writeFileSync(inventory, JSON.stringify({ all: { vars, children: { brokers, proxies } } }));
    return play(playbook, args, { inventory });
  }

  async function changes(played: Promise<Played>): Promise<readonly string[]> {
    return changedTasks(await played);
  }

  it('get packages in every wanted state, as check mode predicts', async () => {
    const inventory = parseInventory(
      JSON.stringify({
        all: { hosts: { [SECOND]: { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' } } },
      }),
      'hosts.yml',
    );
    const source = packageRepository({ name: 'small', url: `${repository.url}/base`, key: repository.key });
    const converge = async (task: Task) => {
      const playbook = definePlaybook({ plays: [{ name: 'packages', hosts: 'all', tasks: [task] }] });
      const ends = [];
      for (const check of [true, false, false]) {
        const result = await run(playbook, { inventory, check });
        assert.equal(result.exitCode, 0, JSON.stringify(result));
        ends.push(result.hosts[SECOND]?.changed);
      }
      return ends;
    };
    assert.deepEqual(await converge(source), [1, 1, 0]);
    assert.deepEqual(await converge(packages({ names: 'tree', version: '1.0', hold: true })), [1, 1, 0]);
    await on(SECOND, 'dnf -y --refresh upgrade');
    assert.equal(await installed(SECOND, 'tree'), 'tree 1.0');
    assert.deepEqual(await converge(packages({ names: 'tree', hold: false })), [1, 1, 0]);

    // An upgrade that is killed in the middle leaves both versions.
    await on(
      SECOND,
      `touch /run/slow-tree
dnf -y upgrade tree >/dev/null 2>&1 &
timeout 120 sh -c 'until pgrep -x sleep; do sleep 0.1; done' >/dev/null || exit
pkill -9 -x dnf; rm /run/slow-tree; sleep 1`,
    );
    assert.equal(await installed(SECOND, 'tree'), 'tree 1.0\ntree 1.1');
    assert.deepEqual(await converge(packages({ names: 'tree', state: 'latest' })), [1, 1, 0]);
    assert.equal(await installed(SECOND, 'tree'), 'tree 1.1');
    assert.deepEqual(await converge(packages({ names: 'tree', state: 'absent' })), [1, 1, 0]);
    await on(SECOND, 'rm /etc/yum.repos.d/small.repo');
  });

  const TOOLS = sh`cd /tmp
build() {
  printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: x\nLicense: x\nBuildArch: noarch\n%s\n%%description\n%%files\n' "$@" >zz.spec
  rpmbuild --quiet -bb -D '_rpmdir /tmp' zz.spec
}
add() { build "$@"; rpm -i "noarch/$1-$2-1.noarch.rpm"; }`;
  const streams: readonly TaskCase[] = [
    {
      title: 'install a stream of a module',
      tasks: packages({ names: '@zznode:18' }),
      shows: [sh`rpm -q --qf %{VERSION} zznode`, '18'],
      changes: ['package zznode', '* /etc/dnf/modules.d*'],
    },
    {
      title: 'refuse another stream in check mode, too',
      tasks: packages({ names: '@zznode:20' }),
      refused: /switch/,
    },
    {
      title: 'switch to another stream after the removal of the first',
      tasks: [packages({ names: '@zznode:18', state: 'absent' }), packages({ names: '@zznode:20/common' })],
      shows: [sh`rpm -q --qf %{VERSION} zznode`, '20'],
      changes: ['package zznode', '* /etc/dnf/modules.d*'],
    },
    {
      title: 'reset a stream that is only enabled',
      given: sh`dnf -y module remove zznode:20`,
      tasks: packages({ names: '@zznode:20', state: 'absent' }),
      reports: /^package @zznode:20: enabled → absent$/,
      changes: ['* /etc/dnf/modules.d*'],
    },
  ];
  const withoutStreams: readonly TaskCase[] = [
    {
      title: 'refuse a stream with dnf 5',
      tasks: packages({ names: '@zznode:18' }),
      refused: /name their packages/,
    },
    {
      title: 'refuse the name of a group with dnf 5',
      tasks: packages({ names: '@Small tools' }),
      refused: /only by its id/,
    },
  ];
  const contract = taskContract(
    [
      { title: 'refresh their package lists', tasks: packageLists(), reports: /old → fresh/ },
      {
        title: 'upgrade all packages',
        given: sh`dnf -y install tree-1.0`,
        tasks: packageUpgrade(),
        shows: [sh`rpm -q --qf %{VERSION} tree`, '1.1'],
        changes: ['package tree'],
      },
      {
        title: 'name the dependants that they remove',
        given: sh`${TOOLS}; add zza 1 ''; add zzb 1 'Requires: zza'`,
        tasks: packages({ names: 'zza', state: 'absent' }),
        reports: /^package zza: 1-1 → absent\npackage zzb: 1-1 → absent$/,
        changes: ['package zz*'],
      },
      {
        title: 'keep all versions of an install-only package',
        given: sh`${TOOLS}; for v in 1 2; do add zzmod $v 'Provides: installonlypkg(kernel-module)'; done`,
        tasks: packages({ names: 'zzmod' }),
      },
      {
        title: 'take an unsigned package from a disabled repository, and name its conflict',
        given: sh`${TOOLS}; add zzold 1 ''; build zzdep 1 ''; build zznew 1 'Conflicts: zzold
Requires: zzdep'; createrepo_c -q noarch
printf '[zz]\nbaseurl=file:///tmp/noarch\nenabled=0\ngpgcheck=1\n' >/etc/yum.repos.d/zz.repo`,
        tasks: packages({
          names: 'zznew',
          enableRepositories: ['zz'],
          disableRepositories: ['*'],
          insecure: true,
          removeConflicts: true,
        }),
        reports: /package zzold: 1-1 → absent/,
        shows: [sh`rpm -q --qf '%{NAME} ' zznew zzdep`, 'zznew zzdep '],
        changes: ['package zz*'],
      },
      {
        title: 'remove a dependency that nothing needs',
        given: sh`rpm -e zznew`,
        tasks: packageAutoremove(),
        reports: /^package zzdep: 1-1 → absent$/,
        changes: ['package zzdep'],
      },
      {
        title: 'install what provides a name or a path',
        tasks: packages({ names: ['perl(Zz::Top)', '/usr/share/small/zztool'] }),
        shows: [sh`rpm -q --qf '%{NAME} ' zzperl zztool`, 'zzperl zztool '],
        changes: ['package zz*'],
      },
      {
        title: 'upgrade what provides a name',
        given: sh`dnf -y downgrade zzperl-1.0`,
        tasks: packages({ names: 'perl(Zz::Top)', state: 'latest' }),
        reports: /^package perl\(Zz::Top\): 1\.0-1 → 1\.1-1$/,
        changes: ['package zzperl'],
      },
      {
        title: 'name the package that they remove for a path',
        tasks: packages({ names: '/usr/share/small/zztool', state: 'absent' }),
        reports: /package zztool: 1-1 → absent/,
        changes: ['package zztool'],
      },
      ...['@zz-tools', ...(HAS_5 ? [] : ['@Small tools']), '@zz-all'].flatMap((names) => [
        { title: `install the group ${names}`, tasks: packages({ names }), changes: ['package zztool'] },
        {
          title: `remove the group ${names}`,
          tasks: packages({ names, state: 'absent' }),
          reports: /^package @.*: installed → absent\npackage zztool: 1-1 → absent$/,
          changes: ['package zztool'],
        },
      ]),
      ...(HAS_5 ? withoutStreams : streams),
      {
        title: 'refuse an unknown group in check mode, too',
        tasks: packages({ names: '@zznone' }),
        refused: /zznone/,
      },
      {
        title: 'refuse an unknown package in check mode, too',
        tasks: packages({ names: 'zznone' }),
        refused: /zznone/,
      },
    ],
    { open: () => openHost(SECOND), watch: ['/etc/dnf', '/etc/yum.repos.d'] },
  );
  for (const { title, check } of contract) it(title, check);

  const PROXY = {
    haproxy_stats_password: 'lab-stats-password',
    keepalived_auth_pass: 'abcdefgh',
    keepalived_vips: ['192.0.2.200/24'],
  };

  it('refuse what their repositories lack before any change, with the remedy', async () => {
    const refusal = async (vars: Readonly<Record<string, unknown>>) => {
      const played = await runFor(SITE, [FIRST], vars);
      assertRejected(played);
      return played.events.flatMap((event) => (event.type === 'gate' ? event.reasons : [])).join('\n');
    };
    const bare = await refusal({ ...PROXY, haproxy_install: 'source', keepalived_install: 'package' });
    assert.match(bare, /rabbitmq-server.*^rabbit_source: \{ upstream: true, series: '4\.3' \}$/ms);
    assert.match(bare, /pcre2-devel.*haproxy_install: package/);
    assert.match(bare, /keepalived.*keepalived_install: source/);
    assert.match(await refusal(from(OLD, { fingerprints: undefined })), /has the key \w{40}, not 0A9AF211/);
    assert.match(await refusal(from(OLD, { keys: repository.url })), /can't be downloaded.*404/);
    assert.match(
      await refusal(from(OLD, { mirror: `${repository.url}/none` })),
      /404.*rabbit_source\.mirror/s,
    );
    assert.equal(
      await on(FIRST, 'ls /etc/yum.repos.d; ls -d /var/lib/rabbitmq 2>/dev/null || :'),
      'base.repo',
    );
  });

  it('get tar for a build', async () => {
    const configure = `#!/bin/sh
case $1 in --version) printf 'Keepalived configure 9.9.9\\nx\\n' ;; *) echo "P=\${1#*=}" >p.mk ;; esac`;
    mkdirSync(join(folder, 'k'));
    writeFileSync(join(folder, 'k', 'configure'), configure, { mode: 0o755 });
    writeFileSync(
      join(folder, 'k', 'Makefile'),
      'include p.mk\nall:\ninstall:\n\tinstall -D /bin/true $(DESTDIR)$(P)/sbin/keepalived\n',
    );
    const source = join(folder, 'k.tar.gz');
    execFileSync('tar', ['-czf', source, '-C', folder, 'k']);
    const vars = {
      ...PROXY,
      keepalived_version: '9.9.9',
      keepalived_source: source,
      keepalived_sha256: createHash('sha256').update(readFileSync(source)).digest('hex'),
    };
    const login = { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' };
    const inventory = parseInventory(
      JSON.stringify({ all: { vars, hosts: { [SINGLE]: login } } }),
      'hosts.yml',
    );
    const playbook = definePlaybook({
      plays: [{ name: 'build', hosts: 'all', roles: [keepalivedSource()] }],
    });
    const result = await run(playbook, { inventory, cacheDir: join(folder, 'cache') });
    assert.equal(result.exitCode, 0, JSON.stringify(result));
    assert.equal(await installed(SINGLE, 'tar'), 'tar 1');
    assert.match(await on(SINGLE, 'tar -tf /var/cache/ts-play/builds/*.tar.gz'), /sbin\/keepalived/);
  });

  it('refuse a broker that another key has signed', async () => {
    const repositories = ['erlang/el/9/$basearch', 'rabbitmq/el/9/noarch'].map((path, at) => ({
      name: `wrong${at}`,
      url: `${repository.url}/${path}`,
      key: repository.wrongKey,
      ...(at === 0 && { packages: ['erlang'], series: ERLANG }),
    }));
    const refused = await runFor(
      SITE,
      [FIRST],
      { rabbit_version: OLD, rabbit_source: { repositories } },
      ...ROLES,
    );
    await on(FIRST, 'rm /etc/yum.repos.d/wrong*');
    assert.equal(refused.code, 2);
    assert.match(troubles(refused), /GPG check FAILED|Signature verification failed/);
    assert.match(await installed(FIRST, 'rabbitmq-server'), /not installed/);
  });

  it('get the wanted version of the broker, and keep it in an upgrade of the host', async () => {
    await changes(runFor(SITE, BROKERS, from(OLD), ...ROLES));
    assert.deepEqual(await changes(runFor(SITE, BROKERS, from(OLD), ...ROLES)), []);
    const status = await rabbit<{ running_nodes: readonly string[] }>(FIRST, 'cluster_status');
    assert.equal(status.running_nodes.length, 3);
    await offerNewerErlang(FIRST);
    await on(FIRST, 'dnf -y --refresh upgrade');
    assert.equal(
      await installed(FIRST, 'rabbitmq-server', 'erlang'),
      `rabbitmq-server ${OLD}\nerlang ${ERLANG}`,
    );
  });

  it('are upgraded by upgrade-rolling.ts', async () => {
    await on(FIRST, 'rabbitmqctl -q enable_feature_flag all');
    await changes(runFor(UPGRADE, BROKERS, from(NEW)));
    assert.deepEqual(await Promise.all(BROKERS.map(running)), [NEW, NEW, NEW]);
    assert.deepEqual(await changes(runFor(SITE, BROKERS, from(NEW), ...ROLES)), []);
  });

  it('install and upgrade a broker from .rpm files with their checksums', async () => {
    const files = (version: string, sum?: string) => ({
      rabbit_source: {
        packages: [`erlang-${ERLANG}`, `rabbitmq-server-${version}`].map((start) => {
          const [name = '', sha256] =
            [...repository.sums].find(([each]) => each.includes(`/${start}-`)) ?? [];
          return { url: `${repository.url}/${name}`, sha256: sum ?? sha256 };
        }),
      },
    });
    const refused = await runFor(SITE, [SINGLE], files(OLD, '0'.repeat(64)), ...ROLES);
    assert.match(troubles(refused), /has sha256 .*, not 0000/);
    assert.match(await installed(SINGLE, 'rabbitmq-server'), /not installed/);

    await changes(runFor(SITE, [SINGLE], files(OLD), ...ROLES));
    assert.deepEqual(await changes(runFor(SITE, [SINGLE], files(OLD), ...ROLES)), []);
    assert.equal(await running(SINGLE), OLD);

    await on(SINGLE, 'rabbitmqctl -q enable_feature_flag all');
    await changes(runFor(UPGRADE, [SINGLE], files(NEW)));
    assert.equal(await running(SINGLE), NEW);
    assert.deepEqual(await changes(runFor(SITE, [SINGLE], files(NEW), ...ROLES)), []);
  });
});
