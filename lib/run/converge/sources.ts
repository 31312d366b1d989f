// A task ships what earlier tasks have built on the controller.
import { existsSync } from 'node:fs';
import { PlayError } from '../../util/errors.ts';
import type { HostSources } from '../sources/host-sources.ts';
import { failed } from './failures.ts';
import type { Outcome } from './outcome.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

type Work = () => Promise<Outcome>;

/** Records what a task may have written on the controller. */
export function recordWrite({ task }: Entry, { sources }: HostStep, outcome: Outcome): void {
  const write = sources?.context.writeOf(task);
  if (write && (outcome.status !== 'ok' || outcome.reply))
    sources?.context.writes.push(task.sources?.error ? { ...write, lacksSource: true } : write);
}

/** Runs one attempt of a task with the current content of its sources. @throws PlayError `failed` if they can't be used */
export function withCurrentSources(entry: Entry, step: HostStep, work: Work): Promise<Outcome> {
  const { task } = entry;
  const { sources } = step;
  if (!sources || (!task.sources && task.options.on === undefined)) return work();
  if (task.sources) return runReader(entry, step, sources, work);
  const { builds, writes, writeOf } = sources.context;
  const write = writeOf(task);
  // A task that waits may be waiting for another host's files.
  if (!write || task.wait || step.check) return work();
  // The write is recorded before any reader continues.
  return builds.withAccess('write', () => work().finally(() => entry.reply && writes.push(write)));
}

async function runReader(entry: Entry, step: HostStep, sources: HostSources, work: Work): Promise<Outcome> {
  const { task } = entry;
  const build = sources.failedBuild(task);
  const isCleanup = task.blocks?.some(({ part }) => part !== 'tasks');
  if (build && !isCleanup)
    throw failed(`its source may be outdated, because "${build.title}" has not succeeded`, {
      next: 'correct the failure on the first host, and run the playbook again',
    });
  return sources.context.builds.withAccess('read', async () => {
    refreshFrom(entry, step, sources);
    const writes = sources.predictedWrites(task);
    const titles = [...new Set(writes.filter((write) => !write.isSpeculative).map(({ title }) => title))];
    const { error, isTemplate } = task.sources ?? {};
    const creator = (writes.findLast((write) => !write.isSpeculative && !write.lacksSource) ?? writes.at(-1))
      ?.title;
    if (error && creator !== undefined && !task.sources?.paths.some(existsSync))
      return step.prediction.unknown(task, `its source does not exist yet; "${creator}" may create it`);
    if (error) throw new PlayError({ ...error.toTrouble(), kind: 'failed' });
    const outcome = await work();
    // Scripts rarely write templates, so a plan still fixes their text.
    const isCertain = titles.length === 0 || (isTemplate && writes.every(({ paths }) => !paths));
    return isCertain ? outcome : step.prediction.estimated(task, outcome, titles);
  });
}

/** Also updates the following tasks, so that they can share round trips. */
function refreshFrom(entry: Entry, { list, answers }: HostStep, sources: HostSources): void {
  if (entry.group || !sources.refresh(entry.task)) return;
  answers.forget(entry);
  for (const next of list.adjacent(entry.index + 1)) {
    if (sources.context.writeOf(next.task)) return;
    if (sources.refresh(next.task)) answers.forget(next);
  }
}
