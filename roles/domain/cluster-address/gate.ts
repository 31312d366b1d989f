import type { Gate } from '../../../lib/index.ts';
import { backendsOf } from '../settings/haproxy.ts';
import { hasClusterAddress } from './choose.ts';

/** Each host of the run has the cluster address that its variables describe, and no two hosts share one. */
export const ownClusterAddress: Gate = {
  name: 'each host has its cluster address',
  at: ['preflight'],
  async check(context) {
    const { next, playHosts, roles } = context;
    const backends = roles.includes('haproxy-build') ? next.flatMap((host) => backendsOf(host, context)) : [];
    if (next.length === 0 || ![...new Set([...playHosts, ...backends])].some(hasClusterAddress)) return [];
    return (await import('./problems.ts')).addressProblems(context);
  },
};
