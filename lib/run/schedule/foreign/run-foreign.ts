import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { asWritten, type Written, type WrittenVars } from '../../../inventory/vars/as-written.ts';
import type { ForeignJob, RolesJob } from '../../../model/foreign.ts';
import { withSecrets } from '../../../model/vars/values.ts';
import { asPlayError } from '../../../util/errors.ts';
import { foreignContext } from '../../prepare/foreign-context.ts';
import { foreignHost } from '../../prepare/hosts-of.ts';
import type { PlannedPlay } from '../../prepare/plan.ts';
import type { LaidOutStage } from '../layouts.ts';
import { type ForeignPlace, ForeignTasks } from './foreign-tasks.ts';

interface ForeignBatch extends Omit<ForeignPlace, 'roles'> {
  readonly laidOut: readonly LaidOutStage[];
  /** The hosts that have something to do. */
  readonly chosen: readonly InventoryHost[];
  /** Whether `--start-at-task` omits some of their tasks. */
  readonly startsWithin: boolean;
  /** How many more hosts may fail. */
  readonly mayFail: number;
}

/** Lets another program run adjacent roles. @returns the hosts that were stopped because too many others failed */
export async function runForeign(batch: ForeignBatch): Promise<ReadonlySet<string>> {
  const { laidOut, chosen, hosts, running } = batch;
  const { signal } = running.options;
  const roles = laidOut.map(({ stage }) => stage.role);
  const tasks = new ForeignTasks({ ...batch, roles });
  const confirmed = await tasks.confirm(
    chosen.map(({ name }) => name),
    roles.join(', '),
  );
  try {
    if (confirmed.length > 0) await laidOut[0]?.stage.foreign?.run(jobOf(batch, confirmed, tasks));
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { role: roles[0] });
    if (error.kind === 'aborted' || signal?.aborted) throw error;
    for (const name of confirmed) hosts.drop(name, error);
  }
  signal?.throwIfAborted();
  for (const { name } of chosen) tasks.finish(name);
  return tasks.halted;
}

function jobOf(batch: ForeignBatch, hosts: readonly string[], { job }: ForeignTasks): RolesJob {
  const { planned, laidOut, mayFail, running } = batch;
  const { play } = planned;
  const roles = planned.roles.flatMap(({ use: { foreign, tags } }) => {
    const laid = laidOut.find(({ stage }) => stage.foreign === foreign);
    const skippedHosts = laid ? hosts.filter((name) => !laid.tasks.get(name)?.length) : [];
    return foreign ? { foreign, tags: [...(play.tags ?? []), ...tags], skippedHosts } : [];
  });
  const defaults = Object.entries(play.vars?.properties ?? {}).flatMap(([name, schema]) =>
    'default' in schema ? [[name, asWritten(withSecrets(schema.default, schema))] as const] : [],
  );
  return {
    ...job,
    ...{ roles, hosts, mayFail },
    context: foreignContext(
      running.playbook,
      { ...running.options, forks: batch.hosts.forks },
      planned.hosts,
    ),
    play: planned.name,
    selected: laidOut.map(({ stage }) => roles.findIndex(({ foreign }) => foreign === stage.foreign)),
    playHosts: planned.hosts.map(({ name }) => name),
    removedHosts: [...(running.removed ?? []), ...batch.hosts.failed],
    hasStartTask: batch.startsWithin,
    keywords: play,
    playDefaults: new Map(defaults),
    roleDefaults: (name) => roleDefaults(foreignHost(name, running.options.inventory), planned, job.warn),
  };
}

/** In Ansible, each role sees the defaults of the play's other roles. That must stay true when one of them is ported. */
function roleDefaults(
  host: InventoryHost,
  { play, views }: PlannedPlay,
  warn: ForeignJob['warn'],
): WrittenVars {
  const scope = views.scope(
    host,
    play.roles?.filter(({ foreign, selfContained }) => !foreign && !selfContained),
  );
  const defaults = new Map<string, Written>();
  for (const name of Object.keys(scope.vars).filter((each) => !Object.hasOwn(host.vars, each))) {
    const { missing } = factBook().attempt(() => {
      const { value, template } = scope.entryOf(name) ?? { value: scope.vars[name], template: undefined };
      if (value !== undefined) defaults.set(name, asWritten(value, template));
    });
    if (missing)
      warn(
        `Ansible roles do not see ${name}, because the typed role that sets it has not read its facts yet`,
      );
  }
  return defaults;
}
