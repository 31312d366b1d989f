// @ts-check
// The specs on real hosts, in the order in which they start. `site` compiles the proxies for later specs.
// The short specs of `ci` come last, so that both labs end at about the same time.

/**
 * @typedef {object} Row
 * @property {readonly string[]} subject the files and directories that the spec tests; a change there makes its record stale
 * @property {boolean} [isKept] its record also holds for later versions, while its subject is unchanged
 * @property {readonly string[]} [playbooks] shipped playbooks that the spec completes in its first tier; the runner verifies this, and adds them to the subject
 * @property {boolean} [isLong] `ci`, `hosts` and `all` omit this spec, which takes very long or needs packages that change
 */

const operations = (/** @type {string[]} */ ...names) => names.map((name) => `roles/operations/${name}`);
const playbooks = (/** @type {string[]} */ ...names) => names.map((name) => `playbooks/${name}.ts`);

const INSTALL = ['roles/domain/rabbitmq/install'];
const JOIN = ['roles/erlang-cookie', 'roles/rabbit-join'];
const POLICIES = ['roles/ha-policy', 'roles/rabbit-entities'];
const BROKERS = [...JOIN, ...POLICIES, 'roles/rabbit-config', 'roles/domain/rabbitmq', 'playbooks/site.ts'];
const PROXIES = [
  'roles/haproxy-build',
  'roles/keepalived-build',
  'roles/domain/haproxy',
  'roles/domain/keepalived',
  'roles/domain/rolling/proxies',
];
const TLS = ['roles/domain/certificates', 'roles/rabbit-config'];
const FIREWALL = ['roles/domain/firewall', 'lib/tasks/network'];
const SELINUX = [
  'lib/facts',
  'lib/model/new-path.ts',
  'lib/tasks/files/support',
  'lib/tasks/git',
  'lib/tasks/mounts',
  'lib/tasks/transfers',
  'lib/undo/restore',
  'roles/domain/firewall',
  'roles/domain/keepalived/connections.ts',
  'roles/domain/rabbitmq/location',
  'roles/erlang-cookie',
];
const STATUS = ['roles/rabbit-status', 'roles/domain/rabbitmq/states', ...playbooks('status')];
const PROOF = ['roles/proof', 'roles/domain/client-test', ...playbooks('prove')];
const ROLLING = [
  'roles/domain/rolling',
  ...operations('rabbit-drain', 'rabbit-reboot', 'rabbit-restart', 'support'),
  ...playbooks('drain', 'undrain', 'reboot-rolling', 'restart-rolling'),
];
const MEMBERS = [
  ...JOIN,
  ...operations('rabbit-grow', 'rabbit-leave', 'rabbit-forget', 'proxy-leave'),
  ...playbooks('scale-out', 'scale-in', 'forget-node'),
];
const START = [...operations('rabbit-start', 'rabbit-stop'), ...playbooks('start-cluster', 'stop-cluster')];
const BACKUP = [...operations('rabbit-backup', 'rabbit-restore'), ...playbooks('backup', 'restore')];
const IN_PLACE = [
  'roles/domain/migration',
  ...operations('rabbit-migrate', 'rabbit-upgrade'),
  ...playbooks('migrate-queues', 'upgrade-rolling'),
];
const BLUE_GREEN = ['roles/domain/migration', ...operations('rabbit-blue-green'), ...playbooks('blue-green')];
const RUNS = ['lib/run/converge', 'lib/run/schedule', 'lib/host'];
const TASKS = ['lib/tasks'];
const TEMPLATES = ['playbooks/templates'];
const PLATFORM = [...TASKS, 'lib/undo', 'roles/domain/platforms', 'spec/platform-test'];

/** @type {Readonly<Record<string, Row>>} */
export const HOST_SPECS = {
  'spec/hosts/site.spec.ts': { subject: [...BROKERS, ...PROXIES], playbooks: ['site.ts'] },
  'spec/hosts/cluster/cluster.spec.ts': {
    subject: [...BROKERS, ...ROLLING, ...MEMBERS, ...START, ...BACKUP, ...PROOF],
    playbooks: [
      'site.ts',
      'adopt.ts',
      'backup.ts',
      'restore.ts',
      'drain.ts',
      'undrain.ts',
      'restart-rolling.ts',
      'reboot-rolling.ts',
      'stop-cluster.ts',
      'start-cluster.ts',
      'prove.ts',
      'scale-out.ts',
      'scale-in.ts',
      'forget-node.ts',
    ],
  },
  'spec/hosts/templates/templates.spec.ts': { subject: TEMPLATES },
  'spec/hosts/defaults/new-user.spec.ts': {
    subject: [...BROKERS, ...PROXIES, ...STATUS],
    playbooks: ['site.ts', 'status.ts'],
  },
  'spec/hosts/migration/in-place.spec.ts': {
    subject: IN_PLACE,
    playbooks: ['migrate-queues.ts', 'upgrade-rolling.ts'],
  },
  'spec/hosts/migration/blue-green.spec.ts': { subject: BLUE_GREEN, playbooks: ['blue-green.ts'] },
  'spec/hosts/demo.spec.ts': { subject: ['roles/program', 'lib/launch'] },
  'spec/hosts/tasks/task-types.spec.ts': { subject: TASKS },
  'spec/hosts/lock-outs.spec.ts': { subject: ['lib/undo', 'lib/tasks/network'] },
  'spec/hosts/pruning/pruning.spec.ts': { subject: ['lib/tasks/pruned', 'lib/tasks/accounts'] },
  'spec/hosts/platform/minimal-host.spec.ts': { subject: [...TASKS, 'lib/undo'] },
  'spec/hosts/interrupt.spec.ts': { subject: RUNS },
  'spec/hosts/handlers.spec.ts': { subject: RUNS },
  'spec/hosts/check-mode/check-mode.spec.ts': { subject: ['lib/run/predict'] },
  'spec/hosts/scale.spec.ts': { subject: MEMBERS },
  'spec/hosts/in-operation.spec.ts': { subject: [...BROKERS, ...STATUS] },
  'spec/hosts/lifecycle.spec.ts': { subject: [...START, ...ROLLING, ...BACKUP] },
  'spec/hosts/prove.spec.ts': { subject: PROOF },
  'spec/hosts/apply.spec.ts': { subject: RUNS },
  'spec/hosts/bad-input.spec.ts': { subject: ['lib/connection', 'lib/inventory'] },
  'spec/hosts/readme.spec.ts': { subject: ['README.md', 'roles/program'] },
  'spec/hosts/two-networks.spec.ts': { subject: ['roles/domain/cluster-address', 'roles/domain/host-names'] },
  'spec/hosts/migration/applications.spec.ts': { subject: [...IN_PLACE, ...BLUE_GREEN] },
  'spec/hosts/power-failure.spec.ts': { subject: START, playbooks: ['start-cluster.ts'] },
  'spec/hosts/migration/estate.spec.ts': {
    subject: [...BACKUP, ...BLUE_GREEN],
    playbooks: ['backup.ts', 'restore.ts'],
  },
  'spec/hosts/rolling-faults.spec.ts': { subject: ROLLING },
  'spec/hosts/proxy-options.spec.ts': { subject: PROXIES },
  'spec/hosts/inter-node-tls.spec.ts': { subject: TLS },
  'spec/hosts/existing-cluster.spec.ts': {
    subject: [...BROKERS, 'roles/rabbit-adopt', ...playbooks('adopt')],
  },
  'spec/hosts/trixie.spec.ts': { subject: BROKERS },
  'spec/hosts/new-hosts.spec.ts': { subject: MEMBERS },
  'spec/hosts/chores.spec.ts': { subject: [...BROKERS, 'roles/rabbit-leftovers'] },
  'spec/hosts/old-defaults.spec.ts': { subject: [...BROKERS, ...PROXIES, ...ROLLING] },
  'spec/hosts/broker-life.spec.ts': { subject: BROKERS },
  'spec/hosts/broker-sources.spec.ts': { subject: INSTALL },
  'spec/hosts/rpm.spec.ts': { subject: [...INSTALL, 'lib/tasks/packages'] },
  'spec/hosts/first-boot.spec.ts': { subject: [...INSTALL, ...JOIN] },
  'spec/hosts/new-project.spec.ts': { subject: [...BROKERS, 'roles/program'] },
  'spec/hosts/defaults/raising.spec.ts': { subject: [...BROKERS, ...PROXIES] },
  'spec/hosts/defaults/client-network.spec.ts': { subject: PROXIES },
  'spec/hosts/defaults/own-policies.spec.ts': { subject: POLICIES },
  'spec/hosts/fronts.spec.ts': { subject: PROXIES },
  'spec/hosts/proxy-health.spec.ts': { subject: PROXIES },
  'spec/hosts/https.spec.ts': { subject: TLS },
  'spec/hosts/tls-guide.spec.ts': { subject: [...TLS, ...PROXIES] },
  'spec/hosts/upstream-defaults.spec.ts': { subject: BROKERS },
  'spec/hosts/platform/cloud-init.spec.ts': { subject: ['roles/domain/host-names'] },
  'spec/hosts/khepri.spec.ts': { subject: BROKERS },
  'spec/hosts/states/states.spec.ts': { subject: [...STATUS, ...START] },
  'spec/hosts/watchdog/watchdog.spec.ts': { subject: ['roles/rabbit-config/failover'] },
  'spec/hosts/redundancy.spec.ts': { subject: [...MEMBERS, ...STATUS] },
  'spec/hosts/new-queues.spec.ts': { subject: POLICIES },
  'spec/hosts/interruptions/open-ports.spec.ts': { subject: FIREWALL },
  'spec/hosts/platform/tarball.spec.ts': { subject: [...INSTALL, ...FIREWALL] },
  'spec/hosts/platform/inventory-lines.spec.ts': {
    subject: ['roles/domain/platforms', 'roles/domain/firewall'],
  },
  'spec/hosts/platform/firewalls.spec.ts': { subject: FIREWALL },
  'spec/hosts/install.spec.ts': { subject: ['lib/launch'] },
  'spec/hosts/lab.spec.ts': { subject: ['lib/extras/lab'] },
  'spec/hosts/templates/zones.spec.ts': { subject: TEMPLATES },
  'spec/hosts/postgres-guide.spec.ts': { subject: ['lib/extras/postgres'] },
  'spec/hosts/containers.spec.ts': { subject: ['lib/connection'] },
  'spec/hosts/compose/compose.spec.ts': { subject: ['lib/tasks/compose'] },
  'spec/hosts/compose/compose-newest.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/compose/compose-rolling.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/compose/compose-rolling-newest.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/compose/compose-proxies.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/compose/compose-proxies-newest.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/compose/compose-containerd.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/compose/compose-newest-containerd.spec.ts': { subject: ['lib/tasks/compose'], isLong: true },
  'spec/hosts/vm/vm.spec.ts': {
    subject: SELINUX,
    isKept: true,
    isLong: true,
  },
  'spec/hosts/migration/blue-green-large.spec.ts': { subject: BLUE_GREEN, isKept: true, isLong: true },
  'spec/hosts/migration/in-place-large.spec.ts': { subject: IN_PLACE, isKept: true, isLong: true },
  'spec/hosts/interruptions/interruptions.spec.ts': { subject: [...MEMBERS, ...STATUS], isLong: true },
  'spec/hosts/walk.spec.ts': { subject: [...BROKERS, ...PROXIES, ...ROLLING], isLong: true },
  'spec/hosts/new-release/debian-same-hosts.spec.ts': { subject: [...IN_PLACE, ...INSTALL], isLong: true },
  'spec/hosts/new-release/debian-new-hosts.spec.ts': { subject: BLUE_GREEN, isLong: true },
  'spec/hosts/new-release/rejections.spec.ts': { subject: ['roles/domain/migration'], isLong: true },
  'spec/hosts/releases.spec.ts': {
    subject: ['roles/operations/rabbit-upgrade', ...playbooks('upgrade-rolling'), ...INSTALL],
    isLong: true,
  },
  'spec/hosts/platform-test/platform-bullseye.spec.ts': { subject: PLATFORM, isLong: true },
  'spec/hosts/platform-test/platform-bookworm.spec.ts': { subject: PLATFORM, isLong: true },
  'spec/hosts/platform-test/platform-trixie.spec.ts': { subject: PLATFORM, isLong: true },
  'spec/hosts/platform/rust-tools.spec.ts': { subject: TASKS, isLong: true },
  'spec/hosts/platform/shadow-tools.spec.ts': { subject: ['lib/tasks/accounts'], isLong: true },
  'spec/hosts/platform/proxy-sources.spec.ts': { subject: ['roles/domain/build'], isLong: true },
  'spec/hosts/platform/selinux-policy.spec.ts': { subject: ['roles/domain/firewall'], isLong: true },
};
