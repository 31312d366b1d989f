import type { Playbook } from '../model/play.ts';
import type { HostWork, WorkPlay } from '../run/prepare/work.ts';

/** A playbook that does ad hoc work on the hosts of a pattern. */
export function workPlaybook(name: string, pattern: string, work: HostWork): Playbook {
  const play: WorkPlay = { name, hosts: pattern, work };
  return { name, plays: [play] };
}
