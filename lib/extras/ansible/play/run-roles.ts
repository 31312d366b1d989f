import { resolve } from 'node:path';
import { asWritten, type Written } from '../../../inventory/vars/as-written.ts';
import { mergeEnvironments } from '../../../model/environment.ts';
import type { RolesJob, RunnableRole } from '../run/jobs.ts';
import { Progress } from './progress.ts';
import type { RoleSearch } from './role-outline.ts';
import { runPlay } from './run-play.ts';
import { AnsibleSession } from './session.ts';
import { mapOf, type YamlWriter } from './yaml.ts';

/** One call of `ansibleRole`. */
export interface AnsibleRole extends RunnableRole, RoleSearch {
  readonly vars: Written;
  readonly varsFiles: readonly string[];
  readonly gatherFacts: boolean | undefined;
  /** A Jinja expression; or true if the engine has evaluated the condition for each host. */
  readonly condition: string | boolean;
  readonly become: boolean | string | undefined;
}

/** Runs adjacent roles in one `ansible-playbook`. */
export async function runRoles(job: RolesJob): Promise<void> {
  const { selected, hosts } = job;
  const session = new AnsibleSession(job.context, (yaml) => rolesSetup(job, yaml));
  const progress = new Progress(job, (role) =>
    role !== null && selected.includes(role) ? selected.indexOf(role) : undefined,
  );
  let unreachable = 0;
  const stop = await runPlay(session, {
    job,
    progress,
    order: {
      play: 0,
      removed: job.removedHosts,
      continuing: selected.includes(0) ? [] : hosts,
      hasStartTask: job.hasStartTask,
    },
    exclude: async (all) => all.filter((host) => !hosts.includes(host)),
    onLeave: job.leave,
    onUnreachable: () => maxFailPercentage(job, ++unreachable),
  }).finally(() => session.close());
  if (stop.type === 'exit')
    return progress.stop(hosts, stop.errors, `ansible-playbook has ended with ${stop.how}`);
  const stopped = hosts.filter((host) => stop.failed?.includes(host) && !progress.failed.includes(host));
  if (progress.failed.length > job.mayFail) job.halt(stopped);
  else
    progress.stop(
      stopped,
      stop.errors || 'a task with run_once or any_errors_fatal has failed on another host',
    );
  if (selected.includes(job.roles.length - 1)) return;
  for (const name of progress.finalHandlers)
    job.warn(
      `the handler "${name}" ran before the next typed role; Ansible would run it once, after the play's last role`,
    );
}

/** Unlike `maxFailed`, Ansible's limit does not count unreachable hosts. */
function maxFailPercentage({ mayFail, hosts }: RolesJob, unreachable: number): number | undefined {
  return mayFail < hosts.length ? (100 * (mayFail - unreachable + 0.5)) / hosts.length : undefined;
}

function rolesSetup(job: RolesJob, yaml: YamlWriter): object {
  // The engine joins only roles of one program.
  const roles = job.roles.map(({ foreign: external }) => external as AnsibleRole);
  const folders = [...new Set(roles.flatMap((role) => role.folders))];
  const document = mapOf({
    play: playOf(job, roles),
    playDefaults: { pairs: [...job.playDefaults] },
    roleDefaults: {
      pairs: job.hosts.map((host) => [
        host,
        { pairs: [...job.roleDefaults(host), ...environmentVars(job, host)] },
      ]),
    },
  });
  const basedir = resolve(job.context.inventory.playbookFolder ?? folders[0] ?? '.');
  const wants = (index = 0) => roles[index]?.gatherFacts;
  // A first role without facts may install Python, so facts are gathered only before the role that needs them.
  const late = wants(job.selected[0]) === false ? job.selected.filter((index) => wants(index) !== false) : [];
  const lateFacts = late.map((index) => ({ index, isExplicit: wants(index) === true }));
  return { lateFacts, folders, basedir, selected: job.selected, document: yaml.document(document) };
}

/** The variable that holds the play's `env`. Ansible quotes its values, so `$PATH` is replaced here. */
function environmentVars({ environments }: RolesJob, host: string): readonly (readonly [string, Written])[] {
  const env = environments?.get(host);
  if (env === undefined) return [];
  const defaults =
    'PATH' in env ? { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' } : {};
  return [['ts_play_environment', asWritten(mergeEnvironments(defaults, env))]];
}

function playOf(job: RolesJob, roles: readonly AnsibleRole[]): Written {
  const { strategy = 'linear', anyErrorsFatal, become, remoteUser } = job.keywords;
  const gathering = job.selected.map((index) => roles[index]?.gatherFacts);
  const limit = maxFailPercentage(job, 0);
  return mapOf({
    name: job.play,
    // One pattern, because some callbacks read only the first.
    hosts: job.playHosts.join(),
    // Only this strategy stops at a limit.
    strategy: limit !== undefined || anyErrorsFatal ? 'linear' : strategy,
    max_fail_percentage: limit,
    any_errors_fatal: anyErrorsFatal,
    gather_facts: gathering[0] === false ? false : gathering.find(Boolean),
    remote_user: remoteUser,
    environment: job.environments && { template: '{{ ts_play_environment }}' },
    ...becomeKeywords(become),
    vars_files: {
      items: [
        ...(job.varsFiles ?? []).map((choice) => ({
          items: choice.map((path) => ({ template: path || '/dev/null' })),
        })),
        ...roles.flatMap(({ varsFiles }) => varsFiles.map((template) => ({ template }))),
      ],
    },
    roles: { items: roles.map((role, index) => entryOf(role, job.roles[index])) },
  });
}

function entryOf(
  { name, vars, condition, become }: AnsibleRole,
  { tags = [], skippedHosts = [] }: Partial<RolesJob['roles'][number]> = {},
): Written {
  const when = condition === true ? `inventory_hostname not in ${JSON.stringify(skippedHosts)}` : condition;
  return mapOf({
    role: name,
    vars,
    tags: { items: tags },
    when: when ? { template: when } : undefined,
    ...becomeKeywords(become),
  });
}

function becomeKeywords(become: boolean | string | undefined): Readonly<Record<string, Written | undefined>> {
  return typeof become === 'string' ? { become: true, become_user: become } : { become };
}
