import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../../lib/util/package.ts';
import { type Played, play, troubles } from '../../support/lab.ts';

/** Runs shipped playbooks, by their names, with this inventory. */
export function playbooksOn(inventory: string) {
  const run = (playbook: string, ...args: readonly string[]): Promise<Played> =>
    play(join(packageRoot, 'playbooks', `${playbook}.ts`), args, { inventory });
  async function succeeds(playbook: string, ...args: readonly string[]): Promise<Played> {
    const played = await run(playbook, ...args);
    assert.equal(played.code, 0, troubles(played));
    return played;
  }
  return { run, succeeds };
}

/** The texts of all reports of a run. */
export const reports = ({ events }: Played): string =>
  events.flatMap((each) => (each.type === 'report' ? each.text : [])).join('\n');
