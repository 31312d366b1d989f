import type { HostView } from '../../../lib/index.ts';
import { FAST, hasFastFailover } from '../../domain/settings/failover.ts';
import { configSettings, lineOf, type Vars } from '../../domain/settings/rabbitmq/config.ts';
import { varsOf } from '../../domain/vars-of.ts';
import { isConfManaged } from '../conf.ts';
import { type PartitionFiles, TICK_KEY, type TickTime } from '../partition-files.ts';
import { CONF, FAILOVER } from '../paths.ts';

/** Erlang's default, in seconds. */
const STANDARD = 60;

/** The tick time that our drop-in file should have; undefined if there should be no such file. */
export function wantedInDropIn(host: HostView): number | undefined {
  return hasFastFailover(host) ? (explicit(host) ?? FAST.tickTime) : undefined;
}

/** The tick time that our drop-in file has now. */
export function foundInDropIn(files: PartitionFiles | undefined): number | undefined {
  return files?.tickTimes?.find(({ path }) => path === FAILOVER)?.seconds;
}

/** The tick time with which the broker starts after this run. */
export function wantedTickTime(host: HostView, files: PartitionFiles | undefined): number {
  return wantedInDropIn(host) ?? setByOthers(host, files).at(-1)?.seconds ?? explicit(host) ?? STANDARD;
}

/** The tick times in all files except the two that are written from variables. */
export function setByOthers(host: HostView, files: PartitionFiles | undefined): readonly TickTime[] {
  const isOurs = (path: string) =>
    path === FAILOVER || (path === CONF && isConfManaged(varsOf<Vars>(host, configSettings)));
  return files?.tickTimes?.filter(({ path }) => !isOurs(path)) ?? [];
}

/** The broker's check of rabbitmq.conf refuses any other value. */
function explicit(host: HostView): number | undefined {
  const seconds = Number(lineOf(host, TICK_KEY)?.value);
  return Number.isInteger(seconds) && seconds > 0 ? seconds : undefined;
}
