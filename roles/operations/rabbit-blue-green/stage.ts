import {
  defineHandoff,
  type HostView,
  type NoVars,
  type Step,
  type StepContext,
  step,
  type Task,
} from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { type Progress, progressOf, progressStored } from '../../domain/migration/progress/progress.ts';
import {
  hasReached,
  isSwitch,
  type Stage,
  type SwitchDetails,
} from '../../domain/migration/progress/switch.ts';
import { describeUnderway } from '../../domain/migration/progress/unfinished.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';

export type Context = StepContext<NoVars>;
export type Reading = Pick<Context, 'query' | 'group' | 'received' | 'handOff'>;
export type Switch = Progress<SwitchDetails>;

/** Hosts, and the tasks that each of them gets. */
export type Share = readonly [hosts: readonly HostView[], ...tasks: readonly Task[]];
// biome-ignore lint/suspicious/noConfusingVoidType: a function without `return` has this type
export type Work = (context: Context, progress: Switch | undefined) => Promise<readonly Share[] | void>;

/** A play on the hosts of both clusters and the proxies. No step begins after one has failed. */
export const everywhere = { hosts: `${OLD},${NEW},${PROXIES}`, become: true, maxFailed: 0 } as const;

export const handoff = <T>(name: string) => defineHandoff<T>({ name, from: 'blue-green.ts', scope: 'run' });

const COMMAND = 'ts-play blue-green.ts -i INVENTORY';
export const CONTINUE = `continue with the same command, ${COMMAND}`;
export const CONTINUE_OR_BACK = `${CONTINUE}; or add --back to return clients and messages to the old cluster`;

const TEXTS: Readonly<Record<Stage, Pick<Progress, 'phase' | 'next'>>> = {
  preparing: { phase: 'preparing the new cluster; clients use the old one', next: CONTINUE_OR_BACK },
  holding: { phase: 'the proxies let no client in', next: CONTINUE_OR_BACK },
  switching: {
    phase: 'switching the proxies and moving the rest; clients may be kept waiting',
    next: CONTINUE,
  },
  moved: {
    phase: 'the new cluster has all clients and messages, but the inventory names the old one',
    next: `${CONTINUE}, which changes the inventory`,
  },
};

/** Check mode stores nothing, so the stages of one run are handed on. */
const reached = handoff<Switch | undefined>('stage');

/** The progress of this migration; undefined before it has begun. @throws PlayError if another one is unfinished */
export function stageOf(context: Reading): Promise<Switch | undefined> {
  return context.received(reached, async () => {
    const progress = await progressOf(context, brokersOf(context));
    const green = namesOf(context.group(NEW)).toSorted();
    if (progress === undefined || (isSwitch(progress) && progress.details.green.join() === green.join()))
      return progress;
    const next = isSwitch(progress)
      ? `list its hosts in the group green: ${progress.details.green.join(', ')}`
      : undefined;
    throw failedError(describeUnderway({ progress, vhosts: [] }).join(), { next });
  });
}

/** Stores the next stage on the brokers of both clusters; without one, removes the progress. */
export async function enter(
  context: Context,
  details: (Pick<SwitchDetails, 'stage'> & Partial<SwitchDetails>) | undefined,
  phase?: string,
): Promise<Share> {
  const before = await stageOf(context);
  const progress: Switch | undefined = details && {
    way: 'blue-green',
    startedAt: before?.startedAt ?? new Date().toISOString(),
    serial: (before?.serial ?? 0) + 1,
    ...TEXTS[details.stage],
    ...(phase === undefined ? {} : { phase }),
    details: { classic: [], ...before?.details, ...details, green: namesOf(context.group(NEW)).toSorted() },
  };
  context.handOff(reached, progress);
  return [brokersOf(context), progressStored({ progress })];
}

const brokersOf = ({ group }: Pick<Context, 'group'>) => [...group(OLD), ...group(NEW)];

export const namesOf = (hosts: readonly Pick<HostView, 'name'>[]): readonly string[] =>
  hosts.map(({ name }) => name);

/** The first host of a group that is still in the play: it acts for its cluster. */
export function actorOf({ group, hosts }: Pick<Context, 'group' | 'hosts'>, name: string): HostView {
  const actor = group(name).find((host) => namesOf(hosts).includes(host.name));
  if (actor !== undefined) return actor;
  throw failedError(`no host of the ${name === OLD ? 'old' : 'new'} cluster answers`, {
    next: CONTINUE,
  });
}

/** A step in which hosts have different parts. Those that have left the play get nothing. */
export function switchStep(name: string, work: Work, isDue = async (_: Context) => true): Step<NoVars> {
  return step(name, async (context) => {
    if (!(await isDue(context))) return;
    const shares = (await work(context, await stageOf(context))) ?? [];
    return (host) => shares.flatMap(([hosts, ...tasks]) => (namesOf(hosts).includes(host.name) ? tasks : []));
  });
}

/** A step that a run leaves out if it continues from this stage or a later one. */
export const stepBefore = (stage: Stage, name: string, work: Work): Step<NoVars> =>
  switchStep(name, work, async (context) => !hasReached(await stageOf(context), stage));
