import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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
import { taskContract } from '../../lib/testing/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { BROKERS, rabbit } from '../e2e/support/cluster.ts';
import { LAB, lab, on, type Played, play, SITE, tasksWith, troubles } from '../e2e/support/lab.ts';
import {
  ERLANG,
  NEW,
  OLD,
  offerNewerErlang,
  type RpmRepository,
  rpmLab,
} from '../e2e/support/rpm-sources.ts';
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

describe('hosts with dnf', function () {
  this.timeout('12m');

  let folder: string;
  let repository: RpmRepository;
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-rpm-'));
    repository = await rpmLab([...BROKERS, SINGLE]);
  });
  after(async () => {
    repository?.close();
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  /** A version from the repository. */
  const from = (version: string, key = repository.key) => ({
    rabbit_version: version,
    rabbit_source: { repositories: [{ name: 'rabbitmq', url: repository.url, key }] },
  });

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
      ...source,
    };
    const brokers = { hosts: Object.fromEntries(hosts.map((host) => [host, {}])) };
    writeFileSync(
      inventory,
      JSON.stringify({ all: { vars, children: { brokers, proxies: { hosts: {} } } } }),
    );
    return play(playbook, args, { inventory });
  }

  async function changes(played: Promise<Played>): Promise<readonly string[]> {
    const ended = await played;
    assert.equal(ended.code, 0, troubles(ended));
    return tasksWith('changed', ended);
  }

  it('get packages in every wanted state, as check mode predicts', async () => {
    const inventory = parseInventory(
      JSON.stringify({
        all: { hosts: { [SECOND]: { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' } } },
      }),
      'hosts.yml',
    );
    const source = packageRepository({ name: 'small', url: repository.url, key: repository.key });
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
for i in $(seq 300); do if pgrep -x sleep; then break; fi; sleep 0.1; done >/dev/null
pkill -9 -x dnf; rm /run/slow-tree; sleep 1`,
    );
    assert.equal(await installed(SECOND, 'tree'), 'tree 1.0\ntree 1.1');
    assert.deepEqual(await converge(packages({ names: 'tree', state: 'latest' })), [1, 1, 0]);
    assert.equal(await installed(SECOND, 'tree'), 'tree 1.1');
    assert.deepEqual(await converge(packages({ names: 'tree', state: 'absent' })), [1, 1, 0]);
  });

  const TOOLS = sh`cd /tmp
build() {
  printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: x\nLicense: x\nBuildArch: noarch\n%s\n%%description\n%%files\n' "$@" >zz.spec
  rpmbuild --quiet -bb -D '_rpmdir /tmp' zz.spec
}
add() { build "$@"; rpm -i "noarch/$1-$2-1.noarch.rpm"; }`;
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
        title: 'refuse an unknown package in check mode, too',
        tasks: packages({ names: 'zznone' }),
        refused: /zznone/,
      },
    ],
    { open: () => openHost(SECOND), watch: ['/etc/dnf', '/etc/yum.repos.d'] },
  );
  for (const { title, check } of contract) it(title, check);

  it('refuse a broker that another key has signed', async () => {
    const refused = await runFor(SITE, [FIRST], from(OLD, repository.wrongKey), ...ROLES);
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
          const [name = '', sha256] = [...repository.sums].find(([each]) => each.startsWith(start)) ?? [];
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
