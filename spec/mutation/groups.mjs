// @ts-check
// The code that decides about deleting, restarting, refusing and exit codes, and its nearest specs without hosts, the fastest first.

/**
 * `FILE#one,other` stands for these functions of the file. A spec is named by its path in `spec/`, without `.spec.ts`.
 * @type {Readonly<Record<string, { readonly code: readonly string[], readonly specs: readonly string[] }>>}
 */
export const GROUPS = {
  files: {
    code: [
      'lib/tasks/files/directory.ts#validate,diff,apply',
      'lib/tasks/files/file.ts#diff',
      'lib/tasks/files/support/mounts.ts',
      'lib/tasks/transfers/archive.ts#validate,diff',
      'lib/tasks/transfers/tree/compare.ts#compare,removalsOf',
    ],
    specs: ['tasks/files/decisions', 'tasks/files/support/mounts', 'tasks/transfers/decisions'],
  },
  system: {
    code: [
      'lib/tasks/accounts/authorized-key.ts#validate,edited,diff',
      'lib/tasks/accounts/key-file.ts#isIgnoredBySshd',
      'lib/tasks/accounts/user.ts#diff,apply',
      'lib/tasks/git/git.ts#diff',
      'lib/tasks/mounts/mount.ts#validate,mountChanges,edited',
      'lib/tasks/packages/package.ts#diff,consequences',
    ],
    specs: [
      'tasks/accounts/decisions',
      'tasks/git/decisions',
      'tasks/mounts/decisions',
      'tasks/packages/decisions',
    ],
  },
  run: {
    code: [
      'lib/run/conclude.ts',
      'lib/run/tally.ts',
      'lib/run/converge/pending-handlers.ts',
      'lib/run/schedule/gates.ts',
      'lib/run/schedule/play-gates.ts',
      'lib/run/schedule/roll.ts',
    ],
    specs: [
      'run/exit-code',
      'run/converge/pending-handlers',
      'run/converge/before-wait',
      'run/converge/with-result',
      'run/schedule/roll-rules',
      'run/schedule/preflight',
      'run/schedule/roll',
    ],
  },
  temporal: {
    code: [
      'lib/extras/temporal/worker/once.ts',
      'lib/extras/temporal/worker/ties.ts',
      'lib/extras/temporal/workflow/waves.ts',
    ],
    specs: ['extras/temporal/once', 'extras/temporal/ties', 'extras/temporal/waves'],
  },
  plans: {
    code: ['lib/saved-plan/apply.ts#refusals,guard', 'lib/saved-plan/compare.ts'],
    specs: ['saved-plan/compare', 'saved-plan/apply'],
  },
  undo: {
    code: [
      'lib/undo/restore/rules/clones.ts',
      'lib/undo/restore/rules/consistent.ts',
      'lib/undo/restore/rules/feasible.ts',
      'lib/undo/restore/rules/rule.ts',
      'lib/undo/restore/rules/secrets.ts',
    ],
    specs: ['undo/rules/consistent', 'undo/rules/feasible', 'undo/rules/privacy'],
  },
  cluster: {
    code: [
      'roles/domain/rabbitmq/rules/classify.ts',
      'roles/domain/rabbitmq/rules/founding-node.ts#chooseFounder,preferred',
      'roles/domain/rabbitmq/rules/safety.ts',
      'roles/operations/rabbit-forget/index.ts',
      'roles/operations/rabbit-leave/reasons.ts',
    ],
    specs: [
      'roles/domain/rabbitmq/rules/classify',
      'roles/domain/rabbitmq/rules/founding-node',
      'roles/domain/rabbitmq/rules/safety',
      'roles/operations/rabbit-forget/choices',
      'roles/operations/rabbit-forget/node-called',
      'roles/operations/rabbit-forget/role',
      'roles/operations/rabbit-leave/reasons',
    ],
  },
  proxies: {
    code: ['roles/domain/rolling/brokers/last-server.ts', 'roles/haproxy-build/reload.ts'],
    specs: [
      'roles/domain/rolling/brokers/last-server',
      'roles/domain/rolling/brokers/switching',
      'roles/haproxy-build/handlers',
    ],
  },
  rolling: {
    code: [
      'roles/domain/rolling/sequence.ts',
      'roles/domain/rolling/proxies/rollout.ts',
      'roles/domain/rolling/brokers/phases.ts#brokerPhases,restartComponents,vipsHandedOver,resumeTasks,clientTests,safeToRestart',
      'roles/domain/rolling/brokers/operation-step.ts',
    ],
    specs: [
      'roles/domain/rolling/sequence',
      'roles/domain/rolling/brokers/phases',
      'roles/domain/rolling/brokers/operation-step',
      'roles/domain/rolling/proxies/rollout',
    ],
  },
  'shared-settings': {
    code: ['roles/domain/shared-settings/compare.ts'],
    specs: ['roles/domain/shared-settings/compare'],
  },
  migration: {
    code: [
      'roles/operations/rabbit-blue-green/back.ts',
      'roles/operations/rabbit-blue-green/proxies.ts#sidesOf',
      'roles/operations/rabbit-migrate/gates.ts',
    ],
    specs: [
      'roles/operations/rabbit-blue-green/back-steps',
      'roles/operations/rabbit-blue-green/back',
      'roles/operations/rabbit-migrate/role',
    ],
  },
};
