import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import type { InventoryHost } from '../inventory/inventory.ts';
import type { Basis } from '../model/events.ts';
import type { Apply, Assessment, Task } from '../model/task.ts';

/** Hashes what a predicted change rests on. */
export type BasisOf = (assessment: Assessment, task: Task) => Basis;

/** A change that check mode predicts. */
export interface PredictedChange {
  readonly host: InventoryHost;
  readonly role: string;
  readonly task: Task;
  readonly assessment: Assessment;
}

/**
 * Returns a function that hashes what a predicted change of a host rests on. A hash of a guessable secret would reveal it. So if
 * the script has secrets, only its other parts count, and the state of the host does not.
 */
export function basisFor({
  name,
  vars,
}: Pick<InventoryHost, 'name' | 'vars'>): (assessment: Assessment) => Basis {
  const address = hash([vars['ansible_host'] ?? name, vars['ansible_port'] ?? ''].map(String));
  return (assessment) => {
    const script = scriptOf(assessment);
    const isSecret = (script?.secrets.length ?? 0) > 0;
    return { address, state: hash(isSecret ? undefined : assessment.state), script: hash([String(script)]) };
  };
}

/** Unlike JSON, it also has the items of maps and sets. */
const COMPLETE = {
  depth: null,
  maxArrayLength: null,
  maxStringLength: null,
  breakLength: Number.POSITIVE_INFINITY,
};

function hash(value: unknown): string {
  return createHash('sha256').update(inspect(value, COMPLETE)).digest('hex').slice(0, 16);
}

/** Undefined if the change needs something that check mode did not make, such as a build. */
function scriptOf({ apply }: Assessment): Apply['script'] | undefined {
  try {
    return apply().script;
  } catch {
    return undefined;
  }
}
