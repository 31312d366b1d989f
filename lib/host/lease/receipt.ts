// A change with a receipt leaves a file in its log, so that another process of the run can find its result.
import { defineOwn, LOGS } from '../../model/host-state.ts';
import { failedError, type PlayError } from '../../util/errors.ts';
import { type Script, sh } from '../../util/sh.ts';

/** Identifies a change that must not run twice, among all processes of a run. */
export interface Receipt {
  /** Letters and digits. */
  readonly id: string;
  /** Whether an earlier process has sent the change. Its result is then read from the host. */
  readonly isSent: boolean;
  /** Whether the executor has stored the result. If it could not, the log stays on the host. */
  isStored(): Promise<boolean>;
}

export function writeReceipt(id: string, log: string, mark: string): Script {
  return sh`! own ${log} || echo ${mark} 2>/dev/null >${`${log}/receipt.${id}`}`;
}

/** Runs code for each `$log` of this user that has the receipt. `$mark` is the mark of the payload. */
export function withReceipt(id: string, code: Script): Script {
  return sh`${defineOwn}
for file in ${LOGS}*/receipt.${id}; do
  log=\${file%/*}
  if own "$log" && read -r mark <"$file"; then ${code}; fi
done`;
}

/** The error for a sent change whose result is not on the host. */
export function unknownOutcome(task: string): PlayError {
  return failedError('its outcome is unknown, because its worker was lost while it ran', {
    why: 'the host has no record of its end, and an action never runs twice',
    next: 'check on the host whether it has run, then run the playbook again',
    where: { task },
  });
}
