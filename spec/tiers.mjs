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
  'spec/journal/': 'quick',
  'spec/lint/': 'quick',
  'spec/model/': 'quick',
  'spec/over-ssh.spec.ts': 'quick',
  'spec/playbooks.spec.ts': 'quick',
  'spec/roles/': 'quick',
  'spec/run/': 'quick',
  'spec/tasks/': 'quick',
  'spec/template/': 'quick',
  'spec/util/': 'quick',
  'spec/roles/domain/build/': 'ci',
  'spec/roles/domain/shared-settings/partial-runs.spec.ts': 'ci',
  'spec/roles/rabbit-leftovers/variables.spec.ts': 'ci',
  'spec/run/support/': 'ci',
  'spec/tasks/git/git.spec.ts': 'ci',
  'spec/tasks/transfers/': 'ci',

  // Commands and extras.
  'spec/cli/large-fleet.spec.ts': { tier: 'ci', full: ["don't keep the tasks of all hosts in memory"] },
  'spec/cli/mac-controller.spec.ts': { tier: 'ci', full: ['runs an Ansible playbook'] },
  'spec/cli/plan.spec.ts': {
    tier: 'ci',
    full: [
      'is not applied to a host that somebody has already changed, or that has other variables',
      'fails a host to which another plan was applied',
      'is applied to all its hosts with a wider limit',
      'takes encrypted variables and the password file from the options of the plan',
    ],
  },
  'spec/dev/new.spec.ts': {
    tier: 'ci',
    full: ['creates a task type, a role and a playbook whose specs pass'],
  },
  'spec/extras/ansible/play/command.spec.ts': {
    tier: 'ci',
    full: [
      'masks a secret that the YAML result format would fold or quote',
      "prints Ansible's task list with --output ansible, and runs no task",
      "accepts /dev/null as the inventory, and prints Ansible's error only once",
      'reads the inventory once, shows additional callbacks, and uses the defaults of prompts without a terminal',
      'shows the question of a pause once in the output of Ansible',
      'accepts aliases and short options with an equals sign, and labels and counts results in check mode',
      'uses the last limit with a warning, and lists both hosts and tasks',
      'names an included role that does not exist',
      'suggests only the tags of the playbook for an unknown tag',
      'succeeds with an empty group, but not with a missing inventory',
      'runs a become_exe that has arguments',
      "uses Ansible's SSH connection for synchronize, and for become_flags with a password",
      'runs a module once if it exits with the code of a cache miss',
    ],
  },
  'spec/extras/ansible/play/playbook.spec.ts': {
    tier: 'ci',
    full: [
      'hides the values of an encrypted file of assignments',
      'hides a password that ends in a colon, and numbers in their canonical form',
      'warns in check mode of a real change by a task whose failure is ignored',
      'runs on localhost without an inventory',
      'has only the warnings of Ansible for duplicate keys and octal numbers',
      'starts at a task of a later play',
      'passes -v to Ansible',
      'warns when --role skips it, and when resume repeats it',
      'is not repeated by resume after it has finished',
      'omits failed hosts from ansible_play_hosts, except in a play with always',
      'ends the typed play with end_host and end_play',
      "gathers facts before the first role that needs them, and warns of a typed role's equal variable",
      'takes conditions and files of variables',
    ],
  },
  'spec/extras/ansible/play/role.spec.ts': {
    tier: 'ci',
    full: [
      'starts at a task, and asks once for each host',
      'gets the values of secrets through vars[name], and shows none',
      'warns of a lost connection, except while a task waits for the host',
    ],
  },
  'spec/extras/temporal/faults.spec.ts': {
    tier: 'ci',
    full: [
      'keeps the result of a slice that takes longer than the worker timeout',
      'ends while the first worker is frozen, which changes nothing when it continues',
      'lets a worker that is stopped finish its action, and leave the rest',
      'survives its client and the server, also if an action ends meanwhile',
      'lets a worker that is stopped leave a wait to the next one',
      'stops its scripts if it is terminated, and says why',
      'says who has cancelled it',
      'stops its scripts if',
      "stops its scripts if a user's worker with createActivities shuts down",
      "is cancelled with a user's workflow that calls runPlaybook",
    ],
  },
  'spec/extras/temporal/handover.spec.ts': {
    tier: 'ci',
    full: ['ends like a local run or with an unknown action, for the random playbook'],
  },
  'spec/extras/temporal/meaning.spec.ts': {
    tier: 'ci',
    full: [
      'shows a task with once that the tags exclude for only one host',
      'changes no host if more than maxFailed are unreachable, and starts no slice after too many failures',
      'continues without an unreachable host, omits it from ansible_play_hosts, and stops at a failure',
      'predicts in check mode what earlier plays would have made',
      'can be rolled back completely after its workflow has continued as new',
    ],
  },
  'spec/extras/temporal/restarts.spec.ts': {
    tier: 'ci',
    full: [
      'keeps a shared variable and a large file intact on one worker',
      "warns if the first worker's inventory lists fewer hosts than the client's",
      'leaves all slices to the worker whose process id the run has',
    ],
  },
  'spec/extras/temporal/takeover-values.spec.ts': {
    tier: 'ci',
    full: [
      'is the same timestamp on two workers, and after their restart',
      "is a program's first output after a restart",
      "warns of the client's variable that only a task with facts uses",
      'is the same ansible_date_time in all steps',
      'keeps the run on one of two workers if it is random',
      'is the same timestamp after a restart during runPlaybook',
    ],
  },
  'spec/extras/temporal/undo.spec.ts': {
    tier: 'ci',
    full: [
      'rolls back an attached run from a program in another directory',
      'does not select an older run instead of a detached run',
      'covers the hosts that changed after the client got',
      'covers the changes of a lost worker after',
      'contacts a zone directly only on request',
    ],
  },
  'spec/extras/temporal/use.spec.ts': {
    tier: 'ci',
    full: [
      'delegates to the default zone if the limit selects only another zone',
      'says what to type if the server or a worker is missing, and leaves no run behind',
      'needs the vault password only on the workers',
      'has a worker refuse other code, other sources, and what is not its own',
      'checks for drift with the schedule of the manual',
      'has an activity for the workflow of the manual',
    ],
  },
  'spec/extras/temporal/versions.spec.ts': {
    tier: 'ci',
    full: [
      'keeps its release during a pull, and the next run has the new one',
      'sends no source that others have changed during a task on the worker',
      'has large variables once, not in each part',
      'deploys no outdated build after a handover to',
      'sends what the run has built before a restart, instead of the copy in its snapshot',
      'fails if no worker has its files, and names the unfinished hosts',
      'waits for a worker with its code, says so, and continues there',
    ],
  },
  'spec/oracle/oracle.spec.ts': { tier: 'ci', full: ['except for deliberate differences'] },

  // Specs on real hosts start in this order. `site` compiles the proxies, and `demo` saves the cluster, for later specs.
  // Short specs come last, so that both labs end at about the same time.
  'spec/hosts/site.spec.ts': { tier: 'ci', playbooks: ['site.ts'] },
  'spec/hosts/tasks/task-types.spec.ts': 'ci',
  'spec/hosts/demo.spec.ts': { tier: 'ci', playbooks: ['adopt.ts'] },
  'spec/hosts/scale.spec.ts': { tier: 'ci', playbooks: ['scale-out.ts', 'scale-in.ts', 'restore.ts'] },
  'spec/hosts/migration/in-place.spec.ts': {
    tier: 'ci',
    playbooks: ['migrate-queues.ts', 'upgrade-rolling.ts'],
  },
  'spec/hosts/in-operation.spec.ts': { tier: 'ci', playbooks: ['site.ts', 'status.ts', 'start-cluster.ts'] },
  'spec/hosts/migration/blue-green.spec.ts': { tier: 'ci', playbooks: ['blue-green.ts'] },
  'spec/hosts/lifecycle.spec.ts': {
    tier: 'ci',
    playbooks: [
      'stop-cluster.ts',
      'start-cluster.ts',
      'restore.ts',
      'restart-rolling.ts',
      'drain.ts',
      'undrain.ts',
      'forget-node.ts',
      'backup.ts',
      'reboot-rolling.ts',
    ],
  },
  'spec/hosts/templates/templates.spec.ts': 'ci',
  'spec/hosts/prove.spec.ts': { tier: 'ci', playbooks: ['prove.ts'] },
  'spec/hosts/lock-outs.spec.ts': {
    tier: 'ci',
    full: [
      'revert a lock-out by a task that restarts sshd',
      'revert a lock-out by PAM',
      'revert a lock-out by an address',
      'revert if the link is cut, and tell when it is back',
      'revert a lock-out by its start',
      'with firewalld revert a lock-out',
      'restore its rules if the login after an undo fails',
    ],
  },
  'spec/hosts/apply.spec.ts': 'ci',
  'spec/hosts/bad-input.spec.ts': 'ci',
  'spec/hosts/check-mode/check-mode.spec.ts': 'ci',
  'spec/hosts/interrupt.spec.ts': 'ci',
  'spec/hosts/handlers.spec.ts': 'ci',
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
