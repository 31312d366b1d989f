import { GATE_KEYS } from '../../../model/flow/gate.ts';
import type { InProcessPlay } from '../../../model/in-process.ts';
import { keysOf } from '../../../model/keys.ts';
import type { Lock, Playbook, PlaybookMade } from '../../../model/play.ts';
import { checkKeys, originOf } from '../../../model/slips/unknown-keys.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import type { WorkPlay } from '../work.ts';

export const PLAY = keysOf<WorkPlay | InProcessPlay>({
  name: true,
  hosts: true,
  roles: true,
  vars: true,
  tasks: true,
  serial: true,
  order: true,
  throttle: true,
  maxFailed: true,
  strategy: true,
  gates: GATE_KEYS,
  undo: true,
  anyErrorsFatal: true,
  always: true,
  become: true,
  tags: true,
  branches: true,
  work: true,
  inProcess: true,
});
const PLAYBOOK = keysOf<Playbook | PlaybookMade>({
  name: true,
  plays: true,
  lock: keysOf<Lock>({ name: true, hosts: true }),
  printsReports: true,
  formerParams: true,
  connections: true,
  inventory: true,
});

/** @returns warnings about unknown keys of a playbook, its plays and their gates @throws PlayError `input` for misspelt ones */
export function checkPlaybookKeys(playbook: Playbook): readonly string[] {
  const mistakes = new Mistakes();
  const check = (...args: Parameters<typeof checkKeys>) => mistakes.attempt(() => checkKeys(...args)) ?? [];
  // The types of the parts are checked afterwards: a misspelt key is the better explanation for a missing one.
  const plays: Playbook['plays'] = Array.isArray(playbook.plays) ? playbook.plays : [];
  const origin = originOf(playbook);
  const warnings = [
    ...check(playbook, { keys: PLAYBOOK, subject: 'the playbook', origin }),
    ...plays.flatMap((play, index) => {
      const subject = `play "${play?.name || `play ${index + 1}`}"`;
      return check(play, { keys: PLAY, subject, origin: originOf(play) ?? origin });
    }),
  ];
  mistakes.refuse();
  return warnings;
}
