import type { Gate, HostView } from '../../../../lib/index.ts';
import { type Progress, progressOf } from './progress.ts';
import { describeUnderway } from './unfinished.ts';

/** The stages of a blue-green migration, in their order. Until `holding`, the clients work on the old cluster. */
const STAGES = ['preparing', 'holding', 'switching', 'moved'] as const;
export type Stage = (typeof STAGES)[number];

/** The details of its progress. */
export interface SwitchDetails {
  readonly stage: Stage;
  /** The hosts of the new cluster. */
  readonly green: readonly string[];
  /** The queues that stay classic. */
  readonly classic: readonly string[];
  /** Since when clients wait, in ISO 8601. */
  readonly heldAt?: string;
  /** It is on its way back from `switching`, and no proxy has let the clients in yet. */
  readonly wasSwitching?: boolean;
  /** The clients that were seen at the old cluster past the proxies, from the pause on. */
  readonly strays?: readonly string[];
}

export function isSwitch(progress: Progress | undefined): progress is Progress<SwitchDetails> {
  return progress?.way === 'blue-green';
}

export function hasReached(progress: Progress<SwitchDetails> | undefined, stage: Stage): boolean {
  return progress !== undefined && STAGES.indexOf(progress.details.stage) >= STAGES.indexOf(stage);
}

/** The operation that switches the proxies itself. */
export const SWITCH_OPERATION = 'rabbit-blue-green';

/** During a switch, a run with the old inventory would send the clients back to the old cluster, without their messages. */
export function noSwitch(groupOf: (proxy: HostView) => string): Gate {
  return {
    name: 'no switch to another cluster is unfinished',
    at: ['preflight'],
    async check(context) {
      if (context.roles.includes(SWITCH_OPERATION)) return [];
      const brokers = [...new Set(context.next.map(groupOf))].flatMap((name) => context.group(name));
      const progress = await progressOf(context, brokers);
      return isSwitch(progress) && hasReached(progress, 'holding')
        ? describeUnderway({ progress, vhosts: [] })
        : [];
    },
  };
}
