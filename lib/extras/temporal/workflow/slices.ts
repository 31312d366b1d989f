// Divides the work of a batch into slices, and decides which slice runs the tasks with `once`.
import type { OnceStep, PlayOutline, SliceWork } from '../protocol.ts';
import { inRanges } from '../ranges.ts';
import type { Job, WaveResult, Waves } from './waves.ts';

/** Without a size, slices grow so that a batch has at most so many, up to the outline's `maxSlice`. */
const MOST_SLICES = 200;

export interface Host {
  readonly name: string;
  readonly queue: string;
}

/** The slices of a play's work. */
export function slices(waves: Waves, hosts: readonly Host[], work: Omit<SliceWork, 'hosts'>): readonly Job[] {
  return cut(waves, hosts).map((slice, at) => ({
    ...slice,
    work: { ...work, hosts: slice.hosts, isRest: work.isRest === true || at > 0 },
  }));
}

/** Has workers judge the pending handlers and `pruned` blocks that no part has accounted for. */
export async function judgeLeftovers(waves: Waves): Promise<void> {
  const { outline, isComplete } = waves;
  const notesOf = new Map(
    waves.notes.open.flatMap(({ notes, hosts }) => hosts.map((host) => [host, notes] as const)),
  );
  if (notesOf.size === 0) return;
  const zones = new Map(outline.hosts.map((name, at) => [name, outline.queues[outline.zones[at] ?? 0]]));
  // A host that only delegated tasks reach has no slice.
  const hosts = [...notesOf.keys()]
    .sort()
    .map((name) => ({ name, queue: zones.get(name) ?? outline.queue ?? '' }));
  const jobs = cut(waves, hosts).map((slice): Job => {
    const groups = Map.groupBy(slice.hosts, (host) => notesOf.get(host) ?? []);
    const notes = [...groups].map(([notes, hosts]) => ({ notes, hosts }));
    return { ...slice, work: { kind: 'leftovers', hosts: slice.hosts, notes, isComplete } };
  });
  await waves.run('leftovers', jobs);
}

/** Cuts the hosts of each queue by size. */
function cut({ submission, outline }: Waves, hosts: readonly Host[]): readonly Omit<Job, 'work'>[] {
  const { forks, maxSlice = Number.POSITIVE_INFINITY } = outline;
  const size = submission.slice ?? Math.min(maxSlice, forks * Math.ceil(hosts.length / forks / MOST_SLICES));
  const jobs: Omit<Job, 'work'>[] = [];
  const open = new Map<string, string[]>();
  for (const { name, queue } of hosts) {
    let names = open.get(queue);
    if (names === undefined || names.length >= size) {
      names = [];
      open.set(queue, names);
      jobs.push({ queue, hosts: names });
    }
    names.push(name);
  }
  return jobs;
}

/** The hosts of a batch, while its steps run. */
export class RunningBatch {
  readonly failed = new Set<string>();
  readonly ignored: string[] = [];
  /** The hosts that the batch has tried to connect. */
  readonly contacted = new Set<string>();
  /** Whether one of the failed hosts had answered before. */
  hasReached = false;
  readonly #waves: Waves;
  readonly #title: string;
  readonly #hosts: readonly Host[];

  constructor(waves: Waves, title: string, hosts: readonly Host[]) {
    this.#waves = waves;
    this.#title = title;
    this.#hosts = hosts;
  }

  /** The hosts that have not failed. */
  left(): readonly Host[] {
    return this.#hosts.filter(({ name }) => !this.failed.has(name));
  }

  /** Runs a wave, and records its failures. */
  async run(jobs: readonly Job[], mayFail?: number): Promise<WaveResult> {
    const result = await this.#waves.run(this.#title, jobs, mayFail);
    for (const { hosts } of jobs) for (const host of hosts) this.contacted.add(host);
    for (const host of result.failed) this.failed.add(host);
    for (const host of result.ignored ?? []) this.ignored.push(host);
    this.hasReached ||= result.hasReached ?? false;
    return result;
  }
}

/** The slices for some steps. As in a local run, the first reachable host of a step gets its tasks with `once`. */
export async function jobsOf(
  waves: Waves,
  play: PlayOutline,
  batch: RunningBatch,
  work: Omit<SliceWork, 'hosts'>,
): Promise<readonly Job[]> {
  const [from, to] = work.steps ?? [0, Number.POSITIVE_INFINITY];
  const all = (work.kind === 'undo' ? play.undoOnce : play.once) ?? [];
  const { onceKeys, outline } = waves;
  const isOpen = (key?: string) => key !== undefined && !onceKeys.has(`begun ${key}`) && !onceKeys.has(key);
  const mayHaveOnce = ({ key, isSurveyed }: OnceStep) => !isSurveyed || onceKeys.has(`found ${key}`);
  const steps = all.filter(({ step, key }) => (!work.isRest || isOpen(key)) && step >= from && step < to);
  const isAlone = slices(waves, batch.left(), work).length <= 1;
  const firsts: (string | undefined)[] = [];
  for (const { hosts } of steps) {
    const included = hosts && new Set(inRanges(hosts, waves.outline.hosts));
    const candidates = () => batch.left().filter(({ name }) => included?.has(name) ?? true);
    const isSettled = ([first] = candidates()) => isAlone || !first || batch.contacted.has(first.name);
    for (let count = 1; !isSettled(); count *= 4)
      await batch.run(slices(waves, candidates().slice(0, count), { ...work, steps: [0, 0] }));
    firsts.push(candidates()[0]?.name);
  }
  const targets = new Set(inRanges(play.delegates ?? [], waves.outline.hosts));
  return slices(waves, batch.left(), work).map((job) => {
    const led = steps.filter((_, at) => job.hosts.includes(firsts[at] ?? ''));
    const delegates = job.hosts.filter((host) => targets.has(host));
    return {
      ...job,
      isFirst: led.some((step) => step.isCertain || (outline.hasOnceBarriers && mayHaveOnce(step))),
      work: { ...job.work, leads: led.map(({ step }) => step), delegates },
    };
  });
}
