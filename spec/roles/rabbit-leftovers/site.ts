import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type CheckedVars,
  type Fact,
  type HostView,
  nameOfStep,
  type Playbook,
  parseInventory,
  type RoleUse,
  type StepContext,
  type Task,
} from '../../../lib/index.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { loadPlaybook } from '../../../lib/load/load-playbook.ts';
import { orNoTasks } from '../../../lib/model/step.ts';
import { defaultCacheDir } from '../../../lib/run/options.ts';
import { makePlaybook } from '../../../lib/run/prepare/make.ts';
import { hostsOf, type PlannedPlay, plan } from '../../../lib/run/prepare/plan.ts';
import { Handoffs, handoffContext } from '../../../lib/run/prepare/steps/handoffs.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { CONFIG as KEEPALIVED } from '../../../roles/keepalived-build/paths.ts';
import { shipped } from '../../../roles/program/main.ts';
import { madeUpKey } from '../domain/rabbitmq/install/keys.ts';
import { Machine, said } from './machine.ts';
import { Metadata } from './metadata.ts';

export type Values = Readonly<Record<string, unknown>>;

const ADDRESSES: Readonly<Record<string, string>> = {
  one: '192.0.2.11',
  two: '192.0.2.12',
  three: '192.0.2.13',
};

/** The required variables, and those that give the hosts more to manage. */
const BASE = {
  rabbit_admin_password: 'admin-password',
  ha_policy_replication: 'mirrored',
  rabbit_firewall: 'manage',
  haproxy_stats_password: 'stats-password',
  keepalived_auth_pass: 'vrrp',
  keepalived_vips: ['192.0.2.200/24'],
};

/** Variables that must differ between hosts. Only the first gets them. */
const OF_ONE_HOST = [
  'haproxy_backend_address',
  'keepalived_priority',
  'keepalived_state',
  'rabbit_cluster_address',
  'rabbit_node_type',
];

export function inventoryOf(values: Values) {
  const varsOf = (isOwn: boolean) =>
    Object.fromEntries(Object.entries(values).filter(([name]) => OF_ONE_HOST.includes(name) === isOwn));
  const hosts = Object.fromEntries(
    Object.entries(ADDRESSES).map(([name, ansible_host]) => [
      name,
      { ansible_host, ...(name === 'one' && varsOf(true)) },
    ]),
  );
  const pair = { hosts: { one: null, two: null } };
  const all = { vars: { ...BASE, ...varsOf(false) }, children: { brokers: { hosts }, proxies: pair, pair } };
  return parseInventory(JSON.stringify({ all }), 'inventory.yml');
}

export async function loadSite(): Promise<Playbook> {
  const { playbook } = await loadPlaybook(join(packageRoot, 'playbooks/site.ts'), defaultCacheDir(), shipped);
  return (await makePlaybook(playbook, { inventory: inventoryOf({}) })).playbook;
}

/** The last plans, by their variables. Most are run twice. */
const plans = new Map<string, readonly PlannedPlay[]>();

export function planOf(
  playbook: Playbook,
  values: Values,
  limit: string,
  roles: readonly string[] = [],
): readonly PlannedPlay[] {
  const key = JSON.stringify([playbook.name, values, limit, roles]);
  const plays =
    plans.get(key) ?? plan(playbook, inventoryOf(values), noExtraVars, { designOnly: true, limit, roles });
  if (plans.size > 20) plans.clear();
  plans.set(key, plays);
  return plays;
}

/** Steps that only look, or that compile. */
const WITHOUT_CONFIGURATION = /^(check |connect through |restore missing |download and compile)/;

/**
 * Three simulated brokers, of which two are proxies. All have the same variables, so only the first gets tasks. Restarts, joins and
 * gates are not simulated.
 */
export class Site {
  readonly metadata: Metadata;
  readonly machines: readonly Machine[];
  /** Those of the last run. */
  warnings: readonly string[] = [];
  /** The titles of the last run's tasks of the role rabbit-leftovers. */
  tidied: readonly string[] = [];
  /** What the brokers answer about dead-letter and alternate exchanges, and about what needs a plugin. */
  feeders: readonly object[] = [];
  dependents: readonly object[] = [];
  /** The variables that each role has read. Only if all roles run. */
  readonly reads = new Map<string, Set<string>>();
  /** Whether all hosts get their tasks, not only the first. */
  isComplete = false;
  onApplied: ((role: string, task: Task, machine: Machine) => void) | undefined;
  readonly #playbook: Playbook;
  readonly #only: readonly string[] | undefined;

  /** @param only the roles that run before leftovers. Default: all. */
  constructor(playbook: Playbook, version: string, only?: readonly string[]) {
    this.#only = only;
    this.#playbook = playbook;
    this.metadata = new Metadata(version);
    this.machines = Object.keys(ADDRESSES).map((name) => new Machine(name, this.metadata));
  }

  /** @param limit a pattern, as for `--limit` */
  async run(
    values: Values,
    { playbook = this.#playbook, limit = 'all', roles = [] as readonly string[] } = {},
  ): Promise<this> {
    const [warnings, tidied]: [string[], string[]] = [[], []];
    const handoffs = new Handoffs();
    [this.warnings, this.tidied] = [warnings, tidied];
    for (const play of planOf(playbook, values, limit, roles)) {
      const shared = handoffContext(handoffs.forPlay());
      for (const { use, vars } of play.roles) {
        const isLast = use.name === 'rabbit-leftovers';
        if (use.name === 'rabbit-join') for (const machine of this.machines) machine.isConnected = true;
        if (!isLast && this.#only?.includes(use.name) === false) continue;
        const noting = this.#notingReads(use);
        const context: StepContext<CheckedVars> = {
          hosts: hostsOf(play, vars)
            .filter(({ name }) => isLast || this.isComplete || name === 'one')
            .map(noting),
          playHosts: play.allHosts.map(noting),
          check: false,
          pending: () => [],
          cacheDir: join(tmpdir(), 'ts-play-no-cache'),
          group: (name) => play.views.group(name).map(noting),
          query: async (hosts, fact) => new Map(hosts.map(({ name }) => [name, this.#answer(name, fact)])),
          download: () => Promise.reject(new Error('nothing to download')),
          warn: (text) => void warnings.push(text),
          report: () => {},
          ...shared,
        };
        for (const task of context.hosts.length > 0 ? await this.#perform(use, context) : [])
          if (isLast) tidied.push(task.title);
      }
    }
    return this;
  }

  /** @returns the tasks of the role */
  async #perform({ name, steps }: RoleUse, context: StepContext<CheckedVars>): Promise<readonly Task[]> {
    const all: Task[] = [];
    for (const step of steps.filter((each) => !WITHOUT_CONFIGURATION.test(nameOfStep(each) ?? ''))) {
      const layout = orNoTasks(await step(context));
      for (const host of context.hosts)
        for (const task of layout(host)) {
          all.push(task);
          const machine = this.machine(task.options.on ?? host.name);
          machine.apply(task);
          this.onApplied?.(name, task, machine);
        }
    }
    return all;
  }

  /** Returns a function that makes a host note the variables that a role reads. */
  #notingReads({ name, schema }: RoleUse): <H extends HostView>(host: H) => H {
    if (this.#only || this.isComplete) return (host) => host;
    const read = this.reads.get(name) ?? new Set(Object.keys(schema.properties));
    this.reads.set(name, read);
    return (host) => {
      const setting: (...args: never[]) => unknown = host.setting;
      return Object.assign({}, host, {
        setting: (of: never, key: never) => read.add(key) && setting(of, key),
      });
    };
  }

  machine(name: string): Machine {
    const found = this.machines.find((each) => each.name === name);
    if (found === undefined) throw new Error(`no host ${name}`);
    return found;
  }

  /** A fact that is not named here gets no output. */
  #answer<T>(host: string, fact: Fact<T>): T {
    const machine = this.machine(host);
    const { metadata } = this;
    const values: Readonly<Record<string, () => unknown>> = {
      'state of the broker': () => machine.snapshot,
      'entities of the cluster': () => metadata.entities,
      'virtual hosts with queues': () => ({
        used: metadata.all('queues').map(({ vhost }) => vhost),
        unreplicated: [],
      }),
      'queues with limits or dead letters': () => ({
        parking: metadata
          .all('queues')
          .flatMap(({ vhost, name }) => (name === 'ts-play.parked' ? [vhost] : [])),
        used: metadata
          .all('queues')
          .flatMap(({ vhost, name }) => (String(name).startsWith('ts-play.') ? [] : [vhost])),
        limited: [],
        queues: [],
      }),
      'bindings of exchanges': () => this.#bindings(fact),
      'connections of users': () => [],
      'node name and data directory': () => fact.parse(said(`node=rabbit@${host}`)),
      'feeders of exchanges': () => this.feeders,
      'dependents of plugins': () => this.dependents,
      'what ts-play made on the host': () => fact.parse(machine.recordReply),
      'partition handling in configuration files': () => fact.parse(machine.configReply),
      "platform, and keys of RabbitMQ's repositories": () =>
        fact.parse(said(`platform|debian|12|x86_64|glibc 2.36||bookworm\n${madeUpKey('upstream').text}`)),
      'origin of files': () => fact.parse(said('unused\n.\n'.repeat(20))),
      'private ports': () => fact.parse(machine.privatePortsReply),
      'TLS between nodes': () => machine.hasInterNode,
      'whether a firewall or SELinux is on': () => fact.parse(said('firewall')),
      'existence of an account': () => true,
      'entries of /etc/hosts': () => fact.parse(said(machine.files.get('/etc/hosts') ?? '')),
      'sources of a host name': () =>
        fact.parse(
          said(`${machine.files.get('/etc/hosts')}\n== dns\n${Object.values(ADDRESSES).join('\n')}`),
        ),
      'interfaces of systemd-networkd': () =>
        fact.parse(said('link eth0 eth0.network\nlink eth1 eth1.network')),
      'VRRP settings in keepalived.conf': () => fact.parse(said(machine.files.get(KEEPALIVED) ?? '')),
      'IPv4 addresses': () => fact.parse(said(`2: eth0 inet ${ADDRESSES[host]}/24 scope global eth0`)),
      network: () => fact.parse(said(`2: eth0 inet ${ADDRESSES[host]}/24 scope global eth0\nroute`)),
    };
    const platform = fact.name.startsWith('installed builds') ? 'platform|debian|12|x86_64|glibc 2.36' : '';
    return (values[fact.name] ?? (() => fact.parse(said(platform))))() as T;
  }

  #bindings({ joint }: Fact<unknown>): readonly number[] {
    const [, encoded = ''] = /"(.*)"/.exec(joint?.item[1] ?? '') ?? [];
    const [asked]: [{ vhost: string; name: string }[]] = JSON.parse(
      Buffer.from(encoded, 'base64').toString(),
    );
    const { bindings } = this.metadata.entities;
    return asked.map(
      ({ vhost, name }) =>
        bindings.filter((each) => each.vhost === vhost && [each.source, each.destination].includes(name))
          .length,
    );
  }
}
