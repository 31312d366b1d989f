import { onlyOwnConfig } from '../domain/build/other-config.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { ADMIN_UNIT, CONFIG, PID_FILE, program, UNIT, USERS } from '../domain/haproxy/paths.ts';
import { onlyOwnFiles } from '../domain/own-files.ts';
import { type HaproxyVars, haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';
import { varsOf } from '../domain/vars-of.ts';
import { haproxyConfig } from './config.ts';
import { withPrivatePorts } from './monitor.ts';
import { haproxyUnit } from './unit.ts';

/** Refuses to replace the HAProxy of others. */
export const ownFiles = onlyOwnFiles({
  variable: 'haproxy_adopt',
  files: (host) => ({
    written: managesHaproxy(host) ? [CONFIG, USERS, UNIT, ADMIN_UNIT] : [],
    adopted: host.setting(haproxySettings, 'haproxy_adopt'),
  }),
  keep: (path) =>
    path === CONFIG
      ? 'to keep its frontends, backends and listeners, copy them to haproxy_extra_config'
      : undefined,
  async content(path, host, context) {
    const vars = varsOf<HaproxyVars>(host, haproxySettings);
    // All hosts of the group: which of them are members of the cluster does not matter for this decision.
    if (path === CONFIG) {
      const brokers = context.group(vars.haproxy_backend_group);
      const addressed = await clusterAddresses(context, [host, ...brokers], 'ssh');
      return haproxyConfig(withPrivatePorts(vars, addressed(host)), brokers.map(addressed));
    }
    return path === UNIT || path === ADMIN_UNIT ? haproxyUnit(program(vars)) : undefined;
  },
});

/** Refuses to replace an HAProxy that also reads other files, such as a folder in EXTRAOPTS. */
export const ownConfig = onlyOwnConfig({
  name: 'haproxy',
  pidFile: PID_FILE,
  files: [CONFIG, USERS],
  manages: managesHaproxy,
  adopted: (host) => host.setting(haproxySettings, 'haproxy_adopt'),
});
