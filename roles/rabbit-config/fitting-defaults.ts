// The defaults that depend on what a broker's host can have.
import {
  fileOrigins,
  formatSize,
  type Gate,
  type GateContext,
  type HostView,
  type RoleHost,
  type StepContext,
  type Task,
} from '../../lib/index.ts';
import { withClusterAddresses } from '../domain/cluster-address/resolve.ts';
import { askHostsFile, misleadingTemplate } from '../domain/host-names/hosts-file.ts';
import { resolveHostNames } from '../domain/host-names/names.ts';
import { tooOldForPrivatePorts } from '../domain/host-names/private-ports.ts';
import { askSpace, diskLimitOf, RELATIVE, settingsOf } from '../domain/rabbitmq/facts/disk-space.ts';
import { askBroker } from '../domain/rabbitmq/facts/snapshot.ts';
import { isGiven } from '../domain/settings/given.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { partitionHandlingOf } from '../domain/settings/rabbitmq/partition-handling.ts';
import { valueOn, varsOf } from '../domain/vars-of.ts';
import { isConfManaged } from './conf.ts';
import { conflicts } from './failover/gate.ts';
import { MARKS } from './own-files.ts';
import { askPartitionFiles, type PartitionFiles, TICK_KEY } from './partition-files.ts';
import { CONF, DROP_INS } from './paths.ts';

/** The values for the variables that stay off. */
const OFF = {
  rabbit_failover: 'standard',
  rabbit_config_private_ports: false,
  rabbit_config_disk_reserve: 0,
} as const;

/** The bytes that publishers must still be able to write under a new disk limit. */
const HEADROOM = 1e9;

type ConfigStep = (context: StepContext<Vars>) => Promise<(host: RoleHost<Vars>) => readonly Task[]>;
type Variable = keyof typeof OFF;
type Context = Pick<GateContext, 'playHosts' | 'group' | 'query'>;
/** Why each variable stays off. */
type Reasons = Readonly<Partial<Record<Variable, string | undefined>>>;

/** A gate that names its facts, so that they share the round trip in which the defaults are fitted. */
export interface PrefetchingGate extends Gate {
  prefetch?(context: GateContext): Promise<unknown>;
}

/** The same gate, for brokers without the defaults that do not fit. */
export function fittingGate({ prefetch, ...gate }: PrefetchingGate): Gate {
  return {
    ...gate,
    async check(context) {
      const [misfits] = await Promise.all([misfitsOf(context, context.next), prefetch?.(context)]);
      const fit = fitterOf(misfits);
      if (fit === undefined) return gate.check(context);
      const [next, playHosts] = [context.next.map(fit), context.playHosts.map(fit)];
      return gate.check({ ...context, next, playHosts, group: (name) => context.group(name).map(fit) });
    },
  };
}

/**
 * The same step, for brokers without the defaults that do not fit. It warns about each of them.
 * @param prefetch reads the step's facts, so that they share the round trip in which the defaults are fitted
 */
export function fittingStep(
  body: ConfigStep,
  prefetch?: (context: StepContext<Vars>) => Promise<unknown>,
): ConfigStep {
  return async (context) => {
    const [misfits] = await Promise.all([misfitsOf(context, context.hosts), prefetch?.(context)]);
    const fit = fitterOf(misfits);
    if (fit === undefined) return body(context);
    const notes = [...misfits.values()].flatMap((reasons) => Object.entries(reasons));
    for (const text of new Set(
      notes.flatMap(([name, why]) => (why ? `the default of ${name} stays off, because ${why}` : [])),
    ))
      context.warn(text);
    const own = <H extends RoleHost<Vars>>(host: H): H => ({
      ...fit(host),
      vars: varsOf<Vars>(fit(host), configSettings),
    });
    const [layout, names] = await Promise.all([
      body({ ...context, hosts: context.hosts.map(own), playHosts: context.playHosts.map(fit) }),
      resolveHostNames(context),
    ]);
    // The role rabbit-join leaves the hosts entries to this role wherever the inventory asks for private ports.
    return (host) => [
      ...(hasPrivatePorts(host) && !hasPrivatePorts(fit(host)) ? names(host) : []),
      ...layout(own(host)),
    ];
  };
}

/** A broker without the defaults that do not fit. */
export async function fittingHost(host: RoleHost<Vars>, context: Context): Promise<RoleHost<Vars>> {
  const fitted = fitterOf(await misfitsOf(context, [host]))?.(host);
  return fitted ? { ...fitted, vars: varsOf<Vars>(fitted, configSettings) } : host;
}

function fitterOf(misfits: ReadonlyMap<string, Reasons>): (<H extends HostView>(host: H) => H) | undefined {
  if (![...misfits.values()].some((reasons) => Object.values(reasons).some(Boolean))) return undefined;
  return (host) => {
    const reasons = misfits.get(host.name) ?? {};
    const isOff = (name: string): name is Variable =>
      Object.entries(reasons).some(([key, why]) => key === name && why);
    const setting: unknown = (...[of, name]: [Parameters<typeof valueOn>[1], string]) =>
      isOff(name) ? OFF[name] : valueOn(host, of, name);
    // The values in OFF have the types of their variables.
    return { ...host, setting: setting as HostView['setting'] };
  };
}

/** By broker. All brokers need the same tick time, so one broker's reason against fast failover applies to all. */
async function misfitsOf(
  context: Context,
  hosts: readonly HostView[],
): Promise<ReadonlyMap<string, Reasons>> {
  const [failover, own] = await Promise.all([
    failoverMisfit(context),
    Promise.all(hosts.map(async (host) => [host.name, await confMisfits(host, context)] as const)),
  ]);
  const byHost = new Map(own);
  return new Map(
    context.playHosts.map(({ name }) => [name, { rabbit_failover: failover, ...byHost.get(name) }]),
  );
}

async function failoverMisfit({ playHosts, query }: Context): Promise<string | undefined> {
  if (!playHosts.every((host) => !isGiven(host, joinSettings, 'rabbit_failover'))) return undefined;
  const [files, nodes] = await Promise.all([
    query(playHosts, askPartitionFiles),
    query(playHosts, askBroker),
  ]);
  const hasKhepri = [...nodes.values()].some(({ disk }) => disk.khepri);
  const reasons = playHosts.map((host) => {
    const found = files.get(host.name);
    if (found === undefined) return undefined;
    if (!hasKhepri && keptHandling(host, found) === 'ignore')
      return `${host.name} keeps the partition handling ignore`;
    if (found.elsewhere !== undefined) return `the broker on ${host.name} does not read ${DROP_INS}`;
    const hasOwn = found.envWithTickTime !== undefined || conflicts(host, found).length > 0;
    return hasOwn ? `a file on ${host.name} that ts-play did not write sets ${TICK_KEY}` : undefined;
  });
  return reasons.find(Boolean);
}

/** The partition handling that a broker has from its files, if the role does not set one. */
function keptHandling(host: HostView, { files, ours, written = [] }: PartitionFiles): string | undefined {
  if (partitionHandlingOf(host) !== undefined) return undefined;
  const own = files.findLast(({ path }) => !written.includes(path))?.value;
  const isKept = host.setting(configSettings, 'rabbit_config_partition_handling') === 'keep';
  return isKept ? (ours ?? own ?? 'ignore') : own;
}

async function confMisfits(host: HostView, context: Context): Promise<Reasons> {
  const vars = varsOf<Vars>(host, configSettings);
  const [hasPorts, hasReserve] = [
    !isGiven(host, configSettings, 'rabbit_config_private_ports') && vars.rabbit_config_private_ports,
    !isGiven(host, configSettings, 'rabbit_config_disk_reserve') &&
      !(RELATIVE in vars.rabbit_config_settings) &&
      RELATIVE in settingsOf(host),
  ];
  if (!hasPorts && !hasReserve) return {};
  const given = {
    ...vars,
    ...(hasPorts && { rabbit_config_private_ports: OFF.rabbit_config_private_ports }),
    ...(hasReserve && { rabbit_config_disk_reserve: OFF.rabbit_config_disk_reserve }),
  };
  const [file, version, ports, reserve] = await Promise.all([
    isConfManaged(given) ? undefined : unmanagedConf(host, vars, context),
    hasPorts ? tooOldForPrivatePorts(context, host) : undefined,
    hasPorts ? rewrittenHostsFile(host, context) : undefined,
    hasReserve ? reserveMisfit(host, context) : undefined,
  ]);
  return {
    rabbit_config_private_ports: hasPorts ? (file ?? version ?? ports) : undefined,
    rabbit_config_disk_reserve: hasReserve ? (file ?? reserve) : undefined,
  };
}

async function unmanagedConf(host: HostView, vars: Vars, { query }: Context): Promise<string | undefined> {
  const { name } = host;
  if (vars.rabbit_config_keep.includes(CONF)) return `rabbit_config_keep lists ${CONF}`;
  const [files, origins] = await Promise.all([
    query([host], askPartitionFiles),
    query([host], fileOrigins([CONF], MARKS)),
  ]);
  const main = files.get(name)?.main;
  if (main !== undefined) return `the broker on ${name} reads ${main}`;
  const isForeign =
    origins.get(name)?.get(CONF)?.origin === 'foreign' && !vars.rabbit_config_adopt.includes(CONF);
  return isForeign
    ? `ts-play did not write ${CONF} on ${name}; adopt.ts copies its settings to the inventory`
    : undefined;
}

async function rewrittenHostsFile(host: HostView, context: Context): Promise<string | undefined> {
  const [[addressed], files] = await Promise.all([
    withClusterAddresses(context, [host], 'ssh'),
    context.query([host], askHostsFile),
  ]);
  const template = misleadingTemplate(host, files.get(host.name), addressed?.address);
  if (template === undefined) return undefined;
  return `cloud-init rewrites /etc/hosts on ${host.name}, and "${addressed?.address} {{fqdn}} {{hostname}}" is not the first entry of ${template}`;
}

/** A limit that the broker already has stays, also when the disk fills up. */
async function reserveMisfit(host: HostView, { query }: Context): Promise<string | undefined> {
  const space = (await query([host], askSpace)).get(host.name);
  if (space?.otherFile) return `${space.otherFile} on ${host.name} sets a disk limit`;
  const settings = new Map(Object.entries(settingsOf(host)));
  if (space === undefined || space.settings.get(RELATIVE) === settings.get(RELATIVE)) return undefined;
  const needed = diskLimitOf({ ...space, settings }) + HEADROOM;
  return space.free < needed
    ? `it needs ${formatSize(needed, 1000)} of free disk space, and ${host.name} has ${formatSize(space.free, 1000)}`
    : undefined;
}
