import { createHmac } from 'node:crypto';
import type { Vars } from '../../inventory/inventory.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import { hashOf, identifyChange, needsKey } from '../../model/change-identity.ts';
import type { Basis } from '../../model/results/events.ts';
import type { Assessment } from '../../model/task.ts';
import type { Target } from '../../run/predict/basis.ts';
import { applyOf } from '../../run/predict/basis.ts';
import { sh } from '../../util/sh.ts';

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

/** The variables for a hash. No template is evaluated, because an unused one may be invalid. */
export function writtenValues(vars: Vars): Vars {
  return Object.fromEntries(Object.keys(vars).map((name) => [name, writtenVar(vars, name).value]));
}

export function keyedHash(key: string, text: string): string {
  return createHmac('sha256', key).update(text).digest('hex').slice(0, 16);
}

/** The reason of a task with `standsForUnlisted`. Saved plans are recognized by this text. */
export const UNLISTED = 'they depend on a service that is not set up yet';
