// Whether the hosts' platforms can run the cluster. The modules with the advice are loaded only for hosts that need it.
import type { Gate } from '../../../lib/index.ts';
import { keptVars } from '../build/kept.ts';
import { brokerNeeds } from '../firewall/broker.ts';
import { blockedPorts, blockedVrrp } from '../firewall/gate.ts';
import { haproxyNeeds, keepalivedNeeds } from '../firewall/proxies.ts';
import { hasFeature, packagedVersion } from '../haproxy/versions.ts';
import { unavailableBrokers } from '../rabbitmq/install/gate.ts';
import { brokerMissing } from '../rabbitmq/install/installed.ts';
import { type HaproxyVars, haproxySettings, managesHaproxy } from '../settings/haproxy.ts';
import { keepalivedSettings, managesKeepalived } from '../settings/keepalived.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

export const brokerPlatforms: Gate = {
  name: "the inventory fits the brokers' platforms",
  at: ['preflight'],
  async check(context) {
    const { next, query, roles } = context;
    const [missing, lacking, blocked] = await Promise.all([
      query(next, brokerMissing),
      unavailableBrokers(context),
      blockedPorts(context, roles.includes(joinSettings.name) ? next : [], brokerNeeds),
    ]);
    const fresh = next.filter(({ name }) => missing.get(name));
    if (fresh.length + lacking.size + blocked.length === 0) return [];
    return (await import('./brokers.ts')).brokerReasons(context, fresh, lacking, blocked);
  },
};

export const proxyPlatforms: Gate = {
  name: "the inventory fits the proxies' platforms",
  at: ['preflight'],
  async check(context) {
    const { next, roles } = context;
    const haproxies = roles.includes(haproxySettings.name) ? next.filter(managesHaproxy) : [];
    const keepaliveds = roles.includes(keepalivedSettings.name) ? next.filter(managesKeepalived) : [];
    const [fronts, vrrp, oldUfw, ...doubtful] = await Promise.all([
      blockedPorts(context, haproxies, haproxyNeeds),
      blockedPorts(context, keepaliveds, keepalivedNeeds),
      blockedVrrp(context, keepaliveds),
      ...haproxies.map(async (host) => {
        const vars = await keptVars<HaproxyVars>(context, host, haproxySettings);
        const version = await packagedVersion(context, host, vars);
        const isUnknown = vars.haproxy_install === 'package' && version === undefined;
        return isUnknown || !hasFeature(vars, 'clitcpka-idle', version) ? [{ host, vars, version }] : [];
      }),
    ]);
    if ([fronts, vrrp, ...doubtful].every(({ length }) => length === 0)) return oldUfw;
    const { proxyReasons } = await import('./proxies.ts');
    return [...oldUfw, ...(await proxyReasons(context, doubtful.flat(), [...fronts, ...vrrp]))];
  },
};
