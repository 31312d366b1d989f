// Reports what has left the `pruned` blocks of a host, but is still there at the end of the run.

import type { Notices } from '../../host/payloads.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import type { Listener } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import { eventError } from '../../run/emit.ts';
import { runState } from '../../run/feature.ts';
import type { PlannedPlay } from '../../run/prepare/plan.ts';
import type { HasNote, Note } from '../../run/schedule/hosts/leftover-notes.ts';
import type { BlockOrigin } from '../../run/schedule/hosts/playbook-origin.ts';
import { isOwnOrigin, type Named, originOf } from '../../run/schedule/hosts/playbook-origin.ts';
import { failedError } from '../../util/errors.ts';
import { inventoryOption } from '../../util/inventory-option.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { lines, quote, sh } from '../../util/sh.ts';
import type { WarningCode } from '../../validation/rules/warning-codes.ts';
import type { Kept, Postponed } from './block.ts';
import { prunedBlockOf } from './block.ts';
import { ORIGIN, ROOT_RECORDS, setRecords } from './location.ts';
import { filesIn, isAccess, labelsOf, parseRecords, type Recorded, serverKey } from './record.ts';
import { usesOf } from './uses.ts';

/** Reports each block that has records, with each of its origins. It starts no program. */
const reportBlocks = sh`${setRecords}
for block in "$records"/*; do for row in "$block"/????????????????; do
  [ ! -f "$row" ] || for origin in "$block"/${ORIGIN}*; do
    { read -r row <"$origin" || row=; } 2>/dev/null; mark notice block "$block $row"
  done
  break
done; done`;
const reportRecords = sh`[ ! -d "$records" ] || (cd "$records" && IFS='
' && set -f && for row in $(grep -ra '' .); do mark "notice record $row"; done) 2>/dev/null`;

/** What a run has learned about the blocks of one host. */
class HostBlocks {
  readonly found: { readonly name: string; readonly isRoot: boolean; readonly origin?: BlockOrigin }[] = [];
  /** The output of `grep -r ''` for the records, when the run has connected. */
  readonly records = new Set<string>();
  /** The names of the blocks, and the titles of the follow-up tasks, in the steps that have run. */
  readonly names = new Set<string>();
  readonly continuations = new Set<string>();
  readonly postponed = new Set<Postponed>();
  readonly kept: Kept[] = [];
  /** The blocks of the steps that have not failed, and whether each has made its removals. */
  readonly ended = new Map<string, boolean>();
  /** For each block that has run to its end: the instances of servers whose lists it has taken over. */
  readonly predecessors = new Map<string, readonly string[]>();
  /** The tasks of the steps, selected or not, once the host is known to have a block. */
  readonly tasks: Task[] = [];
  /** The names of the resources of finished tasks that only the run knows. */
  readonly managed = new Set<string>();
  /** The tasks that `--role` excludes. */
  excluded: readonly Task[] | undefined;
  isPlayed = false;
  /** The notes of the parts that have run the steps, if this process has not. */
  hasNote?: HasNote;
}

interface Run extends Named {
  readonly emit: Listener;
  readonly plays: readonly PlannedPlay[];
}

/** What the run has learned about the blocks of its hosts. */
export const blocksOf = runState(() => new PrunedBlocks());

export class PrunedBlocks {
  readonly #hosts = new Map<string, HostBlocks>();

  of(host: string): HostBlocks {
    return this.#hosts.getOrInsertComputed(host, () => new HostBlocks());
  }

  /** The search for the blocks of a host. */
  notices(host: string): Notices {
    return {
      script: lines(reportBlocks, reportRecords, sh`unset records machine block row`),
      onNotice: (text) => {
        const [, directory, name, origin = ''] = /^block (.*?)\/([\w.-]+)(?: (\{.*)?)?$/.exec(text) ?? [];
        if (name !== undefined) {
          const isRoot = directory === ROOT_RECORDS;
          this.of(host).found.push({ name, isRoot, origin: orUndefined(() => JSON.parse(origin)) });
        } else if (text.startsWith('record ')) this.of(host).records.add(text.slice('record '.length));
      },
    };
  }

  addStep(host: string, tasks: readonly Task[]): void {
    const own = this.of(host);
    own.isPlayed = true;
    for (const task of tasks) {
      const block = task.blocks && prunedBlockOf(task);
      if (block) own.names.add(block.name);
      if (own.found.length + own.names.size > 0) own.tasks.push(task);
      if (task.continuation) own.continuations.add(continuationTitle(task));
    }
  }

  /** What a part of a run knows, by host. */
  *notes(run: Run): Generator<readonly [string, ...Note]> {
    for (const [host, own] of this.#hosts) {
      if (own.names.size > 0) yield [host, 'seen', 'blocks'];
      if (own.isPlayed) yield [host, 'seen', 'played'];
      const named = new Set([...own.names, ...excludedBlocks(own)]);
      const due = dueBlocks(own);
      for (const block of named) yield [host, 'closed', `orphan ${block}`];
      for (const block of own.ended.keys()) yield [host, 'seen', `ended ${block}`];
      for (const subject of takeovers(own)) yield [host, 'closedEverywhere', subject];
      for (const { name, origin } of own.found) {
        const instances = Object.values(origin?.lists?.instances ?? {});
        for (const instance of instances.length > 0 ? [undefined, ...instances] : [])
          yield [host, named.has(name) ? 'closed' : 'open', takeover(name, instance)];
        if (origin?.follows && own.continuations.has(origin.follows))
          yield [host, 'seen', `follows ${origin.follows}`];
        if (!named.has(name) && (!origin?.playbook || isOwnOrigin(origin, run)))
          yield [host, 'open', `orphan ${name}`];
      }
      for (const block of new Set([...due, ...own.found.map(({ name }) => name)])) {
        const left = new Map(own.ended.get(block) ? [] : unlisted(block, host, own, run));
        if (due.has(block)) yield [host, left.size > 0 ? 'open' : 'closed', `unpruned ${block}`];
        if (due.has(block) && left.size === 0) continue;
        for (const [file] of recordsOf(block, host, own, run))
          if (!left.has(file)) yield [host, 'seen', `listed ${file}`];
      }
    }
  }

  /** Replaces the steps of a host with the notes of the parts that have run them. */
  restore(host: string, has: HasNote): void {
    const own = this.of(host);
    own.hasNote = has;
    own.isPlayed = has('seen', 'played');
    for (const { name, origin } of own.found) {
      if (has('seen', `ended ${name}`)) own.ended.set(name, !has('open', `unpruned ${name}`));
      if (origin?.follows && has('seen', `follows ${origin.follows}`)) own.continuations.add(origin.follows);
    }
  }

  /** Reports what the blocks have kept. */
  reportKept(run: Run): void {
    for (const [host, own] of this.#hosts) for (const kept of own.kept) reportKept(run, host, kept, 'task');
  }

  /** Call it at the end of the run. @param isComplete whether all its steps have succeeded */
  reportLeftovers(run: Run, isComplete: boolean): void {
    const taken = new Set(this.#hosts.values().flatMap(takeovers));
    for (const [host, own] of this.#hosts) {
      for (const block of dueBlocks(own)) {
        const left = own.ended.get(block) ? [] : unlisted(block, host, own, run);
        // A block that `--role` excludes is no concern of this run, unless it leaves access.
        if (left.some(([, record]) => own.ended.has(block) || isAccess(record)))
          reportUnpruned(block, host, left, run);
      }
      if (isComplete && own.isPlayed) reportOrphans(host, own, run, taken);
    }
  }
}

function excludedBlocks({ excluded = [] }: HostBlocks): readonly string[] {
  return excluded.flatMap((task) => prunedBlockOf(task)?.name ?? []);
}

/** The blocks that a complete run would have pruned. */
function dueBlocks(own: HostBlocks): ReadonlySet<string> {
  return new Set([...own.ended.keys(), ...excludedBlocks(own)]);
}

function recordsOf(block: string, host: string, own: HostBlocks, { options }: Run): readonly Recorded[] {
  return [...parseRecords(filesIn([...own.records].join('\n')))].filter(
    ([file, record]) =>
      file.startsWith(`${block}/`) &&
      record.label &&
      (record.host === host || !options.inventory.hosts.has(record.host)),
  );
}

/** The resources of a block that no task names. A follow-up task of `withResult` stays as long as its first task. */
function unlisted(block: string, host: string, own: HostBlocks, run: Run): readonly Recorded[] {
  const records = recordsOf(block, host, own, run).filter(
    ([file]) => !own.hasNote?.('seen', `listed ${file}`),
  );
  if (records.length === 0) return [];
  const tasks = [...own.tasks, ...(own.excluded ?? [])];
  const uses = usesOf(tasks);
  // The tasks include the block's removals, which have not succeeded.
  const isNamed = (name: string) =>
    uses.get(name)?.some(({ how, task }) => how !== 'removes' || prunedBlockOf(task)?.name !== block);
  const hasSource = (source: string) =>
    source
      ? uses.has(source)
      : tasks.some((task) => task.continuation && prunedBlockOf(task)?.name === block);
  return records
    .filter(([, { names, source }]) => !names.some(isNamed) && !(source !== undefined && hasSource(source)))
    .sort(([, a], [, b]) => Number(isAccess(b)) - Number(isAccess(a)) || b.order - a.order);
}

function reportUnpruned(block: string, host: string, left: readonly Recorded[], run: Run): void {
  const what = `pruned "${block}" keeps ${labelsOf(left)} until a run in which all its tasks and removals succeed`;
  const next =
    'run the playbook without --tags, --skip-tags, --start-at-task and --role, and correct any task of the block that fails';
  reportKept(run, host, { block, what, next, isAccess: left.some(([, record]) => isAccess(record)) }, 'task');
}

/** @param instance undefined if the run has not read the block's lists */
function takeover(block: string, instance?: string): string {
  return `takeover ${block} ${instance ?? 'unread'}`;
}

function takeovers(own: HostBlocks): readonly string[] {
  return [...own.names, ...excludedBlocks(own)].flatMap(
    (block) => own.predecessors.get(block)?.map((instance) => takeover(block, instance)) ?? takeover(block),
  );
}

/**
 * Whether all resources of a block are on servers whose promoted standbys have the block on another host. A run that omits the block of
 * that host can't tell, and leaves the report to a complete run.
 */
function hasMoved(
  block: string,
  { lists }: BlockOrigin,
  host: string,
  own: HostBlocks,
  run: Run,
  taken: ReadonlySet<string>,
): boolean {
  const instances = recordsOf(block, host, own, run).map(
    ([, record]) => lists?.instances?.[serverKey(record)],
  );
  if (!lists || instances.includes(undefined)) return false;
  const isTaken = (instance?: string) =>
    own.hasNote ? !own.hasNote('open', takeover(block, instance)) : taken.has(takeover(block, instance));
  const isLimited =
    run.options.limit !== undefined &&
    run.playbook.plays?.some(({ name }, at) => (name || `play ${at + 1}`) === lists.play) &&
    !run.plays.some(({ name, hosts }) => name === lists.play && hosts.some((each) => each.name === host));
  return isLimited || isTaken() || instances.every(isTaken);
}

/** Tags hide no block, because a step makes all its tasks. `--role` hides the steps of the other roles. */
function reportOrphans(host: string, own: HostBlocks, run: Run, taken: ReadonlySet<string>): void {
  const reported = new Set([...own.names, ...excludedBlocks(own)]);
  const hasBlocks = own.names.size > 0 || own.hasNote?.('seen', 'blocks');
  const roles = run.plays.flatMap((play) => play.roles.map(({ use }) => use.name));
  for (const { name: block, isRoot, origin } of own.found) {
    if (run.options.roles?.length && !roles.includes(origin?.role ?? '')) continue;
    const isOwn =
      origin !== undefined &&
      isOwnOrigin(origin, run) &&
      (origin.host === host || !run.options.inventory.hosts.has(origin.host)) &&
      !own.continuations.has(origin.follows ?? '');
    // Records that name no playbook get one in the next run of their playbook.
    const mayBeOwn = !origin?.playbook && hasBlocks && originOf(run).playbook !== '';
    if (own.hasNote && !own.hasNote('open', `orphan ${block}`)) continue;
    if (reported.has(block) || !(isOwn || mayBeOwn)) continue;
    if (isOwn && hasMoved(block, origin, host, own, run, taken)) continue;
    reported.add(block);
    const access = unlisted(block, host, own, run).filter(([, record]) => isAccess(record));
    const including = access.length > 0 ? `, including ${labelsOf(access)}` : '';
    const what = `the host has resources of pruned "${block}"${including}, but the playbook does not have that block for it`;
    const command = `ts-play pruned-blocks ${quote(host)}${isRoot ? ' -b' : ''}${inventoryOption()}`;
    const next = `if another playbook has the block, run that one; otherwise list them with ${command}, and add --remove ${block} or --forget ${block}`;
    if (isOwn) reportKept(run, host, { block, what, next, isAccess: access.length > 0 }, 'orphaned-block');
    else run.emit({ type: 'warning', code: 'orphaned-block', host, text: `${what}: ${next}` });
  }
}

function reportKept({ emit, options }: Run, host: string, kept: Kept, code: WarningCode): void {
  const { block, what, next } = kept;
  const ref = { id: `${host}:${what}`, play: 'pruned blocks', role: block, host, task: `pruned ${block}` };
  const result = { type: 'task', ...ref, changes: [], durationMs: 0 } as const;
  if (kept.isAccess) emit({ ...result, status: 'failed', error: eventError(failedError(what, { next })) });
  else emit({ type: 'warning', code, host, text: `${what}: ${next}` });
  const changes = [{ what: 'unlisted resources', from: 'present', to: 'absent' }];
  if (options.drift && !kept.isAccess) emit({ ...result, status: 'would change', changes });
}
