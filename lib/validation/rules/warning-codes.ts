// The table of all warning codes, from which docs/reference/warnings.md is generated. Temporal's workflow code may import it.

interface Warning {
  readonly cause: string;
}

/** A likely mistake, which is an error unless the playbook declares its intent. */
interface Rule extends Warning {
  /** How to declare what is intended. */
  readonly declaration: string;
}

const RULES = {
  'incomplete-query': {
    cause:
      'A query or a template needs a fact of a host that is unreachable or whose fact cannot be read, or a step queries its `hosts` after the play has lost a host.',
    declaration:
      "if hosts may be missing, write query(hosts, fact, { allow: ['incomplete-query'] }), or give the play, role or gate allow: ['incomplete-query']",
  },
  'unknown-group': {
    cause: '`group()` gets a name that the inventory does not have.',
    declaration: "if the group is optional, give the play, role or gate allow: ['unknown-group']",
  },
  'unset-secret': {
    cause: "A selected task uses an unset variable with the default `secret('')`.",
    declaration:
      "if the secret may be empty, set the variable to '', or give the play or role allow: ['unset-secret']",
  },
  'early-error': {
    cause: 'A step has an error before the run, but may read a value that earlier code sets.',
    declaration:
      "if earlier code sets a value that the step reads, use a handoff, or give the play or role allow: ['early-error']",
  },
  'temporal-values': {
    cause: 'A task or a variable differs between the client and a Temporal worker.',
    declaration:
      "pass a value such as a version or a timestamp with -e; if it may differ, give the play or role allow: ['temporal-values']",
  },
  'misspelled-tag': {
    cause: 'A task is about to run, and its tag differs only by a typo from an unknown tag in `--skip-tags`.',
    declaration: "if they are different tags, give the play or role allow: ['misspelled-tag']",
  },
  'failed-play': {
    cause:
      'Every host of a play, or of a batch without `maxFailed`, has failed or is unreachable, and more plays follow.',
    declaration: "if later plays do not depend on this play, give it allow: ['failed-play']",
  },
  'failed-fact': {
    cause: 'The script of a custom fact ends with an exit code that the fact does not handle.',
    declaration: "if the exit code is expected, list it in the fact's exitCodes",
  },
  'missing-key': {
    cause: 'Code reads a key that the default of a map has and its value lacks.',
    declaration: "set the key, or give the play or role allow: ['missing-key'] if the key is optional",
  },
  'guessed-mode': {
    cause:
      'A task without `mode` writes a private key, a secret or a credential to a world-readable file, or a value that may not be secret to a new file.',
    declaration: 'give the task a mode',
  },
  'lock-out': {
    cause: 'A new login to the host fails after a change.',
    declaration:
      "to change how you log in, put the tasks in confirmed({ login: { … }, tasks }) with the new user, port or key; to close this login on purpose, give the play or role allow: ['lock-out']",
  },
  'failed-turn': {
    cause: 'A task with `oneAtATime` would start after a failure with the same lock on another host.',
    declaration: "if the other hosts may continue, give the play or role allow: ['failed-turn']",
  },
  'change-after-failure': {
    cause: 'A host would continue a play with `anyErrorsFatal` after another host has failed.',
    declaration: "if the other hosts must finish, give the play or role allow: ['change-after-failure']",
  },
  'failed-host-later': {
    cause:
      'With `serial`, a host that has failed in the play goes first, and would take over a task with `once`.',
    declaration: "if the order must not change, give the play or role allow: ['failed-host-later']",
  },
  'empty-result': {
    cause: 'A follow-up task is built from the output of a command that its guard has skipped.',
    declaration: "if the output may be empty, give the play or role allow: ['empty-result']",
  },
  'repeated-once': {
    cause: '`resume` would repeat an action with `once` that has succeeded. It skips the action if it can.',
    declaration: "if the task may run again, give the play or role allow: ['repeated-once']",
  },
  'reverted-play': {
    cause: '`resume` would skip a play that a play with `always` may have reverted.',
    declaration:
      "list the plays to repeat in the play with always: reverts: ['NAME'], or reverts: [] for none",
  },
  'role-dependency': {
    cause: 'The `meta/main.yml` of a typed role has a dependency that the playbook does not run.',
    declaration:
      "add it to the play's roles, before the role; if something else does its work, give the play or role allow: ['role-dependency']",
  },
  'unseen-variable': {
    cause:
      'A typed task or template reads a variable that an earlier Ansible role or play may set with `set_fact`, `register` or `include_vars`.',
    declaration:
      "set it only in the inventory; if the task does not need that value, give the play or role allow: ['unseen-variable']",
  },
  'unconfirmed-removal': {
    cause:
      'A `pruned` block would remove more resources of one kind than `maxRemoved` permits, or resources of another inventory host. `allow` does not lift a `maxRemoved` that the block sets.',
    declaration:
      "if that is intended, add --confirm-removal with the block's name, apply a plan that shows it, or give the play or role allow: ['unconfirmed-removal']",
  },
  'script-quoting': {
    cause: 'A value in a script may be executed as code or quoted incorrectly.',
    declaration: "if the value is meant as written, give the play or role allow: ['script-quoting']",
  },
  'resume-skips-change': {
    cause: 'A resumed run would skip a task that needs a change.',
    declaration:
      "run the playbook again instead of resuming it; if the task may stay as it is, give the play or role allow: ['resume-skips-change']",
  },
  'daemon-reload-failed': {
    cause: 'systemd could not be reloaded after a unit file changed.',
    declaration:
      "repair systemd, and run the reload that ts-play pending-handlers lists; if systemd may keep the old unit, give the play or role allow: ['daemon-reload-failed']",
  },
  'ignored-sudoers': {
    cause: 'sudo would ignore a file in `/etc/sudoers.d` because of its name.',
    declaration: "rename the file; if sudo must ignore it, give the play or role allow: ['ignored-sudoers']",
  },
  'unmatched-bounds': {
    cause: 'The pattern `after` or `before` of a `replace` does not match.',
    declaration:
      "correct the pattern; if the file may lack that part, give the play or role allow: ['unmatched-bounds']",
  },
  'old-package-lists': {
    cause: '`packageUpgrade` finds package lists that are missing or older than a week.',
    declaration:
      "add packageLists() before packageUpgrade(); to use the old lists, give the play or role allow: ['old-package-lists']",
  },
  'empty-volume': {
    cause: 'A service of `compose` would get a new, empty volume in place of the one with its data.',
    declaration: "if the service must start without its data, give the play or role allow: ['empty-volume']",
  },
  'unexpanded-variable': {
    cause: 'A value in `env` refers to another environment variable, which is not expanded.',
    declaration: "if the text is meant as written, give the play or role allow: ['unexpanded-variable']",
  },
  'undefined-in-text': {
    cause: 'A task has the word `undefined`, which comes from an unset value.',
    declaration: "if the word is intended, give the play or role allow: ['undefined-in-text']",
  },
  'jinja-in-text': {
    cause: 'A TypeScript string names a variable in Jinja syntax, which is not evaluated.',
    declaration: "if another program evaluates the braces, give the play or role allow: ['jinja-in-text']",
  },
  'source-text': {
    cause: 'A string or a number in the source of the playbook is not what it looks like.',
    declaration: "if it is intended, give a play or role allow: ['source-text']",
  },
  'variable-value': {
    cause:
      'A variable that the playbook uses is not what it looks like, such as the number `1.10` or the text `false`, or its text does not fit the type of the value that it replaces.',
    declaration: "if the value is intended, give a play or role allow: ['variable-value']",
  },
  'compared-secret': {
    cause: 'Code compares a secret with a string.',
    declaration: "if the comparison is about another value, give the play or role allow: ['compared-secret']",
  },
  'unknown-key': {
    cause: 'A task, role or play has a key that ts-play does not know.',
    declaration: "if the key is data of your own, give the play or role allow: ['unknown-key']",
  },
  'ignored-vars-file': {
    cause:
      'A file or directory seems to be meant for `group_vars` or `host_vars`, but the inventory ignores it.',
    declaration: "if it is not meant for this inventory, give a play allow: ['ignored-vars-file']",
  },
  'secret-argument': {
    cause: 'A secret is an argument of a program, where every user of the host can read it.',
    declaration: "if the users of the host may see it, give the play or role allow: ['secret-argument']",
  },
  'ignored-login': {
    cause:
      "Ansible's `set_fact` or `include_vars` has changed the login of a host, and a typed task would use the inventory's login.",
    declaration:
      "if typed tasks are to use the inventory's login, give the play or role allow: ['ignored-login']",
  },
  'unused-extra-var': {
    cause: 'Nothing reads a `-e` variable, and its name is close to a known variable.',
    declaration: "if they are different variables, give a play allow: ['unused-extra-var']",
  },
  'unknown-variable': {
    cause:
      'A variable that nothing reads differs only by a typo from a variable of a role, or from an unset variable that `join` or JSON omits.',
    declaration: "if they are different variables, set both, or give a play allow: ['unknown-variable']",
  },
} satisfies Readonly<Record<string, Rule>>;

/** Rules whose declaration is more precise than `allow`, which therefore rejects them. */
const FIXED_RULES = {
  'failed-once': {
    cause: 'A task with `once` fails or does not run on the first host.',
    declaration: 'if the other hosts do not depend on the task, give it ignoreFailure: true',
  },
  'guessed-series': {
    cause: 'A merging `archive` without `series` would delete files of an earlier archive.',
    declaration: 'give the task a series to delete such files, or series: false to keep them',
  },
  'unset-compose-variable': {
    cause: 'A Compose file uses a variable that is not set.',
    declaration: 'set the variable, or give it a default in the Compose file',
  },
  'unprotected-retry-queue': {
    cause: 'Stopping the cluster may lose the messages of a retry queue.',
    declaration:
      'wait until the queues are empty, or accept the loss with -e rabbit_allow_lost_dead_letters=true',
  },
  'unusable-password': {
    cause:
      'The `password` of a `user` is a hash, is empty, has a line break, or conflicts with `passwordHash`.',
    declaration: 'give password one line of plain text, or use only passwordHash',
  },
  'unshared-result': {
    cause: 'The follow-up tasks of a task with `once` would run only for the first host.',
    declaration: 'write withResult(task, next, { shared: true }), or give the follow-up tasks once: true',
  },
  'other-playbook': {
    cause: 'The last run has failed without a change, and `undo` would roll back a run of another playbook.',
    declaration: 'to roll back that run, add it to your command',
  },
  'ported-role': {
    cause: 'Ansible loads a role that has an `index.ts` and no YAML tasks, and so skips its work.',
    declaration:
      'restore its tasks, or run it in a typed play and remove it from the YAML; if Ansible needs only its variables or handlers, put "- meta: noop" in its tasks/main.yml',
  },
  'failed-probe': {
    cause: 'The fact of a custom task type fails, or a custom fact cannot run its program.',
    declaration: "if the exit code is an answer, list it in the fact's exitCodes",
  },
} satisfies Readonly<Record<string, Rule>>;

/** Warnings that stop no run, but that `allow` silences. */
const ADVICE = {
  'missing-source': {
    cause: 'A source is missing, and an earlier task may create it. Otherwise its task fails.',
    declaration: "if an earlier task creates the source, give the play or role allow: ['missing-source']",
  },
  'traefik-changed-route': {
    cause: 'A rolling release changes the labels of a router, service or middleware of Traefik.',
    declaration:
      "if the route may be down during the release, give the play or role allow: ['traefik-changed-route']",
  },
  'traefik-no-retry': {
    cause: 'A rolling service behind Traefik has neither a retry nor a drain.',
    declaration:
      "if Traefik retries through other settings, give the play or role allow: ['traefik-no-retry']",
  },
} satisfies Readonly<Record<string, Rule>>;

/** Programs select warnings by their code, so a released code never changes. */
export const WARNING_CODES = {
  ...RULES,
  ...FIXED_RULES,
  ...ADVICE,
  ansible: { cause: 'Ansible or one of its modules reports a warning.' },
  arguments: { cause: 'A task has a doubtful argument or option.' },
  'connection-setting': { cause: 'A connection setting is unsupported or has no effect.' },
  deprecated: { cause: 'The project uses the former name of a variable.' },
  'gate-query': { cause: 'A failed gate could not read a fact of a host.' },
  'host-changed': {
    cause: 'Another run has changed a host that this run had only read, so this run starts again.',
  },
  'host-lease': { cause: 'The run waits for another run that is changing the host.' },
  'host-order': { cause: 'A play with `serial` begins with a host that has failed in that play.' },
  'host-pattern': { cause: 'A part of a host pattern matches no host.' },
  'incomplete-list': { cause: 'A list omits tasks or tags that are known only during a run.' },
  'invalid-for-run': { cause: 'A listing has succeeded, but a run would be rejected.' },
  inventory: { cause: 'An inventory source has content that is ignored or doubtful.' },
  journal: { cause: 'The journal of the run could not be written.' },
  'localhost-outside-limit': { cause: 'A play runs on `localhost` although `--limit` does not select it.' },
  'login-wait': { cause: 'The run waits for the first login to a host.' },
  'missing-output': { cause: 'Some output of a run on Temporal is unavailable.' },
  'orphaned-block': {
    cause:
      'A host has resources of a `pruned` block that its playbook no longer has. The run fails if one of them gives access and no task manages it.',
  },
  'orphaned-handler': {
    cause: '`drift` has found a pending handler that the playbook no longer has, so the next run would fail.',
  },
  'pending-handler': { cause: 'A handler stays pending, and this run may not be the one that must run it.' },
  'plan-comparison': { cause: '`apply` cannot compare a part of the run with the plan.' },
  'play-stopped': { cause: 'A play has stopped before all of its batches finished.' },
  'play-without-hosts': { cause: 'A play has no hosts.' },
  'play-without-tasks': { cause: 'A play has no roles, tasks or gates.' },
  'printed-secret': { cause: 'The playbook has printed a secret.' },
  reconnect: { cause: 'A connection was lost, and the run connects again.' },
  retry: { cause: 'A task has failed and is tried again.' },
  role: { cause: 'A role has called `warn`.' },
  'rollback-timer': { cause: 'The host has a rollback timer from an earlier run.' },
  'run-refused': { cause: 'A gate has rejected the run before its first change.' },
  'run-stopped': { cause: 'The run stops without starting its remaining plays.' },
  'secret-as-text': { cause: 'Code converts a secret to a string, which gives `***`.' },
  'stale-types': { cause: 'The generated types of the variables are outdated.' },
  task: { cause: 'A task type reports something about the state of the host.' },
  'task-order': { cause: 'A task reverts an earlier task.' },
  'task-result': { cause: 'The function of `withResult` uses the result in a doubtful way.' },
  'temporal-detached': { cause: 'The client has stopped following a run that continues on Temporal.' },
  'temporal-inventory': { cause: 'The inventory of a worker lacks hosts with which the run has started.' },
  'temporal-parallelism': { cause: 'A play cannot be divided among workers.' },
  'temporal-takeover': { cause: 'A worker continues the hosts of a worker that has stopped.' },
  'temporal-waiting': { cause: 'The run waits for a worker or for the Temporal server.' },
  'temporary-state': { cause: 'The run has stopped while a host was in a temporary state.' },
  'unchecked-step': { cause: 'A step fails before the run, but an earlier task may resolve the error.' },
  'undo-record': { cause: 'A change cannot be recorded or protected for a rollback.' },
  'unknown-start-task': { cause: 'No task matches `--start-at-task`.' },
  'unknown-tag': { cause: 'No task has a tag that `--tags` or `--skip-tags` names.' },
  'unreachable-not-fatal': { cause: 'A play continues although a host is unreachable.' },
  'unread-variable': { cause: 'Nothing reads a `-e` variable.' },
  'unseen-follow-up': { cause: '`--tags` has left out a `withResult` with unknown follow-up tasks.' },
  'waiting-for-lock': { cause: 'The run waits for a lock that another run holds.' },
  'wrong-expectation': { cause: 'The function `expects` of a task type has accepted a wrong state.' },
} satisfies Readonly<Record<string, Warning | Rule>>;

/** The code of any warning. */
export type WarningCode = keyof typeof WARNING_CODES;

/** The code of a rule. A run that breaks a rule stops. */
export type StrictCode = keyof typeof RULES | keyof typeof FIXED_RULES;

export function isStrictCode(code: unknown): code is StrictCode {
  return typeof code === 'string' && (Object.hasOwn(RULES, code) || Object.hasOwn(FIXED_RULES, code));
}

/** A code that `allow` accepts. */
export type AllowedCode = keyof typeof RULES | keyof typeof ADVICE;

export function isAllowedCode(code: unknown): code is AllowedCode {
  return typeof code === 'string' && (Object.hasOwn(RULES, code) || Object.hasOwn(ADVICE, code));
}

/** Whether a rule applies. @param owner the step, play or gate that breaks the rule */
export function isFatal(
  code: StrictCode,
  owner?: { readonly allow?: readonly WarningCode[] | undefined },
): boolean {
  return !owner?.allow?.includes(code);
}

/** The text of a warning, followed by the declaration that removes it. */
export function withDeclaration(text: string, code: WarningCode): string {
  const row = WARNING_CODES[code];
  return 'declaration' in row ? `${text}; ${row.declaration}` : text;
}
