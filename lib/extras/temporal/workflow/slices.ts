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

/** Cuts the hosts of each queue by size. */
export function slices(
  { submission, outline }: Waves,
  hosts: readonly Host[],
  work: Omit<SliceWork, 'hosts'>,
): readonly Job[] {
  const { forks, maxSlice = Number.POSITIVE_INFINITY } = outline;
  const size = submission.slice ?? Math.min(maxSlice, forks * Math.ceil(hosts.length / forks / MOST_SLICES));
  const jobs: Job[] = [];
  const open = new Map<string, string[]>();
  for (const { name, queue } of hosts) {
    let names = open.get(queue);
    if (names === undefined || names.length >= size) {
      names = [];
      open.set(queue, names);
      const isRest = work.isRest === true || jobs.length > 0;
      jobs.push({ queue, hosts: names, work: { ...work, hosts: names, isRest } });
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
