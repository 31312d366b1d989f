import { defineRole, step } from '../../lib/index.ts';
import { packagesAvailable } from '../domain/build/available.ts';
import { keepingInstallation } from '../domain/build/kept.ts';
import { ownClusterAddress } from '../domain/cluster-address/gate.ts';
import { proxyPlatforms } from '../domain/platforms/gates.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { type KeepalivedVars, keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { together } from '../domain/together.ts';
import { formerProxiesCanStop, stopFormerProxies } from './former-proxies.ts';
import { freeAddresses } from './free-addresses.ts';
import { lintKeepalived } from './lint.ts';
import { reachableVips, sameVrrpNetwork, warnOfMisplacedVip } from './misplaced-vip.ts';
import { ownConfig, ownFiles } from './own-files.ts';
import { keepalivedOrigin } from './recipe.ts';
import { build, checkAddresses, repairAddresses, rolling } from './steps.ts';
import { validateKeepalived } from './validate.ts';

const kept = keepingInstallation<KeepalivedVars>(keepalivedSettings);

/** Installs and configures Keepalived, which keeps the virtual IPs on a host whose HAProxy works. */
export const keepalivedBuild = defineRole({
  ...keepalivedSettings,
  ...CLUSTER_ROLE,
  description: 'Installs Keepalived for the virtual IPs of the proxies, built from source or as a package.',
  appliesTo: managesKeepalived,
  validate: validateKeepalived,
  lint: lintKeepalived,
  gates: [
    packagesAvailable(keepalivedSettings, keepalivedOrigin, managesKeepalived),
    ownFiles,
    ownConfig,
    ownClusterAddress,
    sameVrrpNetwork,
    reachableVips,
    freeAddresses,
    formerProxiesCanStop,
    proxyPlatforms,
    sharedSettings,
  ],
  steps: [
    step('download and compile', build.make),
    step('stop former proxies', together(warnOfMisplacedVip, stopFormerProxies('before'))),
    step('install, configure and start', rolling.changeStandby),
    step('change the active proxies', rolling.changeActive),
    step('return the standby proxies to service', rolling.resume),
    step('take over from former proxies', stopFormerProxies('after')),
    step('restore missing virtual IPs', repairAddresses),
    step('watch the virtual IPs', rolling.commit),
    step('connect through the virtual IPs', checkAddresses),
  ].map(kept),
});

/**
 * Compiles Keepalived if no host has the build yet, but does not install it. A playbook can do this side by side with
 * other plays, and install Keepalived later with {@link keepalivedBuild}.
 */
export const keepalivedSource = defineRole({
  ...keepalivedSettings,
  ...CLUSTER_ROLE,
  description: 'Compiles Keepalived for the role keepalived-build.',
  appliesTo: managesKeepalived,
  steps: [kept(step('download and compile', build.make))],
});
