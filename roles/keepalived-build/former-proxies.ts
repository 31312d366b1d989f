import type { Gate, Step } from '../../lib/index.ts';
import { readProxyMembership } from '../domain/former-proxies/membership.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';

/** A proxy that has left the group would not get new VRRP settings, and would then take the virtual IPs too. */
export const formerProxiesCanStop: Gate = {
  name: 'hosts that have left the group of proxies can be stopped',
  at: ['preflight'],
  async check(context) {
    const { former, deleted } = await readProxyMembership(context);
    if (former.length + deleted.length === 0) return [];
    const { obstacles, stillServing } = await import('./retire.ts');
    return [
      ...(former.length > 0 ? await obstacles(context, former) : []),
      ...(deleted.length > 0 ? await stillServing(context, former) : []),
    ];
  },
};

/**
 * Stops the hosts that have left the group. If a remaining proxy can take over, that happens `before` Keepalived changes. Otherwise
 * it happens `after` Keepalived has started on the new proxies.
 */
export function stopFormerProxies(moment: 'before' | 'after'): Step<KeepalivedVars> {
  return async (context) => {
    const survey = await readProxyMembership(context);
    if (survey.former.length + survey.outdated.length === 0) return () => [];
    return (await import('./retire.ts')).retire(context, survey, moment);
  };
}
