import { type HostView, type RoleHost, validateAll } from '../../lib/index.ts';
import { validateInstallation } from '../domain/rabbitmq/install/tasks.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';

type Hosts = readonly RoleHost<Vars>[];

/** Checks the variables of all brokers together, before any host is contacted. @throws Error */
export function validate(hosts: Hosts, { playHosts }: { readonly playHosts: readonly HostView[] }): void {
  validateAll([
    ...hosts.map((host) => () => validateInstallation(host, host.vars.rabbit_packages)),
    ...[validateTypes, validateNames, validatePassword].map((check) => () => check(hosts, playHosts)),
  ]);
}

function validateTypes(hosts: Hosts, playHosts: readonly HostView[]): void {
  if (hosts.length === playHosts.length && hosts.every((host) => host.vars.rabbit_node_type === 'ram')) {
    throw new Error(
      'every node is a ram node: at least one must be a disc node, or a restart loses everything',
    );
  }
}

function validateNames(hosts: Hosts, playHosts: readonly HostView[]): void {
  const [first] = hosts;
  const { rabbit_seed: seed, rabbit_allow_data_loss: allowed = [] } = first?.vars ?? {};
  for (const name of [...allowed, ...(seed === undefined ? [] : [seed])]) {
    if (!playHosts.some((host) => host.name === name)) throw new Error(`${name} is not a host of this play`);
  }
  if (hosts.find(({ name }) => name === seed)?.vars.rabbit_node_type === 'ram') {
    throw new Error(`rabbit_seed is ${seed}, a ram node: only a disc node can be the seed node`);
  }
}

function validatePassword(hosts: Hosts): void {
  if (hosts.some(({ vars }) => /^\s|\s$|[\r\n]/.test(vars.rabbit_admin_password.reveal()))) {
    throw new Error(
      'rabbit_admin_password begins or ends with whitespace, or has several lines: remove the whitespace, such as the newline that ends a YAML block',
    );
  }
}
