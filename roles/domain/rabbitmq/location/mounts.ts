import type { Gate } from '../../../../lib/index.ts';
import { DROP_IN } from '../node/data-folder.ts';
import { askLocation, type Location } from './fact.ts';

/** For operations that start brokers. */
export const disksMounted: Gate = {
  name: 'the data disks are mounted',
  at: ['preflight'],
  async check({ next, query }) {
    return [...(await query(next, askLocation()))].flatMap(([host, location]) => {
      const problem = mountProblem(location);
      return problem === undefined ? [] : `${host}: ${problem}`;
    });
  },
};

export function mountProblem({ unmounted: [mount] }: Location): string | undefined {
  return (
    mount &&
    `the data disk is not mounted at ${mount}, so the broker would start without its data: run there: mount ${mount}. If the disk was removed on purpose, delete it from /etc/fstab, and delete ${DROP_IN} if that file exists`
  );
}
