import { defineRole } from '../../lib/index.ts';
import { unitFirst } from '../domain/build/own-unit.ts';
import { provide } from '../domain/build/provide.ts';
import { allVips } from '../domain/keepalived/instances.ts';
import { keepalivedSettings, managesKeepalived } from '../domain/keepalived/settings.ts';
import { awaitVips } from '../domain/keepalived/vip.ts';
import { openFirewalls } from '../domain/protection/gate.ts';
import { keepalivedNeeds } from '../domain/protection/proxies.ts';
import { protectionTasks } from '../domain/protection/step.ts';
import { checkClientPath } from './client-path.ts';
import { freeAddresses } from './free-addresses.ts';
import { lintKeepalived } from './lint.ts';
import { ownConfig, ownFiles } from './own-files.ts';
import { UNIT } from './paths.ts';
import { keepalivedOrigin } from './recipe.ts';
import { askSites } from './site.ts';
import { accountTasks, handlers, serviceTasks, unitTasks } from './tasks.ts';
import { validateKeepalived } from './validate.ts';

const build = provide('keepalived', keepalivedOrigin, 'last');

/** Installs and configures Keepalived, which keeps the virtual addresses on a host whose HAProxy works. */
export const keepalivedBuild = defineRole({
  ...keepalivedSettings,
  description: 'Installs Keepalived for the virtual IPs of the proxies, built from source or as a package.',
  appliesTo: managesKeepalived,
  validate: validateKeepalived,
  lint: lintKeepalived,
  gates: [ownFiles, ownConfig, freeAddresses, openFirewalls('VRRP', keepalivedNeeds, managesKeepalived)],
  steps: [
    (context) => build.make(context),
    async (context) => {
      const [installed, siteOf, isUnitFirst, protection] = await Promise.all([
        build.install(context),
        askSites(context),
        unitFirst(context, UNIT, (vars) => vars.keepalived_install === 'package'),
        protectionTasks(context, keepalivedNeeds),
      ]);
      return (host) => {
        const program = installed(host, { notify: handlers(host.vars).restart });
        const unit = unitTasks(host.vars);
        return [
          ...protection(host),
          ...accountTasks(host.vars),
          ...(isUnitFirst(host) ? [...unit, ...program] : [...program, ...unit]),
          ...serviceTasks(host, siteOf(host)),
        ];
      };
    },
    async (context) => {
      const [first] = context.hosts;
      if (context.check || first === undefined) return () => [];
      await awaitVips(context, allVips(first.vars));
      await checkClientPath(context);
      return () => [];
    },
  ],
});

/**
 * Only makes the build of Keepalived, if no host has it. A playbook can do this side by side with other plays, and install
 * Keepalived later with {@link keepalivedBuild}.
 */
export const keepalivedSource = defineRole({
  ...keepalivedSettings,
  description: 'Compiles Keepalived for the role keepalived-build.',
  appliesTo: managesKeepalived,
  steps: [(context) => build.make(context)],
});
