import type { GateContext, NoVars, Pending, RoleHost, StepContext } from '../../../../../lib/index.ts';
import type { Link } from '../../../../../roles/domain/haproxy/facts/reach.ts';
import { wantedLink } from '../../../../../roles/domain/routes/links.ts';
import { isBoundTo, wantedListeners } from '../../../../../roles/domain/routes/listeners.ts';
import { answer, context, known, running } from '../../rabbitmq/nodes.ts';
import { packed } from '../../rabbitmq/packed.ts';
import { health } from '../../rabbitmq/views.ts';

/** The variables of an inventory, for each host. */
export type Inventory = (host: string) => object;

const hostOf = (name: string, inventory: Inventory): RoleHost<NoVars> => ({
  ...known(name, `${name}.old`, inventory(name)),
  vars: {},
});

/** Brokers behind the proxy `p`. Each one runs with the variables of some inventory. */
export class Sides {
  readonly runs = new Map<string, Inventory>();
  readonly drained = new Set<string>();
  /** What is left of a restart, by host. */
  readonly alarms: { what: string; node: string }[] = [];
  readonly unfinished = new Map<string, string>();
  /** The brokers that have not loaded their changed settings yet. */
  readonly unread = new Set<string>();
  /** The content of rabbitmq.conf. */
  conf = '';
  servers = '';
  readonly names: readonly string[];

  constructor(names: readonly string[], inventory: Inventory) {
    this.names = names;
    for (const name of [...names, 'p']) this.runs.set(name, inventory);
  }

  /** Those that the proxy sends clients to, and that serve them. */
  get serving(): readonly string[] {
    return this.names.filter((name) => !this.drained.has(name) && this.#answers(this.#link(name)));
  }

  /** The contexts of one run. */
  run(inventory: Inventory, pending: readonly Pending[] = []) {
    const hosts = this.names.map((name) => hostOf(name, inventory));
    const proxies = [hostOf('p', inventory)];
    const query: StepContext<NoVars>['query'] = async (asked, fact) =>
      new Map(
        asked.map(({ name }) => {
          const stdout = this.#said(name, inventory, String(fact.script))[fact.name]?.() ?? '';
          return [name, fact.parse({ code: 0, stdout, stderr: '' })];
        }),
      );
    const group = (name: string) => (name === 'proxies' ? proxies : hosts);
    const made = context(hosts, {}, { query, group, check: pending.length > 0, pending: () => pending });
    const gate: GateContext = { ...made.context, moment: 'preflight', roles: [], next: hosts };
    return { ...made, gate, proxyGate: { ...gate, next: proxies }, hosts, proxies };
  }

  #running(name: string): RoleHost<NoVars> {
    return hostOf(name, this.runs.get(name) ?? (() => ({})));
  }

  #link(name: string): Link {
    const inventory = this.runs.get('p') ?? (() => ({}));
    return wantedLink(hostOf('p', inventory), hostOf(name, inventory));
  }

  /** The address `a.old` or `a.new` leads to the broker `a`. */
  #answers(link: Link): boolean {
    const [name = '', network = ''] = link.address.split('.');
    const listeners = wantedListeners(this.#running(name));
    return (
      /^(old|new)$/.test(network) &&
      isBoundTo(listeners, link) &&
      listeners.proxyProtocol === link.proxyProtocol
    );
  }

  #said(host: string, inventory: Inventory, script: string): Readonly<Record<string, () => string>> {
    const line = (name: string) => {
      const { address, port, proxyProtocol } = this.#link(name);
      return `    server ${name} ${address}:${port} check${proxyProtocol ? ' send-proxy-v2' : ''}`;
    };
    const conf = (of: Inventory | undefined) =>
      JSON.stringify(Object.entries(of?.(host) ?? {}).filter(([name]) => name.startsWith('rabbit_config')));
    const members = this.names.map((name) => `rabbit@${name}`);
    return {
      'state of the broker': () => answer(running(host, { members })).stdout,
      'start time of the broker and change time of its files': () =>
        `started=${conf(this.runs.get(host)) === conf(inventory) ? 3 : 1}\nchanged=2`,
      'partition handling in configuration files': () => 'written=/etc/rabbitmq/rabbitmq.conf',
      'record of an interrupted restart': () => this.unfinished.get(host) ?? '',
      'settings that the broker has not read': () =>
        this.unread.has(host) ? '/etc/rabbitmq/rabbitmq.conf' : '',
      'state of the proxy': () => 'haproxy',
      "the cluster's health": () => packed(health({ alarms: this.alarms })).stdout,
      'routes of dead letters': () => packed({ sources: [], exchanges: [], led: [] }).stdout,
      'how HAProxy connects to the brokers': () =>
        [...this.names.map(line), ...[...this.drained].map((name) => `out server-${name}`)].join('\n'),
      'listeners of the broker': () => `${this.conf}\n${packed(wantedListeners(this.#running(host))).stdout}`,
      'whether the brokers answer the proxy': () =>
        [...script.matchAll(/(\w+\.\w+)'? '?(\d+)'? '?(true|false)\b/g)]
          .flatMap(([, address = '', port, header], index) =>
            this.#answers({ address, port: Number(port), proxyProtocol: header === 'true' })
              ? []
              : `failed ${index} Connection refused`,
          )
          .join('\n'),
      'whether HAProxy needs a': () => this.servers,
    };
  }
}
