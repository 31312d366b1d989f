// A rollback in batches begins with the hosts that are down, so that it does not restart the last working host first.
import { defineFact } from '../../../model/fact.ts';
import { fileName } from '../../../model/handler-marker.ts';
import { inMarkerFolders } from '../../../model/host-state.ts';
import { sh } from '../../../util/sh.ts';
import type { History } from './history.ts';
import type { Context } from './recorded-runs.ts';

/** 3 if a handler of the run has failed on the host; 1 if one is only pending, as on a host that waited for another; otherwise 0. */
export async function urgencyOf(name: string, { handlers }: History, { query }: Context): Promise<number> {
  const prefixes = handlers.flatMap(({ marker }) => marker ?? []);
  const fact = defineFact({
    name: 'pending handlers of a run',
    fresh: true,
    script: inMarkerFolders(
      sh`for p in ${prefixes}; do for f in "$folder/$p"*; do [ ! -f "$f" ] || { echo pending; cat "$f"; }; done; done`,
    ),
    parse({ stdout }) {
      const hasOwnTurn = stdout.split('\n').some((line) => line.split(':')[2] === fileName(name));
      return hasOwnTurn ? 3 : Number(stdout !== '');
    },
  });
  return (await query([{ name }], fact)).get(name) ?? 0;
}
