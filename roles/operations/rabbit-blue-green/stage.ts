import {
  defineHandoff,
  type HostView,
  type Layout,
  type NoVars,
  PlayError,
  type StepContext,
} from '../../../lib/index.ts';
import { type Progress, progressOf, progressStored } from '../../domain/migration/progress/progress.ts';
import { isSwitch, type Stage, type SwitchDetails } from '../../domain/migration/progress/switch.ts';
import { describeUnderway } from '../../domain/migration/progress/unfinished.ts';
import { NEW, OLD } from './inventory.ts';

export type Context = StepContext<NoVars>;
export type Reading = Pick<Context, 'query' | 'group' | 'received' | 'handOff'>;
export type Switch = Progress<SwitchDetails>;

const COMMAND = 'ts-play playbooks/blue-green.ts -i INVENTORY';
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
const reached = defineHandoff<Switch | undefined>({ name: 'stage', from: 'blue-green.ts', scope: 'run' });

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
    throw new PlayError({ kind: 'failed', what: describeUnderway({ progress, vhosts: [] }).join(), next });
  });
}

/** Stores the next stage on the brokers of both clusters; without one, removes the progress. */
export async function enter(
  context: Context,
  details: (Pick<SwitchDetails, 'stage'> & Partial<SwitchDetails>) | undefined,
  phase?: string,
): Promise<Layout<NoVars>> {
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
  const brokers = namesOf(brokersOf(context));
  return ({ name }) => (brokers.includes(name) ? [progressStored({ progress })] : []);
}

const brokersOf = ({ group }: Pick<Context, 'group'>) => [...group(OLD), ...group(NEW)];

export const namesOf = (hosts: readonly Pick<HostView, 'name'>[]): readonly string[] =>
  hosts.map(({ name }) => name);

/** The first host of a group that is still in the play: it acts for its cluster. */
export function actorOf({ group, hosts }: Pick<Context, 'group' | 'hosts'>, name: string): HostView {
  const actor = group(name).find((host) => namesOf(hosts).includes(host.name));
  if (actor !== undefined) return actor;
  throw new PlayError({
    kind: 'failed',
    what: `no host of the ${name === OLD ? 'old' : 'new'} cluster answers`,
    next: CONTINUE,
  });
}

/** Gives tasks to some hosts of the play. */
export function only(hosts: readonly Pick<HostView, 'name'>[], layout: Layout<NoVars>): Layout<NoVars> {
  return (host) => (hosts.some(({ name }) => name === host.name) ? layout(host) : []);
}

export const nothing: Layout<NoVars> = () => [];
