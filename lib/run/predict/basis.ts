import { createHmac } from 'node:crypto';
import { inspect } from 'node:util';
import type { InventoryHost, Vars } from '../../inventory/inventory.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import { identifyChange, needsKey } from '../../model/change-identity.ts';
import type { Basis } from '../../model/results/events.ts';
import type { Apply, Assessment, Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { sh } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';

/** Hashes what a predicted change rests on. */
export type BasisOf = (assessment: Assessment, task: Task) => Basis;

/** The key of an internal option of a run: a function that hashes the arguments of a task. */
export const INPUTS = Symbol('inputs');

/** A change that check mode predicts. */
export interface PredictedChange extends Target {
  readonly play: string;
  readonly role: string;
  readonly task: Task;
  readonly assessment: Assessment;
  /** From {@link basisOfChange}. */
  readonly basis: Basis;
}

/** Where a task runs, and as whom. */
export interface Target {
  readonly host: InventoryHost;
  readonly user: string | undefined;
}

/**
 * Hashes what a predicted change rests on. A plain hash of a guessable secret would reveal it. So if the script has secrets, they
 * and the state of the host count only in hashes with a key.
 */
export function basisOfChange(
  assessment: Assessment,
  { host, user }: Target,
  hashKey?: () => string | undefined,
): Basis {
  const address = hashOf(
    [host.vars['ansible_host'] ?? host.name, host.vars['ansible_port'] ?? ''].map(String),
  );
  const apply = applyOf(assessment);
  const script = apply ? identifyChange({ ...apply, user }) : hashOf(user);
  const state = hashOf(assessment.state);
  if (!apply || !needsKey(apply)) return { address, state, script };
  const open = { address, state: hashOf(undefined), script };
  const key = hashKey?.();
  if (key === undefined) return { ...open, secrets: {} };
  return {
    ...open,
    secrets: {
      key: keyedHash(key, ''),
      state: keyedHash(key, state),
      script: identifyChange({ ...apply, user }, key),
    },
  };
}

/** Stands for the assessment of an `unknown` task. Only its script could tell which arguments are secret, so all count as secret. */
export const UNASSESSED: Assessment = {
  state: undefined,
  changes: [],
  apply: () => ({ script: sh`:`, hasPlainSecrets: true }),
};

/** Unlike JSON, it also has the items of maps and sets. */
const COMPLETE = {
  depth: null,
  maxArrayLength: null,
  maxStringLength: null,
  breakLength: Number.POSITIVE_INFINITY,
};

export function hashOf(value: unknown): string {
  return sha256Of(inspect(value, COMPLETE), 16);
}

/** The variables for a hash. No template is evaluated, because an unused one may be invalid. */
export function writtenValues(vars: Vars): Vars {
  return Object.fromEntries(Object.keys(vars).map((name) => [name, writtenVar(vars, name).value]));
}

export function keyedHash(key: string, text: string): string {
  return createHmac('sha256', key).update(text).digest('hex').slice(0, 16);
}

/** Undefined if the change needs something that check mode did not make, such as a build. */
export function applyOf({ apply }: Assessment): Apply | undefined {
  return orUndefined(() => apply());
}
