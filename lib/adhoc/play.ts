import type { Fact } from '../model/fact.ts';
import type { Playbook } from '../model/play.ts';
import type { HostWork, WorkPlay } from '../run/prepare/work.ts';
import { failedError } from '../util/errors.ts';

/** A playbook that does ad hoc work on the hosts of a pattern. */
export function workPlaybook(name: string, pattern: string, work: HostWork): Playbook {
  const play: WorkPlay = { name, hosts: pattern, work };
  return { name, plays: [play] };
}

/** Prints a fact of each host as rows. */
export function listWork<T>(title: string, fact: Fact<T>, rowsOf: (value: T) => readonly string[]): HostWork {
  return {
    title,
    async run({ session, print }) {
      const [answer] = await (await session()).ask([fact]);
      if (typeof answer !== 'object') throw failedError('the shell does not answer');
      const rows = rowsOf(fact.parse(answer));
      for (const row of rows.length > 0 ? rows : ['none for this user']) print('stdout', row);
      return { status: 'ok' };
    },
  };
}
