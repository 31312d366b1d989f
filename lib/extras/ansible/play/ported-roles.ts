import { basename, dirname, relative } from 'node:path';
import { warnLater } from '../../../util/late-warnings.ts';
import { perRun } from '../../../util/run-scope.ts';
import { ruleMode } from '../../../validation/rules/read-rules.ts';
import { strictError } from '../../../validation/rules/strict.ts';
import { withDeclaration } from '../../../validation/rules/warning-codes.ts';

/** The preparation of the run stops at these roles, unless their play allows them. */
const foundEarly = perRun(() => new Set<string>());

/** Reports that Ansible loads the role with this entry file. @throws PlayError `input` if that stops a running play */
export function reportPortedRole(entry: string, isRunning = false): void {
  const text = `Ansible loads the role ${basename(dirname(entry))}, which has no YAML tasks, and does not run its port ${relative('.', entry)}`;
  const isFatal = !ruleMode().isList;
  // Also before an error, because Ansible drops the reason if an include with a loop fails.
  warnLater(isFatal ? text : withDeclaration(text, 'ported-role'), 'ported-role');
  if (!isRunning) foundEarly().add(entry);
  else if (isFatal && !foundEarly().has(entry)) throw strictError(text, 'ported-role');
}
