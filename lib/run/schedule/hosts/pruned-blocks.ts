// A `pruned` block removes nothing once its playbook has lost it, or if tags exclude it.

import type { Notices } from '../../../host/payloads.ts';
import type { BlockOrigin, Postponed } from '../../../model/flow/pruning.ts';
import { ORIGIN, prunedBlockOf, ROOT_RECORDS, setRecords } from '../../../model/flow/pruning.ts';
import { continuationTitle } from '../../../model/flow/with-result.ts';
import type { Listener } from '../../../model/results/events.ts';
import type { WarningCode } from '../../../model/results/warning-codes.ts';
import type { Task } from '../../../model/task.ts';
import { getOrInsert } from '../../../util/get-or-insert.ts';
import { inventoryOption } from '../../../util/inventory-option.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { lines, quote, sh } from '../../../util/sh.ts';
import type { RunOptions } from '../../options.ts';
import { isOwnOrigin, type Named, originOf } from './block-origin.ts';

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
  /** Only in a run with tags. */
  readonly records = new Set<string>();
  /** The names of the blocks, and the titles of the follow-up tasks, in the steps that have run. */
  readonly names = new Set<string>();
  readonly continuations = new Set<string>();
  readonly postponed = new Set<Postponed>();
  readonly reports: ((records: string) => void)[] = [];
  isPlayed = false;
}

interface Run extends Named {
  readonly emit: Listener;
}

export class PrunedBlocks {
  readonly #hosts = new Map<string, HostBlocks>();

  of(host: string): HostBlocks {
    return getOrInsert(this.#hosts, host, () => new HostBlocks());
  }

  /** Adds the search for blocks to the notices of a session, so that it costs no round trip. */
  withBlocks(host: string, run: Pick<RunOptions, 'tags' | 'skipTags'>, others: Notices): Notices {
    return {
      script: lines(
        reportBlocks,
        hasTags(run) && reportRecords,
        sh`unset records machine block row`,
        others.script,
      ),
      onNotice: (text) => {
        const [, directory, name, origin = ''] = /^block (.*?)\/([\w.-]+)(?: (\{.*)?)?$/.exec(text) ?? [];
        if (name !== undefined) {
          const isRoot = directory === ROOT_RECORDS;
          this.of(host).found.push({ name, isRoot, origin: orUndefined(() => JSON.parse(origin)) });
        } else if (text.startsWith('record ')) this.of(host).records.add(text.slice('record '.length));
        else others.onNotice(text);
      },
    };
  }

  addStep(host: string, tasks: readonly Task[]): void {
    const own = this.of(host);
    own.isPlayed = true;
    for (const task of tasks) {
      const block = task.blocks && prunedBlockOf(task);
      if (block) own.names.add(block.name);
      if (task.continuation) own.continuations.add(continuationTitle(task));
    }
  }

  /** Call it at the end of the run. @param hasSeenAll whether it has seen all steps of its playbook */
  warn(run: Run, hasSeenAll: boolean): void {
    for (const [host, own] of this.#hosts) {
      for (const report of own.reports) report([...own.records].join('\n'));
      if (hasSeenAll && own.isPlayed && own.found.length > 0) warnOfOrphans(host, own, run);
    }
  }
}

export function hasTags({ tags = [], skipTags = [] }: Pick<RunOptions, 'tags' | 'skipTags'>): boolean {
  return tags.length + skipTags.length > 0;
}

/** Whether a resource that a block keeps counts as drift, and a run always records the origins of its blocks. */
export function isThorough(_: RunOptions): boolean {
  return true;
}

/** Warns about resources that have left a block and stay on the host. */
export function reportKept(
  { emit, options }: Run,
  host: string,
  block: string,
  text: string,
  code: WarningCode,
): void {
  emit({ type: 'warning', code, host, text });
  if (!options.drift || !isThorough(options)) return;
  const ref = { id: `${host}:${text}`, play: 'pruned blocks', role: block, host, task: `pruned ${block}` };
  const changes = [{ what: 'unlisted resources', from: 'present', to: 'absent' }];
  emit({ type: 'task', ...ref, status: 'would change', changes, durationMs: 0 });
}

function warnOfOrphans(host: string, { found, names, continuations }: HostBlocks, run: Run): void {
  const reported = new Set(names);
  for (const { name, isRoot, origin } of found) {
    const isOwn =
      origin !== undefined &&
      isOwnOrigin(origin, run) &&
      (origin.host === host || !run.options.inventory.hosts.has(origin.host)) &&
      !continuations.has(origin.follows ?? '');
    // The records of 0.3.0 have no origin. From level 4, the next run of their playbook adds it.
    const mayBeOwn = !origin && names.size > 0 && isThorough(run.options) && originOf(run).playbook !== '';
    if (reported.has(name) || !(isOwn || mayBeOwn)) continue;
    reported.add(name);
    const command = `ts-play pruned-blocks ${quote(host)}${isRoot ? ' -b' : ''}${inventoryOption()}`;
    const text = `the host has resources of pruned "${name}", but the playbook does not have that block for it. If another playbook has the block, run that one with strict: 4. Otherwise list them with ${command}, and add --remove ${name} or --forget ${name}`;
    if (isOwn) reportKept(run, host, name, text, 'orphaned-block');
    else run.emit({ type: 'warning', code: 'orphaned-block', host, text });
  }
}
