import { posix } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  defineHandoff,
  directory,
  file,
  type Step,
  type StepBody,
  type StepContext,
  sh,
} from '../../lib/index.ts';
import { provide } from '../domain/build/provide.ts';
import { suspicion } from '../domain/client-test/suspicion.ts';
import { keepalivedNeeds } from '../domain/firewall/proxies.ts';
import { protectionTasks } from '../domain/firewall/step.ts';
import { recordOf, writeRecord } from '../domain/former-proxies/fact.ts';
import { askGreetings, missingGreeting, virtualEndpoints } from '../domain/haproxy/facts/greeting.ts';
import { allVips, virtualAddresses } from '../domain/keepalived/instances.ts';
import { askLinks } from '../domain/keepalived/networkd.ts';
import { addressFact, awaitVips, electionSeconds, misplaced } from '../domain/keepalived/vip.ts';
import { excludeFromUpdates } from '../domain/ownership/automatic-updates.ts';
import { createdOnHost } from '../domain/ownership/on-host.ts';
import { recording } from '../domain/ownership/recording.ts';
import { hasResource } from '../domain/resources.ts';
import { type ProxySteps, proxySteps } from '../domain/rolling/proxies/steps.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { together } from '../domain/together.ts';
import { CONFIG, PID_FILE, UNIT } from './paths.ts';
import { keepalivedOrigin } from './recipe.ts';
import { askSites } from './site.ts';
import { accountTasks, handlers, serviceTasks, unitTasks } from './tasks.ts';

/** `static` would override a setting that keeps a DHCP address, on which a root file system may depend. `yes` includes all others. */
const NETWORKD_DROP_IN = `# Written by ts-play (format 1): changes made here are lost.
[Network]
KeepConfiguration=yes
`;

/** systemd-networkd reads the drop-in when it starts. It is not reloaded, because that would reconfigure the interface. */
const keepAddresses: Step<KeepalivedVars> = async (context) => {
  const [siteOf, links] = await Promise.all([askSites(context), context.query(context.hosts, askLinks)]);
  return (host) => {
    const { interface: main, devices } = siteOf(host);
    const used = [main, ...(devices?.values() ?? [])];
    const options = { tags: ['config'] };
    return [...new Set(used.flatMap((device) => links.get(host.name)?.get(device)?.dropIn ?? []))].flatMap(
      (path) => {
        const dropIn = file(
          { path, content: NETWORKD_DROP_IN, owner: 'root', group: 'root', mode: '0644' },
          options,
        );
        return [directory({ path: posix.dirname(path) }, options), ...createdOnHost(host, [dropIn], /^/)];
      },
    );
  };
};

export const build = provide('keepalived', keepalivedOrigin, 'last');

const openPorts: Step<KeepalivedVars> = (context) => protectionTasks(context, keepalivedNeeds);

const addAccount: Step<KeepalivedVars> = () => (host) => createdOnHost(host, accountTasks(host.vars));

/** The program and its unit. */
const install = build.withUnit(UNIT, unitTasks, (vars) => handlers(vars).restart);

/** The check of HAProxy, keepalived.conf and the service. */
const configureAndStart: Step<KeepalivedVars> = async (context) => {
  const siteOf = await askSites(context);
  return (host) =>
    serviceTasks(host, siteOf(host)).map((task) =>
      hasResource(task, `file ${CONFIG}`)
        ? recording(host, task, ({ changes }) => ({
            before: changes.some(({ from }) => from === 'absent') && writeRecord(recordOf(context.playHosts)),
          }))
        : task,
    );
};

export const rolling: ProxySteps<KeepalivedVars> = proxySteps({
  name: 'keepalived',
  pidFile: PID_FILE,
  configure: together(
    openPorts,
    excludeFromUpdates('keepalived'),
    addAccount,
    install,
    keepAddresses,
    configureAndStart,
  ),
  changeOf: async (context, proxies) => (await import('./change.ts')).keepalivedChange(context, proxies),
});

/** The seconds in which the run has already watched an election end. */
const watchedSeconds = defineHandoff<number>({
  name: 'duration of the election',
  from: 'the role keepalived-build',
  scope: 'play',
});

/** Brings back a virtual IP that no proxy has, although Keepalived runs. */
export const repairAddresses: StepBody<KeepalivedVars> = async (context) => {
  const { rollout, isStarting } = await rolling.progressOf(context);
  if (context.check && (rollout || isStarting)) return;
  const vips = virtualAddresses(context.hosts);
  const seen = await context.query(context.playHosts, addressFact);
  if (
    seen.size < context.playHosts.length ||
    misplaced(vips, seen).every(({ holders }) => holders.length > 0)
  )
    return;
  const started = performance.now();
  const tasks = await (await import('./repair.ts')).repairTasks(context, vips);
  const seconds = (performance.now() - started) / 1000;
  // After a longer time, a failing check has delayed the election, and may delay it further on another proxy.
  if (tasks.length === 0 && seconds <= electionSeconds(context.playHosts))
    context.handOff(watchedSeconds, seconds);
  return ({ name }) => (name === context.hosts[0]?.name ? tasks : []);
};

/** A proxy has each virtual address, and clients reach a broker through it. */
export async function checkAddresses(context: StepContext<KeepalivedVars>): Promise<void> {
  const [first] = context.hosts;
  if (context.check || first === undefined) return;
  const { rollout, isStarting } = await rolling.progressOf(context);
  // A Keepalived that has just started takes the addresses, too, if it does not hear the others.
  const mayCollide = isStarting && !rollout && context.playHosts.length > 1;
  const left = mayCollide
    ? electionSeconds(context.playHosts) + 1 - (await context.received(watchedSeconds, () => 0))
    : 0;
  await awaitVips(context, allVips(first.vars), left);
  await checkClientPath(context);
}

/** Milliseconds before the second try: HAProxy may not have seen a broker yet that has just started. */
const PAUSE = 3000;

/**
 * Warns if a proxy gets no AMQP greeting through a virtual address. It is no error, because brokers may still have to restart.
 * The role rabbit-clients decides that at the end.
 */
async function checkClientPath<V>(context: StepContext<V>): Promise<void> {
  const { hosts, playHosts, query, warn, handOff } = context;
  const [first] = hosts;
  if (first === undefined) return;
  const endpoints = virtualEndpoints(first, virtualAddresses(hosts));
  const greetings = askGreetings(endpoints);
  // The look ahead of a first run must not wait for an address that no host has yet.
  const script = sh`if [ -e ${PID_FILE} ]; then
${greetings.script}
fi`;
  const missing = async (fresh: boolean) => {
    const answers = await query(playHosts, { ...greetings, script, fresh });
    return endpoints.flatMap((endpoint) => missingGreeting(endpoint, answers) ?? []);
  };
  if ((await missing(false)).length === 0) return;
  await sleep(PAUSE);
  const texts = await missing(true);
  for (const text of texts) warn(text);
  handOff(suspicion, texts.length > 0);
}
