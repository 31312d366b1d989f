import { defineRole } from '../../lib/index.ts';
import { unitFirst } from '../domain/build/own-unit.ts';
import { provide } from '../domain/build/provide.ts';
import { answersFact } from '../domain/haproxy/facts/answers.ts';
import { UNIT } from '../domain/haproxy/paths.ts';
import { haproxySettings, managesHaproxy } from '../domain/haproxy/settings.ts';
import { switchedTo } from '../domain/haproxy/tasks/held.ts';
import { versionedVars } from '../domain/haproxy/versions.ts';
import { noSwitch } from '../domain/migration/progress/switch.ts';
import { openFirewalls } from '../domain/protection/gate.ts';
import { haproxyNeeds } from '../domain/protection/proxies.ts';
import { protectionTasks } from '../domain/protection/step.ts';
import { backendsOf } from './backends.ts';
import { onExisting } from './existing.ts';
import { positionOf } from './hard-stop.ts';
import { foreseeInterruptions, rememberInterruptions, warnAboutInterruptions } from './interruptions.ts';
import { lintHaproxy } from './lint.ts';
import { ownConfig, ownFiles } from './own-files.ts';
import { haproxyOrigin } from './recipe.ts';
import { accountTasks, configTask, handlers, serviceTasks, unitTasks } from './tasks.ts';
import { validateHaproxy } from './validate.ts';

export { sessionsQuestion } from '../deprecated/sessions.ts';
export type { AdminState } from '../domain/haproxy/facts/servers.ts';
export { serverState, sessionsFact } from '../domain/haproxy/tasks/server-state.ts';

const build = provide('haproxy', haproxyOrigin);

/** Installs and configures HAProxy in front of the brokers. A new configuration or version needs only a reload. */
export const haproxyBuild = defineRole({
  ...haproxySettings,
  description: 'Installs HAProxy in front of the brokers, built from source or as a package.',
  appliesTo: managesHaproxy,
  validate: validateHaproxy,
  lint: lintHaproxy,
  gates: [
    ownFiles,
    ownConfig,
    openFirewalls('HAProxy', haproxyNeeds, managesHaproxy),
    noSwitch((proxy) => proxy.setting(haproxySettings, 'haproxy_backend_group')),
  ],
  steps: [
    (context) => build.make(context),
    async (context) => {
      const [backends, installed, isUnitFirst, protection, versioned] = await Promise.all([
        backendsOf(context),
        build.install(context),
        unitFirst(context, UNIT, (vars) => vars.haproxy_install === 'package'),
        protectionTasks(context, haproxyNeeds),
        versionedVars(context),
        rememberInterruptions(context),
      ]);
      return (host) => {
        const program = installed(host, { notify: handlers(host.vars).reload });
        const unit = unitTasks(host.vars);
        return [
          ...protection(host),
          ...accountTasks(host.vars),
          ...(isUnitFirst(host) ? [...unit, ...program] : [...program, ...unit]),
          ...serviceTasks(
            versioned.get(host.name) ?? host.vars,
            backends(host.vars),
            positionOf(host.name, context.playHosts),
          ),
        ];
      };
    },
    async (context) => {
      // This step runs after the handlers, so it checks the reloaded HAProxy.
      if (context.check) await foreseeInterruptions(context);
      else {
        await Promise.all([
          ...context.hosts.map((host) => context.query([host], answersFact(host.vars.haproxy_health_port))),
          warnAboutInterruptions(context),
        ]);
      }
      return () => [];
    },
  ],
});

/**
 * Only makes the build of HAProxy, if no host has it. A playbook can do this side by side with other plays, and install
 * HAProxy later with {@link haproxyBuild}.
 */
export const haproxySource = defineRole({
  ...haproxySettings,
  description: 'Compiles HAProxy for the role haproxy-build.',
  appliesTo: managesHaproxy,
  steps: [(context) => build.make(context)],
});

/** The same role for playbooks that change only the brokers: it installs HAProxy on no further host. */
export const haproxyUpdate = defineRole({
  ...haproxyBuild.definition,
  description: 'Updates the proxies that have HAProxy already.',
  steps: haproxyBuild.definition.steps.map(onExisting),
});

/**
 * Only haproxy.cfg, for the operation rabbit-blue-green: it names the group of the backends, and reloads the proxies when all of them
 * have the file.
 */
export const haproxySwitch = defineRole({
  ...haproxySettings,
  description: 'Writes the configuration for another cluster.',
  appliesTo: managesHaproxy,
  steps: [
    async (context) => {
      const group = await context.received(switchedTo, () => undefined);
      if (group === undefined) return () => [];
      const versioned = await versionedVars(context);
      return ({ name, vars }) => [
        configTask(versioned.get(name) ?? vars, context.group(group), positionOf(name, context.playHosts)),
      ];
    },
  ],
});
