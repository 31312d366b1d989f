// @ts-check
// The first tier of every check and test: `quick` is plain `npm test`, `ci` includes `quick`, and `full` runs everything.
//
// A key is the name of a check, a spec file, or a directory with a final slash. The longest matching key applies.
// A row can move tests to another tier by a fragment of their full title, which includes the titles of their suites.
// The fragments of a directory apply to all its files, unless a longer key lists the same fragment. If several
// fragments match a test, the latest tier applies. A key or fragment that matches nothing fails the run.

/** @typedef {'quick' | 'ci' | 'full'} Tier */

/**
 * @typedef {object} Row
 * @property {Tier} tier the tier of the tests that no fragment matches
 * @property {readonly string[]} [quick] title fragments of the tests in this tier
 * @property {readonly string[]} [ci] title fragments of the tests in this tier
 * @property {readonly string[]} [full] title fragments of the tests in this tier
 * @property {readonly string[]} [playbooks] shipped playbooks that a host spec completes in its first tier; the runner verifies this
 * @property {boolean} [isLong] `hosts` and `all` omit this host spec, which takes very long or needs packages that change
 */

/** @type {Readonly<Record<string, Tier | Row>>} */
export const TIERS = {
  // Checks. The build of every tier checks the types, and `types` repeats that without the compiler's cache.
  'lint, format, floating promises': 'quick',
  'layers and cycles': 'quick',
  'unused files, exports and packages': 'ci',
  'generated files': 'ci',
  'types of scripts with @ts-check': 'ci',
  'types of code for browsers': 'ci',
  'Python, shell scripts and workflows': 'ci',
  'npm pack': 'ci',
  'content of the package': 'ci',
  'types resolve': 'ci',
  types: 'full',
  'API reference': 'full',
  'the newest Ansible': 'full',

  'spec/': { tier: 'ci', full: ['under bash --posix', 'under busybox sh'] },

  // The core and the roles. A quick test needs no root, and only the programs of a minimal Debian.
  'spec/inventory/': 'quick',
  'spec/inventory/properties.spec.ts': 'ci',
  'spec/journal/': 'quick',
  'spec/lint/': 'quick',
  'spec/model/': 'quick',
  'spec/model/arguments/all-types.spec.ts': 'ci',
  'spec/over-ssh.spec.ts': 'quick',
  'spec/playbooks.spec.ts': 'quick',
  'spec/roles/': 'quick',
  'spec/roles/domain/build/': 'ci',
  'spec/roles/domain/certificates/signature.spec.ts': 'ci',
  'spec/roles/domain/haproxy/server-state.spec.ts': { tier: 'quick', ci: ['can be used with python3'] },
  'spec/roles/domain/rabbitmq/erlang/modules.spec.ts': 'ci',
  'spec/roles/domain/rabbitmq/install/series-pin.spec.ts': 'ci',
  'spec/roles/domain/rabbitmq/writer/queue-versions.spec.ts': 'ci',
  'spec/roles/domain/shared-settings/gate.spec.ts': 'ci',
  'spec/roles/domain/shared-settings/partial-runs.spec.ts': {
    tier: 'full',
    ci: ['begins with a cluster in which the judge finds no fault', 'for erlang_cookie'],
  },
  'spec/roles/operations/rabbit-migrate/replace.spec.ts': 'ci',
  'spec/roles/rabbit-clients/own-ports.spec.ts': 'ci',
  'spec/roles/rabbit-clients/plain-ports.spec.ts': 'ci',
  'spec/roles/rabbit-config/rejoin.spec.ts': 'ci',
  'spec/roles/rabbit-leftovers/role.spec.ts': 'ci',
  'spec/roles/rabbit-leftovers/variables.spec.ts': {
    tier: 'full',
    ci: ['has the variables of all roles in site.ts', 'for erlang_cookie'],
  },
  'spec/run/': 'quick',
  'spec/run/predict/foresee.spec.ts': { tier: 'quick', ci: ['names the task that creates the user of'] },
  'spec/run/prepare/inherited-options.spec.ts': {
    tier: 'quick',
    ci: ['sends downloads and git through a proxy'],
  },
  'spec/run/schedule/hosts/lock.spec.ts': 'ci',
  'spec/run/schedule/relay-as.spec.ts': 'ci',
  'spec/run/sources.spec.ts': 'ci',
  'spec/run/support/': 'ci',
  'spec/run/support/table.spec.ts': { tier: 'full', ci: ['about state and'] },
  'spec/tasks/': 'quick',
  'spec/tasks/compose/scripts.spec.ts': 'ci',
  'spec/tasks/cron/cron.spec.ts': 'ci',
  'spec/tasks/files/file.spec.ts': { tier: 'quick', ci: ['sets owner and group', 'under busybox sh'] },
  'spec/tasks/git/git.spec.ts': {
    tier: 'full',
    ci: [
      'clones the default branch',
      'clones only an annotated tag (ansible#7340',
      'keeps an ignored file, also in a second run',
    ],
  },
  'spec/tasks/network/http.spec.ts': 'ci',
  'spec/tasks/new-paths.spec.ts': 'ci',
  'spec/tasks/options.spec.ts': 'ci',
  'spec/tasks/transfers/': 'ci',
  'spec/tasks/transfers/archive-merge.spec.ts': {
    tier: 'full',
    ci: [
      'are merged by default only in shared directories',
      'share a directory with the members of another archive',
      'are upgraded, rolled back and downgraded without touching other files',
      'are removed if only the previous archive had them, unless they were modified (sh)',
    ],
  },
  'spec/tasks/transfers/archive.spec.ts': {
    tier: 'full',
    ci: [
      'compares the stamp',
      'refuses to replace a directory that it did not unpack',
      'refuses a missing file or a wrong checksum before it contacts a host',
      'has a title with the file name',
      'unpacks, replaces the whole directory',
      'keeps set-id bits only for the owner and the group that the archive names',
      'needs force for files that were written',
      'with curl',
    ],
  },
  'spec/template/': 'quick',
  'spec/template/ansible/': 'ci',
  'spec/template/budget.spec.ts': 'ci',
  'spec/util/': 'quick',
  'spec/util/file-bytes.spec.ts': 'ci',
  'spec/util/sh-corpus.spec.ts': 'ci',

  // Compatibility: `ci` has each release's API and each stored format.
  'spec/compat/': 'ci',
  'spec/compat/all-types.spec.ts': {
    tier: 'full',
    ci: ['has a predicted change', '0a0234e4 with all task types'],
  },
  'spec/compat/compose.spec.ts': {
    tier: 'full',
    ci: ['0a0234e4 is updated by its stored plan', '0a0234e4 is rolled back after a failed update'],
  },
  'spec/compat/plan-of-types.spec.ts': {
    tier: 'full',
    ci: [
      'b3a84e82 with many task types is applied',
      'b3a84e82 with many task types is refused after a change of a secret',
      '5f4b7636 with many task types is applied',
    ],
  },
  'spec/compat/programs.spec.ts': { tier: 'full', ci: ['passes a strict type check', 'the program of'] },
  'spec/compat/stored.spec.ts': {
    tier: 'full',
    ci: [
      '53eb2831 has stored a plan is shown',
      '53eb2831 has stored a plan is applied',
      '53eb2831 has stored a journal',
      '53eb2831 has stored a failed run',
      '53eb2831 has stored cached facts',
      '53eb2831 has stored a plan is refused after a change of a command',
    ],
  },
  'spec/compat/strict.spec.ts': {
    tier: 'ci',
    full: ['for allowed-query', 'for unset-secret', 'for unused-extra-var', 'for incomplete-query'],
  },
  'spec/compat/undo.spec.ts': {
    tier: 'full',
    ci: [
      'undo of a run of the release 5f4b7636',
      'undo of a run of the release dc1be971',
      'undo of a run of the release eb4ee7d7',
      '5f4b7636 still reverts',
    ],
  },

  // Commands, extras and other slow specs: `ci` has a real run of each, and the tests of secret masking.
  'spec/cli/advised-commands.spec.ts': 'full',
  'spec/cli/guard.spec.ts': {
    tier: 'full',
    ci: [
      'while it is loading by process.exit(0)',
      "can't hide a failure in an exit listener",
      'during a run in a tasks function',
    ],
  },
  'spec/cli/init.spec.ts': { tier: 'full', ci: ['runs on this machine'] },
  'spec/cli/init/greeting.spec.ts': 'full',
  'spec/cli/init/template.spec.ts': {
    tier: 'full',
    ci: ['writes a project that passes --syntax-check and lint', 'keeps the passwords in a vault'],
  },
  'spec/cli/large-fleet.spec.ts': 'full',
  'spec/cli/mac-controller.spec.ts': 'full',
  'spec/cli/plan.spec.ts': {
    tier: 'full',
    ci: [
      'changes nothing, can be shown with its diffs',
      'is not applied to a host whose state has moved',
      'does not contain secrets',
    ],
  },
  'spec/cli/schema.spec.ts': 'full',
  'spec/connection/openssh.spec.ts': {
    tier: 'full',
    ci: [
      'takes the login user from ssh_config when nothing else sets one',
      'uses the program that the inventory names',
      'is used instead of ssh for a security key',
      'returns the exit code',
      'transfers any bytes',
      'logs in with a password',
      'reports a wrong password',
    ],
  },
  'spec/dev/new.spec.ts': { tier: 'ci', full: ['creates a task type'] },
  'spec/extras/ansible/judge.spec.ts': 'full',
  'spec/extras/ansible/modules.spec.ts': {
    tier: 'full',
    ci: [
      'refuses what it could not pass on',
      'changes a file once',
      'has no URL in its title',
      'keeps a secret out of events and of the output of the host',
      'predicts without a change',
    ],
  },
  'spec/extras/ansible/play/command.spec.ts': {
    tier: 'full',
    ci: [
      'takes its result and counts from Ansible',
      "masks Ansible's output and log",
      'masks a secret that the YAML result format would fold or quote',
      'masks no count of the recap',
      'prompts on a terminal',
      'gives callbacks the usual width',
    ],
  },
  'spec/extras/ansible/play/playbook.spec.ts': {
    tier: 'full',
    ci: [
      'shows no encrypted value in its output',
      'hides the values of an encrypted file of assignments',
      'hides a password that ends in a colon',
      'shares failed hosts with typed plays',
    ],
  },
  'spec/extras/ansible/play/role.spec.ts': {
    tier: 'full',
    ci: [
      'gets secrets, vault passwords and files',
      'gets the values of secrets through vars[name]',
      'refuses what is no name',
      'warns that become_user has no effect',
      'warns of a variable among its options',
    ],
  },
  'spec/extras/ansible/play/ssh.spec.ts': { tier: 'full', ci: ['gives raw and script a terminal'] },
  'spec/extras/ansible/play/twins.spec.ts': 'full',
  'spec/extras/temporal/attempts.spec.ts': {
    tier: 'full',
    ci: [
      'calls the function of withResult with the first result',
      'fails all hosts, but cleans up, if the result has a secret',
      'fails all hosts, but cleans up, if the result is encrypted for another worker',
    ],
  },
  'spec/extras/temporal/faults.spec.ts': {
    tier: 'full',
    ci: ['continues on another worker after one is killed'],
  },
  'spec/extras/temporal/handover.spec.ts': 'full',
  'spec/extras/temporal/histories.spec.ts': { tier: 'full', ci: ['histories of b3a84e82'] },
  'spec/extras/temporal/meaning.spec.ts': 'full',
  'spec/extras/temporal/restarts.spec.ts': 'full',
  'spec/extras/temporal/takeover-values.spec.ts': 'full',
  'spec/extras/temporal/undo.spec.ts': { tier: 'full', ci: ["uses the run's zones and connections"] },
  'spec/extras/temporal/use.spec.ts': {
    tier: 'full',
    ci: [
      'returns an id with --detach',
      'shows diffs and output to its user',
      'needs the vault password only on the workers',
      'sends no secret of the command line',
    ],
  },
  'spec/extras/temporal/versions.spec.ts': 'full',
  'spec/host/batch.spec.ts': { tier: 'ci', ci: ['under bash --posix', 'under busybox sh'] },
  'spec/load/toolchains.spec.ts': {
    tier: 'full',
    ci: ["runs a role's spec in node:test", 'is one instance for require and import in Node.js'],
  },
  'spec/oracle/oracle.spec.ts': { tier: 'ci', full: ['except for deliberate differences'] },
  'spec/oracle/role-precedence.spec.ts': 'full',
  'spec/packages.spec.ts': {
    tier: 'full',
    ci: [
      'runs in a playbook in TypeScript',
      'type-checks in a strict project with nodenext',
      'is refused when it needs an incompatible version',
    ],
  },
  'spec/runner/run.spec.ts': {
    tier: 'full',
    ci: [
      'fails if a spec',
      'repeats specs without hosts',
      'does not run a playbook',
      "keeps the hosts' logs",
    ],
  },
  'spec/saved-plan/other-version.spec.ts': {
    tier: 'full',
    ci: [
      'is applied, with a warning about the arguments that are functions',
      'is refused after a change of an argument',
      'is refused after a change of a secret',
      'may lack fields, but not have other values',
      'the plan of a ts-play for which the strings of encrypted files were Secret objects is applied',
    ],
  },
  'spec/shellcheck/scripts.spec.ts': {
    tier: 'full',
    ci: ['finds nothing in any template of the product', 'finds a fault in a template'],
  },
  'spec/undo/command.spec.ts': {
    tier: 'full',
    ci: ['takes the hosts from the journal', 'ends with the trash and the counts', 'needs no journal'],
  },
  'spec/undo/confirmed.spec.ts': {
    tier: 'full',
    ci: [
      'keeps changes after a new login',
      'reverts all, with the handlers',
      'reverts a file that gets a secret in a later task',
      'reverts at once if a task fails',
      'keeps the mode of a file to which a later run has added a secret',
    ],
  },
  'spec/undo/property.spec.ts': { tier: 'full', ci: ['with seed 1:', 'with seed 2:', 'with seed 4:'] },
  'spec/undo/restarts.spec.ts': {
    tier: 'full',
    ci: ['is repeated when confirmed reverts: restarted', 'is repeated by undo: restarted'],
  },
  'spec/undo/undo.spec.ts': {
    tier: 'full',
    ci: [
      'shows its changes, puts them back in reverse order',
      'refuses what has changed since',
      'writes nothing through a directory that has become a link',
      'refuses a damaged copy',
      'restore a rotated private key',
      'restore a crontab with a secret without printing it',
      'are private, cost a run without changes nothing',
      'keep no copy for a task with secret',
    ],
  },

  // Specs on real hosts start in this order. `site` compiles the proxies for later specs, and in `full`, `demo` saves its
  // cluster for them. The short specs of `ci` come last, so that both labs end at about the same time.
  'spec/hosts/site.spec.ts': {
    tier: 'ci',
    full: ['when they replace the old passwords'],
    playbooks: ['site.ts'],
  },
  'spec/hosts/templates/templates.spec.ts': {
    tier: 'full',
    ci: [
      'webapp changes nothing in a',
      'webapp serves the migrated database',
      'webapp deploys a second release',
      'webapp rolls a broken release back',
      'webapp returns to the first release',
      'webapp prunes old releases',
      'server sets up the administrator',
      'patch upgrades and reboots',
      'patch changes nothing in a rerun',
    ],
  },
  'spec/hosts/cluster/cluster.spec.ts': {
    tier: 'ci',
    playbooks: [
      'site.ts',
      'adopt.ts',
      'backup.ts',
      'restore.ts',
      'status.ts',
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
  'spec/hosts/migration/in-place.spec.ts': {
    tier: 'full',
    ci: [
      'while a blocker is not accepted',
      'and loses no message (run',
      'leaves nothing to do',
      'reach 4.x while clients work',
    ],
    playbooks: ['migrate-queues.ts', 'upgrade-rolling.ts'],
  },
  'spec/hosts/migration/blue-green.spec.ts': {
    tier: 'full',
    ci: [
      'goes back after a failure before the switch',
      'routes as the old cluster did',
      'leaves quorum queues',
    ],
    playbooks: ['blue-green.ts'],
  },
  'spec/hosts/demo.spec.ts': { tier: 'full', ci: ['boots a lab and builds the cluster'] },
  'spec/hosts/tasks/task-types.spec.ts': {
    tier: 'full',
    ci: [
      'keeps an ACL and an extended attribute',
      'archive keeps owner, mode and ACL',
      'sysctl wins against /etc/sysctl.conf',
      'alternative selects a choice',
      'user creates an account with all properties',
      'group keeps its members',
      'packages downgrades, and keeps the hold',
      'packageRepository replaces a pin for a shared server by its release',
      'packageFiles downgrades',
      'packageAutoremove names what it removes',
      'restart notices a service that dies',
      'hostname sets both names',
      'timezone replaces a copied zone',
      'authorizedKey mends a file',
      "cron takes over Ansible's job",
      'mount writes a line that works',
      'textBlock, iniSetting and replace keep',
      'git logs in with a password',
      'http checks the certificate',
      'fetchFile copies a file that has no size',
      'pip installs a file once',
      'fail the contract if',
      'creates a user as root, and continues as that user',
    ],
  },
  'spec/hosts/lock-outs.spec.ts': {
    tier: 'full',
    ci: ['take back a service, a job', 'revert a lock-out by sshd'],
  },
  'spec/hosts/interrupt.spec.ts': 'ci',
  'spec/hosts/handlers.spec.ts': 'ci',
  'spec/hosts/check-mode/check-mode.spec.ts': 'ci',
  'spec/hosts/scale.spec.ts': 'full',
  'spec/hosts/in-operation.spec.ts': 'full',
  'spec/hosts/lifecycle.spec.ts': 'full',
  'spec/hosts/prove.spec.ts': 'full',
  'spec/hosts/apply.spec.ts': 'full',
  'spec/hosts/bad-input.spec.ts': 'full',
  'spec/hosts/readme.spec.ts': 'full',
  'spec/hosts/migration/applications.spec.ts': 'full',
  'spec/hosts/power-failure.spec.ts': { tier: 'full', playbooks: ['start-cluster.ts'] },
  'spec/hosts/migration/estate.spec.ts': { tier: 'full', playbooks: ['backup.ts', 'restore.ts'] },
  'spec/hosts/rolling-faults.spec.ts': 'full',
  'spec/hosts/proxy-options.spec.ts': 'full',
  'spec/hosts/inter-node-tls.spec.ts': 'full',
  'spec/hosts/existing-cluster.spec.ts': 'full',
  'spec/hosts/trixie.spec.ts': 'full',
  'spec/hosts/new-hosts.spec.ts': 'full',
  'spec/hosts/chores.spec.ts': 'full',
  'spec/hosts/prove-brokers.spec.ts': 'full',
  'spec/hosts/broker-life.spec.ts': 'full',
  'spec/hosts/broker-sources.spec.ts': 'full',
  'spec/hosts/rpm.spec.ts': 'full',
  'spec/hosts/first-boot.spec.ts': 'full',
  'spec/hosts/fronts.spec.ts': 'full',
  'spec/hosts/proxy-health.spec.ts': 'full',
  'spec/hosts/https.spec.ts': 'full',
  'spec/hosts/upstream-defaults.spec.ts': 'full',
  'spec/hosts/khepri.spec.ts': 'full',
  'spec/hosts/redundancy.spec.ts': 'full',
  'spec/hosts/platform/tarball.spec.ts': 'full',
  'spec/hosts/platform/firewalls.spec.ts': 'full',
  'spec/hosts/install.spec.ts': 'full',
  'spec/hosts/lab.spec.ts': 'full',
  'spec/hosts/templates/zones.spec.ts': 'full',
  'spec/hosts/containers.spec.ts': 'full',
  'spec/hosts/compose/compose.spec.ts': 'full',
  'spec/hosts/vm/vm.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/migration/blue-green-large.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/migration/in-place-large.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/walk.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/new-release/debian-same-hosts.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/new-release/debian-new-hosts.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/new-release/rejections.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/releases.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/platform/rust-tools.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/platform/proxy-sources.spec.ts': { tier: 'full', isLong: true },
  'spec/hosts/platform/selinux-policy.spec.ts': { tier: 'full', isLong: true },
};
