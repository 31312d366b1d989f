import type { Gate } from '../../../lib/index.ts';

/** Each host of the run has a cluster address, and no two hosts share one. */
export const ownClusterAddress: Gate = {
  name: 'each host has its cluster address',
  at: ['preflight'],
  async check(context) {
    if (context.next.length === 0) return [];
    return (await import('./problems.ts')).addressProblems(context);
  },
};
