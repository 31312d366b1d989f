import { inputError, type RoleHost, type ValidateContext, validateAll } from '../../lib/index.ts';
import { validateSource } from '../domain/build/source.ts';
import { isVip } from '../domain/keepalived/addresses.ts';
import { allVips, instancesOf } from '../domain/keepalived/instances.ts';
import { priorities } from '../domain/keepalived/priority.ts';
import { haproxySettings } from '../domain/settings/haproxy.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { globalDefs } from './config.ts';
import { certainOutages } from './lint.ts';
import { keepalivedRecipe } from './recipe.ts';

type Hosts = readonly RoleHost<KeepalivedVars>[];
type Context = Pick<ValidateContext, 'playHosts' | 'designOnly' | 'placeOf'> &
  Partial<Pick<ValidateContext, 'group'>>;

/** Checks the variables before any host is contacted. */
export function validateKeepalived(hosts: Hosts, context: Context): void {
  validateAll([
    ...hosts.flatMap(({ name, vars }) => [
      () => validateInstall(vars, context),
      () => validateInstances(vars, context),
      () => validateVips(name, vars, context),
      () => globalDefs(vars, vars.keepalived_router_id ?? name),
      () => validateState(name, vars),
    ]),
    () => validateAgreement(hosts),
    () => validateOrder(context),
  ]);
  // The linter reports these errors together with its other findings.
  if (!context.designOnly) rejectOutages(hosts, context);
}

function rejectOutages(hosts: Hosts, { placeOf }: Context): void {
  const at = (host: string, variable: string) => ({ hosts: [host], where: placeOf?.(host, variable) ?? {} });
  validateAll(
    certainOutages({ play: '', hosts, at }).map(({ what, where, why, next }) => () => {
      throw inputError(what, { where, why, next });
    }),
  );
}

function validateState(name: string, vars: KeepalivedVars): void {
  if (vars.keepalived_state === 'MASTER' && !vars.keepalived_preempt) {
    throw inputError(
      `keepalived_state of ${name} is MASTER without keepalived_preempt: a MASTER takes over the virtual IPs whenever it starts`,
    );
  }
}

function validateInstall(vars: KeepalivedVars, context: Context): void {
  const { keepalived_install: how, keepalived_use_installed: installed } = vars;
  if (how === 'package' && installed !== undefined) {
    throw inputError('keepalived_use_installed needs keepalived_install: source, but it is package');
  }
  // A package or an installed build needs no source.
  if (how === 'package' || installed !== undefined) return;
  validateSource(keepalivedRecipe(vars), context);
}

function validateInstances(vars: KeepalivedVars, { playHosts }: Context): void {
  const instances = instancesOf(vars);
  for (const [index, { name, virtual_router_id: id, prefer }] of instances.entries()) {
    for (const other of instances.slice(index + 1)) {
      if (other.name === name) throw inputError(`two groups of virtual IPs have the name ${name}`);
      if (other.virtual_router_id === id) {
        throw inputError(
          `${name} and ${other.name} both have virtual_router_id ${id}: each group needs a different one`,
        );
      }
    }
    if (prefer !== undefined && !playHosts.some((host) => host.name === prefer)) {
      throw inputError(`${name} in keepalived_instances prefers ${prefer}, which is not a host of this play`);
    }
  }
}

function validateVips(name: string, vars: KeepalivedVars, { playHosts, group, placeOf }: Context): void {
  const brokers = playHosts.flatMap(
    (host) => group?.(host.setting(haproxySettings, 'haproxy_backend_group')) ?? [],
  );
  const vips = allVips(vars);
  const refuse = (vip: string, what: string) =>
    inputError(what, {
      where: placeOf?.(name, vars.keepalived_vips.includes(vip) ? 'keepalived_vips' : 'keepalived_instances'),
    });
  for (const vip of vips) {
    if (!isVip(vip)) {
      throw refuse(
        vip,
        `"${vip}" in keepalived_vips is not an IPv4 address, such as 192.0.2.200 or 192.0.2.200/24`,
      );
    }
    const [address] = vip.split('/');
    const owner = [...playHosts, ...brokers].find((host) => host.address === address);
    if (owner) throw refuse(vip, `${vip} in keepalived_vips is the address of the host ${owner.name}`);
  }
  const addresses = vips.map((vip) => vip.split('/')[0]);
  const duplicate = vips.find((_, index) => addresses.indexOf(addresses[index]) !== index);
  if (duplicate !== undefined)
    throw refuse(duplicate, `keepalived_vips contains ${duplicate.split('/')[0]} twice`);
}

/** Hosts that differ in one of these would ignore each other's announcements, and all would hold the addresses. */
function validateAgreement(hosts: Hosts): void {
  const [first] = hosts;
  const common: Readonly<Record<string, (vars: KeepalivedVars) => string>> = {
    keepalived_virtual_router_id: (vars) => String(vars.keepalived_virtual_router_id),
    keepalived_vips: (vars) => vars.keepalived_vips.toSorted().join(' '),
    keepalived_instances: (vars) => JSON.stringify(vars.keepalived_instances),
    keepalived_auth_pass: (vars) => vars.keepalived_auth_pass.reveal(),
    keepalived_advert_int: (vars) => String(vars.keepalived_advert_int),
    keepalived_unicast: (vars) => String(vars.keepalived_unicast),
    keepalived_preempt: (vars) => String(vars.keepalived_preempt),
  };
  for (const [name, value] of Object.entries(common)) {
    const other = hosts.find(({ vars }) => first && value(vars) !== value(first.vars));
    if (first && other) {
      throw inputError(
        `${name} differs between ${first.name} and ${other.name}, which share the virtual IPs`,
      );
    }
  }
  const masters = hosts.filter(({ vars }) => vars.keepalived_state === 'MASTER').map(({ name }) => name);
  if (masters.length > 1) throw inputError(`only one host can be MASTER, not ${masters.join(' and ')}`);
}

function validateOrder({ playHosts }: Context): void {
  const owners = new Map<number, string>();
  for (const [name, priority] of priorities(playHosts)) {
    const other = owners.get(priority);
    if (other !== undefined) {
      throw inputError(
        `${other} and ${name} both have keepalived_priority ${priority}: each host needs a different one`,
      );
    }
    owners.set(priority, name);
  }
}
