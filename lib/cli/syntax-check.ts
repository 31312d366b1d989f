import { factBook } from '../inventory/facts/book.ts';
import type { Inventory } from '../inventory/inventory.ts';
import { isAnsiblePlaybook } from '../load/find-playbook.ts';
import { isTypeScript } from '../load/import-code.ts';
import { isTypeCheckOn } from '../load/type-check-switch.ts';
import type { RunOptions } from '../run/options.ts';
import type { CheckedInput } from '../run/prepare/check-input.ts';
import { stepLabel } from '../run/prepare/steps/step-check.ts';
import { filePlace, PlayError } from '../util/errors.ts';
import { withoutSecrets } from '../util/secrets/redact.ts';
import { isLibrary } from '../util/stack.ts';
import { plural } from '../util/text/plural.ts';

/** The most warnings about variables that can't be read. */
const MOST = 10;

/** What `--syntax-check` has checked, and the steps that only a run can check. */
export function syntaxLines(
  { plays, steps }: CheckedInput,
  { inventory, playbookName }: RunOptions,
): readonly string[] {
  // The inventory of a YAML playbook is empty here, because Ansible reads it.
  const isUnread = inventory.hosts.size === 0 && isAnsiblePlaybook(playbookName ?? '');
  const count = isUnread ? '' : `, ${plural(inventory.hosts.size, 'host')}`;
  const unchecked = steps.filter(({ unknown }) => unknown);
  // Users cannot change these steps.
  const shipped = unchecked.filter(
    ({ plannedStep, needsRun }) => needsRun && isLibrary({ file: plannedStep.use?.source?.place.file ?? '' }),
  );
  return [
    `no errors in ${playbookName}; no host was contacted`,
    `  ${codeLine(playbookName ?? '')}`,
    `  inventory: ${inventory.sources.join(', ') || 'a list of hosts'}${count}`,
    ...plays.flatMap(({ name, hosts }) => [
      `  play ${name}: variables and connection settings of ${plural(hosts.length, 'host')}`,
      ...unchecked
        .filter((step) => !shipped.includes(step) && step.plannedStep.planned.hosts === hosts)
        .map((step) => withoutSecrets(`    not fully checked: ${stepLabel(step)}: ${step.unknown}`)),
    ]),
    ...(shipped.length > 0
      ? [`  only a run can fully check ${plural(shipped.length, 'step')} of the shipped roles`]
      : []),
  ];
}

function codeLine(playbook: string): string {
  if (isAnsiblePlaybook(playbook)) return 'syntax: the playbook, and the files that it imports';
  if (!isTypeCheckOn()) return 'types: not checked, because of --no-type-check or TS_PLAY_TYPE_CHECK=false';
  return isTypeScript(playbook)
    ? 'types: the playbook, and the files that it imports'
    : 'types: only imported TypeScript files, because the playbook is JavaScript';
}

/** Warnings about variables that no play uses, but that would be an error if one did. */
export function unreadable({ hosts }: Inventory): readonly string[] {
  const found = new Set<string>();
  for (const host of hosts.values()) {
    for (const name of Object.keys(host.vars)) {
      try {
        factBook().attempt(() => host.vars[name]);
      } catch (thrown) {
        if (!(thrown instanceof PlayError)) throw thrown;
        found.add(`${filePlace(thrown.where)} ${thrown.what}; this is an error only for a play that uses it`);
      }
    }
  }
  const hidden = found.size - MOST;
  return [...[...found].slice(0, MOST), ...(hidden > 0 ? [`${hidden} more variables can't be read`] : [])];
}
