import { factBook } from '../../inventory/facts/book.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import type { PlannedStep } from '../../run/prepare/steps/planned-step.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { isDecrypted } from '../../util/secrets/decrypted-secret.ts';
import { Secret } from '../../util/secrets/secret.ts';

const VARIABLE = String.raw`(?:(?:\w+\.)?vars(?:\.|\[['"]))?(\w+)(?:['"]\])?`;
/** `vars.state === 'on'` and `switch (vars.state)`, also with a destructured variable. */
const COMPARISON = new RegExp(
  String.raw`(?<![\w.'"]|typeof )${VARIABLE}\s*[!=]==?\s*(?:['"][^'"]|true|false|\d)|switch\s*\(${VARIABLE}\)`,
  'g',
);

/** Describes each comparison of a `Secret` variable with a literal in the code of a step. */
export function comparedSecrets(
  plannedStep: PlannedStep,
  hosts: readonly InventoryHost[],
): readonly string[] {
  const { tasks } = plannedStep.planned.play;
  const file = plannedStep.use?.source?.place.file;
  const code = file ? sourceOf(file) : !plannedStep.use && typeof tasks === 'function' ? String(tasks) : '';
  const isSecret = (value: unknown) => value instanceof Secret && !isDecrypted(value);
  return [...code.matchAll(COMPARISON)].flatMap(([, compared, name = compared ?? '']) =>
    hosts.some(
      (host) =>
        isSecret(writtenVar(host.vars, name).value) &&
        isSecret(factBook().attempt(() => plannedStep.vars(host)[name]).value),
    )
      ? `the variable ${name} is a Secret, which never equals a string: compare vars.${name}.reveal() instead`
      : [],
  );
}
