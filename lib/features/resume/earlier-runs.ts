// What a saved plan and the journals mean for the order of a run's hosts, and for the plays that it skips.
import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Progress } from '../../journal/progress.ts';
import type { Play } from '../../model/play.ts';
import type { ScriptResult } from '../../model/task.ts';
import type { RunOptions } from '../../run/options.ts';
import { inputError } from '../../util/errors.ts';
import { someOf } from '../../util/text/some-of.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { withDeclaration } from '../../validation/rules/warning-codes.ts';

const EARLIER = Symbol('earlier runs');
const RULE = 'failed-host-later';

interface EarlierRuns {
  /** The run in check mode whose changes this run makes. */
  readonly plan?: Progress;
  readonly resumed?: Progress;
  /** The shared results of tasks with `once`. This run adds its own. */
  readonly results?: Map<string, ScriptResult>;
  /** For each play of the playbook, the hosts that failed in it, and have not finished it since. */
  readonly failed?: readonly (readonly string[])[] | undefined;
  readonly readFailed?: (plays: readonly string[]) => Promise<EarlierRuns['failed']>;
}

/** The internal option that {@link withEarlierRuns} has set. */
export function earlierRuns(options: object): EarlierRuns {
  return Reflect.get(options, EARLIER) ?? {};
}

/** Adds to what the options know about earlier runs. */
export function withEarlierRuns<T extends object>(options: T, more: EarlierRuns): T {
  return { ...options, [EARLIER]: { ...earlierRuns(options), ...more } };
}

/** Reads what these plays need to know. @throws PlayError `input` for an invalid `reverts` */
export async function readEarlierRuns(
  options: RunOptions,
  plays: readonly Play[],
  warn: CodedWarn,
): Promise<RunOptions> {
  const { resumed, failed, readFailed } = earlierRuns(options);
  for (const [at, { name, always, reverts = [] }] of plays.entries())
    for (const other of reverts)
      if (!always || !plays.slice(0, at).some((play) => play.name === other))
        throw inputError(`play "${name}" cannot revert "${other}"`, {
          next: 'give the play always: true, and list only the names of earlier plays in reverts',
        });
  for (const text of resumed?.forgetReverted(plays) ?? []) warn(text, 'reverted-play');
  return failed || plays.every(keepsOrder)
    ? options
    : withEarlierRuns(options, {
        failed: await readFailed?.(plays.map(({ name }, at) => name || `play ${at + 1}`)),
      });
}

/** Whether a host that has failed keeps its position in the play. */
export function keepsOrder({ serial, allow = [] }: Play): boolean {
  return serial === undefined || allow.includes(RULE);
}

/** Moves the failed hosts to the front. */
export function failedFirst(
  hosts: readonly InventoryHost[],
  failed: readonly string[],
): readonly InventoryHost[] {
  const names = new Set(failed);
  return hosts.toSorted((one, other) => Number(names.has(other.name)) - Number(names.has(one.name)));
}

/** Reports the hosts that no longer have their usual position. */
export function reportOrder(
  { name }: Pick<Play, 'name'>,
  usual: readonly InventoryHost[],
  hosts: readonly InventoryHost[],
  why: string,
  warn: CodedWarn,
): readonly InventoryHost[] {
  const early = movedAhead(usual, hosts);
  if (early.length > 0)
    warn(
      withDeclaration(`play "${name}" changes its order, and begins with ${someOf(early, 3)}, ${why}`, RULE),
      'host-order',
    );
  return hosts;
}

function movedAhead(usual: readonly InventoryHost[], hosts: readonly InventoryHost[]): readonly string[] {
  const positions = new Map(usual.map((host, at) => [host, at]));
  return hosts.flatMap((host, at) => (at < (positions.get(host) ?? 0) ? host.name : []));
}

/** The hosts of a play in the order that earlier runs require. @param index the play's position in the playbook */
export function inEarlierOrder(
  hosts: readonly InventoryHost[],
  play: Play,
  index: number,
  options: Pick<RunOptions, 'limit'>,
  warn: CodedWarn,
): readonly InventoryHost[] {
  const { plan, resumed, failed } = earlierRuns(options);
  const isShuffled = play.order === 'shuffle';
  const recorded = isShuffled ? (plan ?? resumed) : !keepsOrder(play) && plan;
  const ranks = new Map(recorded ? recorded.hostsOf(play.name).map((host, at) => [host, at]) : []);
  const rank = ({ name }: InventoryHost) => ranks.get(name) ?? ranks.size;
  const kept = hosts.toSorted((one, other) => rank(one) - rank(other));
  if (plan && !isShuffled) return reportOrder(play, hosts, kept, 'as in the plan', warn);
  if (plan || keepsOrder(play)) return kept;
  const moved = failedFirst(kept, failed?.[index] ?? []);
  return reportOrder(play, kept, moved, 'where it last failed', warn);
}
