import { defineFact, nameOfStep, type Step, type StepContext, sh, step } from '../../lib/index.ts';
import { provide } from '../domain/build/provide.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { haproxyNeeds } from '../domain/firewall/proxies.ts';
import { protectionTasks } from '../domain/firewall/step.ts';
import { answersFact } from '../domain/haproxy/facts/answers.ts';
import { CONFIG, PID_FILE, UNIT, USERS } from '../domain/haproxy/paths.ts';
import { versionedVars } from '../domain/haproxy/versions.ts';
import { excludeFromUpdates } from '../domain/ownership/automatic-updates.ts';
import { createdOnHost } from '../domain/ownership/on-host.ts';
import { admitReady, currentAddresses, followDrains } from '../domain/rolling/brokers/switching.ts';
import { type ProxySteps, proxySteps } from '../domain/rolling/proxies/steps.ts';
import { routesOf } from '../domain/routes/links.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { together } from '../domain/together.ts';
import { backendsOf } from './backends.ts';
import { positionOf } from './hard-stop.ts';
import { foreseeInterruptions, rememberInterruptions, warnAboutInterruptions } from './interruptions.ts';
import { warnOfOpenedPorts, withPrivatePorts } from './monitor.ts';
import { oldWorkerTasks } from './old-worker.ts';
import { haproxyOrigin } from './recipe.ts';
import { accountTasks, handlers, serviceTasks, unitTasks } from './tasks.ts';

export const build = provide('haproxy', haproxyOrigin);

const openPorts: Step<HaproxyVars> = (context) => protectionTasks(context, haproxyNeeds);

const addAccount: Step<HaproxyVars> = () => (host) => createdOnHost(host, accountTasks(host.vars));

/** The program and its unit. */
const install = build.withUnit(UNIT, unitTasks, (vars) => handlers(vars).reload);

/** The environment variables, the load balancing and the service. */
const configureAndStart: Step<HaproxyVars> = async (context) => {
  const brokers = context.hosts.flatMap(({ vars }) => context.group(vars.haproxy_backend_group));
  const [addressed, backends, versioned] = await Promise.all([
    clusterAddresses(context, [...brokers, ...context.hosts]),
    backendsOf(context),
    versionedVars(context),
    rememberInterruptions(context),
    warnOfOpenedPorts(context),
  ]);
  return (host) => {
    const { name, vars } = host;
    const position = positionOf(name, context.playHosts);
    return [
      ...createdOnHost(host, oldWorkerTasks(vars), /follow-old-worker/),
      ...createdOnHost(
        host,
        serviceTasks(
          withPrivatePorts(versioned.get(name) ?? vars, addressed(host)),
          backends(vars).map(addressed),
          position,
        ),
      ),
    ];
  };
};

export const rolling: ProxySteps<HaproxyVars> = proxySteps({
  name: 'haproxy',
  pidFile: PID_FILE,
  isAdopting: (vars) => vars.haproxy_adopt.length > 0,
  startsWhenInstalled: (vars) => vars.haproxy_install === 'package',
  // A new unit is written before the package is installed, and starts nothing without the list of users.
  startFiles: [UNIT, USERS],
  configure: together(openPorts, excludeFromUpdates('haproxy'), addAccount, install, configureAndStart),
  changeOf: async (context) => (await import('./change.ts')).haproxyChange(context),
});

/** The state of the servers that haproxy.cfg does not have: the addresses of host names, and who is drained. */
export const admitClients: Step<HaproxyVars> = async (context) => {
  const routes = await routesOf(context, context.hosts);
  const [admitted, drained] = await Promise.all([admitReady(context, routes), followDrains(context, routes)]);
  return ({ name }) => [...currentAddresses(routes, name), ...admitted(name), ...drained(name)];
};

export async function checkAnswers(context: StepContext<HaproxyVars>): Promise<void> {
  if (context.check) return foreseeInterruptions(context);
  await Promise.all([
    ...context.hosts.map((host) => context.query([host], answersFact(host.vars.haproxy_health_port))),
    warnAboutInterruptions(context),
  ]);
}

const hasHaproxy = defineFact<boolean>({
  name: 'whether HAProxy is installed',
  script: sh`if [ -e ${CONFIG} ]; then echo yes; fi`,
  parse: ({ stdout }) => stdout.trim() === 'yes',
});

/** The same step, but only for hosts that have HAProxy. */
export function onExisting(original: Step<HaproxyVars>): Step<HaproxyVars> {
  return step(nameOfStep(original) ?? 'update', async (context) => {
    const installed = await context.query(context.hosts, hasHaproxy);
    const hosts = context.hosts.filter(({ name }) => installed.get(name));
    if (hosts.length === 0) return;
    const layout = await original({ ...context, hosts });
    return (host) => (installed.get(host.name) ? layout(host) : []);
  });
}
