import type { Step, StepContext } from '../../lib/index.ts';
import { provide } from '../domain/build/provide.ts';
import { allVips } from '../domain/keepalived/instances.ts';
import type { KeepalivedVars } from '../domain/keepalived/settings.ts';
import { awaitVips } from '../domain/keepalived/vip.ts';
import { createdOnHost } from '../domain/made/on-host.ts';
import { keepalivedNeeds } from '../domain/protection/proxies.ts';
import { protectionTasks } from '../domain/protection/step.ts';
import { checkClientPath } from './client-path.ts';
import { UNIT } from './paths.ts';
import { keepalivedOrigin } from './recipe.ts';
import { askSites } from './site.ts';
import { accountTasks, handlers, serviceTasks, unitTasks } from './tasks.ts';

export const build = provide('keepalived', keepalivedOrigin, 'last');

export const openPorts: Step<KeepalivedVars> = (context) => protectionTasks(context, keepalivedNeeds);

export const addAccount: Step<KeepalivedVars> = () => (host) => createdOnHost(host, accountTasks(host.vars));

/** The program and its unit. */
export const install = build.withUnit(UNIT, unitTasks, (vars) => handlers(vars).restart);

/** The check of HAProxy, keepalived.conf and the service. */
export const configureAndStart: Step<KeepalivedVars> = async (context) => {
  const siteOf = await askSites(context);
  return (host) => serviceTasks(host, siteOf(host));
};

/** A proxy has each virtual address, and clients reach a broker through it. */
export async function checkAddresses(context: StepContext<KeepalivedVars>): Promise<void> {
  const [first] = context.hosts;
  if (context.check || first === undefined) return;
  await awaitVips(context, allVips(first.vars));
  await checkClientPath(context);
}
