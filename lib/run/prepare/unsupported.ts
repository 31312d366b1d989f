import { externalPlayOf } from '../../model/external.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import { SUPPORT } from '../../model/kinds/support.ts';
import { inputError } from '../../util/errors.ts';
import type { PlannedPlay } from './plan.ts';

/** For errors: the name of the run, why it can't keep its promises for a role of another program, and what to do. */
const RUNS = {
  plan: ['a plan', 'its changes are known only when they are made', 'preview it with --check --diff'],
  temporal: [
    'a run on Temporal',
    'after the loss of a worker, its commands would run twice',
    'run it without Temporal',
  ],
} as const;

/** @throws PlayError `input` if the support table rejects a play or a selected role in this kind of run */
export function rejectUnsupported(
  plays: readonly PlannedPlay[],
  feature: keyof typeof RUNS,
  isCheck = false,
): void {
  const [run, why, next] = RUNS[feature];
  for (const { name, play, roles } of plays) {
    if (SUPPORT.inProcess[feature] === 'rejected' && isInProcessPlay(play) && play.tasks && !isCheck)
      throw inputError(`play "${name}" would change the files of only one worker`, {
        next: `add --no-write, and make the change that it shows in the project; or ${next}`,
      });
    const external = externalPlayOf(play);
    if (SUPPORT.role[feature] === 'rejected' && external)
      throw inputError(`${run} can't have the playbook ${external.file}, which Ansible runs`, { why, next });
    for (const { use } of roles)
      if (SUPPORT.role[feature] === 'rejected' && use.foreign)
        throw inputError(`${run} can't have the role ${use.name}, which ${use.foreign.program} runs`, {
          why,
          next: `${next}, or choose the other roles with --role`,
        });
  }
}
