import { FINISHED } from '../../../features/resume/finished.ts';
import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { asWritten, type Written, type WrittenVars } from '../../../inventory/vars/as-written.ts';
import { externalHost } from '../../../run/prepare/hosts-of.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { playEnvironment } from '../../../run/prepare/play-environment.ts';
import type { Shells } from '../../../run/schedule/hosts/shells.ts';
import type { LaidOutStep, PlayBatch } from '../../../run/schedule/play-batch.ts';
import { asPlayError } from '../../../util/errors.ts';
import { withSecrets } from '../../../validation/schema/values.ts';
import { playFiles } from '../../../variables/play-files.ts';
import { externalContext } from './external-context.ts';
import { ExternalTasks } from './external-tasks.ts';
import type { ExternalJob, RolesJob, RunnableRole } from './jobs.ts';

/** Lets another program run adjacent roles. @returns its hosts; the other hosts only report their stand-ins as skipped */
export async function runExternal(
  laidOut: readonly LaidOutStep[],
  shells: Shells,
  batch: PlayBatch,
): Promise<ReadonlySet<string>> {
  const { planned, hosts, running, mayFail } = batch;
  const { signal } = running.options;
  const omissions = (host: string) =>
    laidOut.flatMap(({ plannedStep, tasks, whyOmitted }) =>
      (tasks.get(host) ?? []).filter(plannedStep.selected).map((task) => whyOmitted(host, task)),
    );
  const chosen = hosts.left.map(({ name }) => name).filter((host) => omissions(host).includes(undefined));
  const [standIn] = laidOut.flatMap(({ tasks }) => tasks.get(chosen[0] ?? '') ?? []);
  if (standIn === undefined) return new Set();
  const hasStartTask = chosen.flatMap(omissions).some((why) => why !== undefined && why !== FINISHED);
  const roles = laidOut.map(({ plannedStep }) => plannedStep.role);
  const tasks = new ExternalTasks({ planned, roles, standIn, hosts, shells, running });
  const confirmed = await tasks.confirm(chosen, roles.join(', '));
  const removedHosts = [...(running.removed ?? []), ...hosts.failed];
  const ended: string[] = [];
  const leave: RolesJob['leave'] = (names, endsPlay) => {
    ended.push(...(names ?? hosts.left.map(({ name }) => name)));
    batch.endsPlay ||= endsPlay;
  };
  const job = { ...tasks.job, leave, hosts: confirmed, removedHosts, mayFail, hasStartTask };
  try {
    const role = laidOut[0]?.plannedStep.use?.foreign as RunnableRole;
    if (confirmed.length > 0) await role.run(withRoles(job, laidOut, batch));
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { role: roles[0] });
    if (error.kind === 'aborted' || signal?.aborted) throw error;
    for (const name of confirmed) hosts.drop(name, error);
  }
  signal?.throwIfAborted();
  for (const name of chosen) tasks.finish(name);
  for (const name of tasks.halted) batch.unfinished.add(name);
  for (const name of ended) hosts.finish(name);
  return new Set(chosen);
}

function withRoles(
  job: ExternalJob & Pick<RolesJob, 'hosts' | 'mayFail' | 'leave'>,
  laidOut: readonly LaidOutStep[],
  { planned, running, hosts: { forks } }: PlayBatch,
): RolesJob {
  const { play } = planned;
  const { inventory } = running.options;
  const roles = planned.roles.flatMap(({ use: { foreign: external, tags } }) => {
    const laid = laidOut.find(({ plannedStep }) => plannedStep.use?.foreign === external);
    const skippedHosts = laid ? job.hosts.filter((name) => !laid.tasks.get(name)?.length) : [];
    return external ? { foreign: external, tags: [...(play.tags ?? []), ...tags], skippedHosts } : [];
  });
  const defaults = Object.entries(play.vars?.properties ?? {}).flatMap(([name, schema]) =>
    'default' in schema ? [[name, asWritten(withSecrets(schema.default, schema))] as const] : [],
  );
  return {
    ...job,
    roles,
    context: externalContext(running.playbook, { ...running.options, forks }, planned.hosts),
    play: planned.name,
    selected: laidOut.map(({ plannedStep }) =>
      roles.findIndex(({ foreign: external }) => external === plannedStep.use?.foreign),
    ),
    playHosts: planned.hosts.map(({ name }) => name),
    keywords: play,
    varsFiles: playFiles(play)?.files?.vars,
    environments:
      play.env &&
      new Map(job.hosts.map((name) => [name, playEnvironment(planned, externalHost(name, inventory)) ?? {}])),
    playDefaults: new Map(defaults),
    roleDefaults: (name) =>
      roleDefaults(externalHost(name, inventory), planned, job.warn, inventory.playbookFolder),
  };
}

/** In Ansible, each role sees the defaults of the play's other roles. That must stay true when one of them is ported. */
function roleDefaults(
  host: InventoryHost,
  { play, views }: PlannedPlay,
  warn: ExternalJob['warn'],
  playbookFolder: string | undefined,
): WrittenVars {
  const scope = views.scope(host, {
    roles: play.roles?.filter(({ foreign: external, selfContained }) => !external && !selfContained) ?? [],
  });
  const defaults = new Map<string, Written>();
  for (const name of Object.keys(scope.vars).filter((each) => !Object.hasOwn(host.vars, each))) {
    const { missing } = factBook().attempt(() => {
      const { value, template } = scope.entryOf(name) ?? { value: scope.vars[name], template: undefined };
      if (value !== undefined) defaults.set(name, asWritten(value, template));
    });
    if (missing && play.roles?.some(({ foreign: external }) => external?.mayRead?.(name, playbookFolder)))
      warn(
        `Ansible roles do not see ${name}, because the typed role that sets it has not read its facts yet`,
      );
  }
  return defaults;
}
