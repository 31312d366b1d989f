import { isActive, type Live, type Snapshot } from './snapshot.ts';

/** @throws Error if the broker's process runs, but does not answer: a task must not take it for stopped */
export function refuseSilent(state: Snapshot): void {
  if (isActive(state) && state.live === undefined)
    throw new Error(`${state.node} runs, but does not answer: on its host, rabbitmqctl status shows why`);
}

/** What a running broker reports. @throws Error if it is stopped or silent */
export function liveOf(state: Snapshot): Live {
  refuseSilent(state);
  if (state.live?.running !== true) throw new Error('the broker is not running');
  return state.live;
}
