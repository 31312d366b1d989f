import type { InventoryHost } from '../../../inventory/inventory.ts';
import { writtenHost, writtenVars } from '../../../inventory/vars/as-written.ts';
import type { ForeignJob } from '../../../model/foreign.ts';
import { asPlayError } from '../../../util/errors.ts';
import { currentVault } from '../../../vault/current.ts';
import { namedHost } from '../../prepare/hosts-of.ts';
import type { PlannedPlay } from '../../prepare/plan.ts';
import { type ForeignPlace, ForeignTasks } from './foreign-tasks.ts';
import { lentHost } from './lent-host.ts';

interface ForeignBatch extends ForeignPlace {
  readonly planned: PlannedPlay;
  /** The hosts that have something to do. */
  readonly chosen: readonly InventoryHost[];
  /** Whether `--start-at-task` omits some of their tasks. */
  readonly startsWithin: boolean;
}

/** Lets another program run adjacent roles. */
export async function runForeign(batch: ForeignBatch): Promise<void> {
  const { stages, hosts, running } = batch;
  const { signal } = running.options;
  const tasks = new ForeignTasks(batch);
  // The program does not tell of the tasks that it leaves out.
  running.tags.add(running.options.skipTags ?? []);
  const confirmed: InventoryHost[] = [];
  for (const host of batch.chosen) if (await isConfirmed(host, batch, tasks)) confirmed.push(host);
  try {
    if (confirmed.length > 0) await stages[0]?.foreign?.run(jobOf({ ...batch, chosen: confirmed }, tasks));
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { role: stages[0]?.role });
    if (error.kind === 'aborted' || signal?.aborted) throw error;
    for (const { name } of confirmed) hosts.drop(name, error);
  }
  signal?.throwIfAborted();
  for (const { name } of batch.chosen) tasks.finish(name);
}

/** Nobody knows their changes in advance, so the question is about all of them. */
async function isConfirmed(host: InventoryHost, batch: ForeignBatch, tasks: ForeignTasks): Promise<boolean> {
  const { play, stages, running } = batch;
  const { confirm, check } = running.options;
  if (confirm === undefined || check) return true;
  const title = `all tasks of ${stages.map(({ role }) => role).join(', ')}`;
  const changes = [{ what: 'run' }];
  const proposal = {
    play,
    role: stages[0]?.role ?? '',
    host: host.name,
    task: title,
    changes,
    isRescue: false,
  };
  const answer = await confirm(proposal).catch((thrown: unknown) => asPlayError(thrown, 'failed'));
  if (answer === true) return true;
  if (answer !== false && answer.kind === 'aborted') throw answer;
  const outcome = answer ? { status: 'failed' as const, error: answer } : { status: 'skipped' as const };
  await tasks.begin(host, { host: host.name, role: 0, title, tags: [] }).end({ ...outcome, changes: [] });
  return false;
}

function jobOf(batch: ForeignBatch, tasks: ForeignTasks): ForeignJob {
  const { planned, chosen, stages, hosts, shells, running } = batch;
  const { options, emit } = running;
  const { inventory } = options;
  const { play } = planned;
  const all = new Map([...inventory.hosts.values(), ...planned.hosts].map((host) => [host.name, host]));
  const hostOf = (name: string) => all.get(name) ?? namedHost(name, inventory);
  return {
    play: planned.name,
    roles: stages.flatMap(({ foreign, tags = [] }) => (foreign ? { foreign, tags } : [])),
    hosts: chosen.map(({ name }) => name),
    playHosts: planned.hosts.map(({ name }) => name),
    failedHosts: hosts.failed,
    inventory: {
      hosts: new Map([...all].map(([name, host]) => [name, writtenHost(host)])),
      groups: inventory.groups,
      playbookFolder: inventory.playbookFolder,
    },
    extraVars: writtenVars(running.extra.vars),
    become: (play.become === true ? options.become || true : play.become) ?? options.become,
    user: options.user,
    strategy: play.strategy ?? 'linear',
    forks: hosts.forks,
    check: options.check ?? false,
    drift: options.drift ?? false,
    diff: options.diff ?? false,
    tags: options.tags ?? [],
    skipTags: options.skipTags ?? [],
    startAtTask: batch.startsWithin ? options.startAtTask : undefined,
    signal: options.signal,
    vaultPasswords,
    host: (name) => lentHost(hostOf(name), shells, running),
    begin: (task) => tasks.begin(hostOf(task.host), task),
    hide: (value) => running.redactor.learn(value),
    drop: (host, error) => hosts.drop(host, error),
    warn: (text, host) => emit({ type: 'warning', text, ...(host && { host }) }),
  };
}

/** One that can't be read is an error only where a file needs it. */
async function vaultPasswords(): Promise<readonly Buffer[]> {
  const results = await Promise.allSettled(
    currentVault().identities.map(async (identity) => {
      if (identity.isSlow?.()) await identity.load?.();
      return identity.password();
    }),
  );
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}
