// Each process evaluates the playbook again, so a timestamp or an environment variable can give it other tasks. Processes compare
// digests of the tasks that are known without a host.

import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Task } from '../../model/task.ts';
import type { PreparedRun } from '../../run/prepare/check-input.ts';
import { type PlannedStep, plannedStepsOf } from '../../run/prepare/steps/planned-step.ts';
import { type HostPreview, previewOf } from '../../run/prepare/steps/preview.ts';
import { undoPlay } from '../../run/schedule/batch-work.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import type { AllowOption } from '../../validation/rules/strict.ts';
import { digest } from './fingerprint.ts';
import { pack, unpack } from './sealed.ts';

/** How many hosts of a step are compared. */
const MAX_HOSTS = 20;

/**
 * The digests of a value with and without the project's directory, which may also be a path on the hosts. One of them must match.
 * A value that can't be compared has none.
 */
type Digests = readonly string[];

interface Value {
  readonly name: string;
  readonly digests: Digests;
}

/** The values of a playbook, by play, step and host. Lists that are unknown in this process are missing. */
export type Values = ReadonlyMap<string, readonly Value[]>;

/** Evaluates the plays and the steps of a run for a sample of its hosts. */
export async function valuesOf({ plays, playbook, options: given }: PreparedRun): Promise<Values> {
  const options = { ...given, cacheDir: '' };
  const ofPlays = playbook.plays.map(({ name, hosts, serial, roles = [] }) => ({
    name: `the play "${name}"`,
    digests: digestsOf([name, hosts, serial, roles.filter(isCompared).map((use) => [use.name, use.given])]),
  }));
  const values = new Map<string, readonly Value[]>();
  for (const [at, planned] of plays.entries()) {
    const all = planned.play.undo ? [planned, undoPlay(planned, planned.hosts)] : [planned];
    for (const [step, plannedStep] of all.flatMap((each) => plannedStepsOf(each, { options })).entries())
      for (const [host, list] of await stepValues(plannedStep, MAX_HOSTS))
        values.set(`${at} ${step} ${host}`, list);
  }
  return values.set('plays', ofPlays);
}

/** Whether a step computes new values at each call, so that each slice would get other tasks. */
export async function isRecomputed(plannedStep: PlannedStep): Promise<boolean> {
  return (
    firstDifference(packValues(await stepValues(plannedStep, 1)), await stepValues(plannedStep, 1)) !==
    undefined
  );
}

/** The digests alone, for Temporal's history. */
export function packValues(values: Values): string {
  return pack([...values].map(([key, list]) => [key, list.map(({ digests }) => digests)]));
}

/** Names the first task or play that differs from the packed values. */
export function firstDifference(packed: string, own: Values): string | undefined {
  for (const [key, expected] of unpack<[string, Digests[]][]>(packed)) {
    const list = own.get(key);
    const other = list?.find(({ digests }, at) => !isEqual(digests, expected[at]));
    if (other) return other.name;
    if (list && list.length < expected.length)
      return `what follows ${list.at(-1)?.name ?? 'an empty list of tasks'}`;
  }
  return undefined;
}

function isEqual(one: Digests, other: Digests | undefined): boolean {
  return other !== undefined && (!one.length || !other.length || one.some((each, at) => each === other[at]));
}

export function isCompared({ allow }: AllowOption): boolean {
  return !allow?.includes('temporal-values');
}

async function stepValues(plannedStep: PlannedStep, count: number): Promise<Values> {
  const values = new Map<string, readonly Value[]>();
  // The tasks of a self-contained role depend only on its variables and its hosts.
  if (plannedStep.isSelfContained || !isCompared(plannedStep)) return values;
  const evaluate = (host: InventoryHost, tasks: readonly Task[] | undefined) =>
    tasks
      ?.filter((task) => plannedStep.selected(task) && !task.say)
      .map((task) => ({ name: `the task "${task.title}" on ${host.name}`, digests: digestsOfTask(task) }));
  const included = plannedStep.planned.hosts.filter(plannedStep.includes);
  const onePerGroups = [...Map.groupBy(included, ({ groups }) => groups.join()).values()].flatMap(
    ([host]) => host ?? [],
  );
  const hosts = [...new Set([...onePerGroups, ...included])].slice(0, count);
  const previews: (HostPreview & { readonly first: readonly Value[] | undefined })[] = [];
  await previewOf(plannedStep, hosts, 'values', {
    onHost: (own) => previews.push({ ...own, first: evaluate(own.host, own.tasks) }),
  });
  // A value that changes between two calls for one host is not one value in a local run either. The clock must advance to show it.
  if (previews.length > 0) await sleep(2);
  for (const { host, first, again } of previews) {
    const list = evaluate(host, orUndefined(again))?.map(({ name, digests }, at) => ({
      name,
      digests: isEqual(digests, first?.[at]?.digests) ? digests : [],
    }));
    if (list) values.set(host.name, list);
  }
  return values;
}

function digestsOfTask({ type, title, options, given, sources, download }: Task): Digests {
  if (sources?.error) return [];
  return digestsOf([type, title, options, given?.()], [...(sources?.paths ?? []), download?.to]);
}

/** @param localPaths differ between machines; the fingerprint compares their content */
function digestsOf(value: unknown, localPaths: readonly unknown[] = []): Digests {
  const textsOf = (item: unknown, above: readonly unknown[]): readonly string[] => {
    if (typeof item === 'string') return [localPaths.includes(item) ? basename(item) : item];
    if (typeof item === 'function' || item instanceof Secret || above.includes(item)) return [];
    if (typeof item !== 'object' || item === null || item instanceof Script) return [String(item)];
    if (item instanceof Date) return [String(item.getTime())];
    if (item instanceof Uint8Array) return [digest(Buffer.from(item))];
    // A getter would evaluate the template of a variable that the task may not use.
    const slots = Object.entries(Object.getOwnPropertyDescriptors(item));
    const parts =
      item instanceof Map || item instanceof Set
        ? [...item]
        : slots.flatMap(([key, slot]) => [key, slot.value]);
    return parts.flatMap((part) => textsOf(part, [...above, item]));
  };
  const text = textsOf(value, []).join('\0');
  // The digest would let readers of the history test guesses of the secret.
  if (withoutSecrets(text) !== text) return [];
  return [text, text.replaceAll(workingDirectory(), '.')].map((each) => digest(each).slice(0, 6));
}
