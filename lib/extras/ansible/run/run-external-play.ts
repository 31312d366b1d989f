import { type ExternalPlay, externalPlayOf } from '../../../model/external.ts';
import { externalHost } from '../../../run/prepare/hosts-of.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { Shells } from '../../../run/schedule/hosts/shells.ts';
import { PlayHosts } from '../../../run/schedule/play-hosts.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { asPlayError } from '../../../util/errors.ts';
import { ExternalTasks } from './external-tasks.ts';
import type { RunnablePlay } from './jobs.ts';

/**
 * Lets another program run one play of its playbook.
 * @param removed the hosts that later plays must not use; it is updated
 * @returns whether later plays may start
 */
export async function runExternalPlay(
  external: RunnablePlay,
  planned: PlannedPlay,
  running: Running,
  removed: Set<string>,
): Promise<boolean> {
  const { name: play } = planned;
  const { emit, options } = running;
  const position = running.omissions.position(planned, external.startNames);
  const place = {
    planned,
    running,
    roles: [...external.roles, 'tasks'],
    standIn: external.standIn,
    shells: new Shells(planned, running),
    hosts: new PlayHosts(play, [], running, 1),
  };
  const tasks = new ExternalTasks(place);
  let started: readonly string[] = [];
  const begin = (matched: readonly string[]) => {
    started = matched.filter((name) => !removed.has(name));
    const hosts = started.map((name) => externalHost(name, options.inventory));
    place.hosts = new PlayHosts(play, hosts, running, 1);
    emit({ type: 'play', play, hosts: started });
    return started;
  };
  const fail = (thrown: unknown) => {
    const error = asPlayError(thrown, 'failed');
    if (error.kind === 'aborted' || place.hosts.left.length === 0) running.stop(error);
    options.signal?.throwIfAborted();
    place.hosts.dropAll(error);
  };
  const start = async (matched: readonly string[]) =>
    (await tasks.confirm(begin(matched), play).catch(fail)) ?? [];
  running.tags.merge({ known: external.tags, hasSeenTasks: !external.hasIncludes });
  const isOmitted =
    (position === 'before' && !external.wholeRun) || isFinished(external, running, tasks.job.warn);
  if (isOmitted) begin(external.hosts);
  const job = { ...tasks.job, start, removedHosts: [...removed], hasStartTask: position === 'at' };
  const result = isOmitted ? undefined : await external.run(job).catch(fail);
  for (const name of started) tasks.finish(name);
  if (result) removed.clear();
  for (const name of [...(result?.failed ?? place.hosts.failed), ...tasks.halted]) removed.add(name);
  const unfinished = [...tasks.halted];
  const { failed } = place.hosts;
  const reason = failed.length > 0 ? `: ${failed.join(', ')} failed` : '';
  if (unfinished.length > 0)
    tasks.job.warn(`play "${play}" stops${reason}; hosts not finished: ${unfinished.join(', ')}`);
  emit({ type: 'play-end', play, ...(unfinished.length > 0 && { unfinished }) });
  return isOmitted || result?.isAborted === false;
}

/** For `resume`. Later plays may need the facts of earlier ones, so a playbook is skipped only if all its plays have finished. */
function isFinished(
  { file }: ExternalPlay,
  { playbook, options: { finished } }: Running,
  warn: (text: string) => void,
): boolean {
  if (finished === undefined) return false;
  const plays = playbook.plays.flatMap((play) => {
    const other = externalPlayOf(play);
    return other?.file === file ? { name: play.name, hosts: other.hosts } : [];
  });
  if (!plays.every(({ name, hosts }) => hosts.every((host) => finished(name, host, 'tasks')))) return false;
  const empty = plays.find(({ hosts }) => hosts.length === 0);
  if (empty)
    warn(
      `${file} runs again even if it has finished, because the hosts of its play "${empty.name}" are known only during a run`,
    );
  return empty === undefined;
}
