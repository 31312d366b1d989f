// The `after` of a task type, as a resource: all that one probe reads.
import { sha256Of } from '../../util/sha256.ts';
import type { Probe } from '../fact.ts';
import type { Resource } from './resource.ts';

export const WHOLE_STATE = 'state of';

/** Equal for tasks of one type that read the same. The script may have secrets. */
export function wholeStateId(type: string, { as = '', script }: Probe): string {
  return `${type} ${sha256Of(`${as} ${script.reveal()}`)}`;
}

export function wholeState(id: string, state: unknown): Resource {
  return { kind: WHOLE_STATE, id, state: { whole: { state } } };
}
