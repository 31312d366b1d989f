import { isVip } from '../../domain/keepalived/addresses.ts';
import { type Instance, readSite } from '../../domain/keepalived/model.ts';
import { parseKeepalived, type Statement } from '../../domain/keepalived/parse.ts';
import { TRACKED_ADDRESS, vipDevices, vrrpLines } from '../../domain/keepalived/vrrp-lines.ts';
import type { Expressed } from './unmanaged-haproxy.ts';

/** The keywords of each block that variables express, or that ts-play writes too. */
const KNOWN: Readonly<Record<string, readonly string[]>> = {
  global_defs: ['router_id', 'enable_script_security', 'script_user', 'vrrp_higher_prio_send_advert'],
  vrrp_instance: [
    ...['state', 'interface', 'nopreempt', 'virtual_router_id', 'priority', 'advert_int', 'authentication'],
    ...['unicast_src_ip', 'unicast_peer', 'track_script', 'virtual_ipaddress'],
  ],
};

/** Without `keepalived_interface`, ts-play tracks the cluster address, or writes virtual IPs on several interfaces. */
const followsVip = (text: string) =>
  text.startsWith('# Written by ts-play') &&
  (TRACKED_ADDRESS.test(text) || new Set(vipDevices(vrrpLines(text)).values()).size > 1);

/** What ts-play writes before the text of keepalived_extra_config. */
const EXTRA = '\n# From keepalived_extra_config.\n';

/**
 * The variables of keepalived-build that write this configuration, or that come closest to it if others wrote it.
 * @param all the configurations of all proxies, by host, as the fact `askFronts` shows them: they show which host each group
 *   of addresses prefers
 * @throws PlayError for a file that can't be parsed
 */
export function expressKeepalived(host: string, all: ReadonlyMap<string, string>): Expressed {
  const [text = '', extra] = (all.get(host) ?? '').split(EXTRA);
  const statements = parseKeepalived(text, 'keepalived.conf');
  const instances = new Map([...all].map(([name, each]) => [name, instancesIn(each.split(EXTRA)[0] ?? '')]));
  const [main, ...others] = instances.get(host) ?? [];
  if (main === undefined) return { vars: {}, rest: ['it has no vrrp_instance'] };
  const globals = statements.find(({ keyword }) => keyword === 'global_defs')?.block ?? [];
  const global = (name: string) => globals.find(({ keyword }) => keyword === name)?.args[0];
  const router = global('router_id');
  const check = main.watches.find(({ name, command }) => /haproxy/.test(name + command));
  return {
    vars: {
      keepalived_router_id: router === host ? undefined : router,
      keepalived_interface: followsVip(text) ? undefined : main.interface,
      keepalived_state: main.state,
      keepalived_preempt: !main.nopreempt,
      keepalived_priority: main.priority,
      keepalived_advert_int: main.advert,
      keepalived_unicast: main.unicast,
      keepalived_check_interval: check && Math.max(1, Math.round(check.interval)),
      keepalived_check_fall: check?.fall,
      keepalived_check_rise: check?.rise,
      keepalived_script_user: global('script_user'),
      ...addressVars(host, instances),
      keepalived_extra_config: extra?.trimEnd(),
    },
    rest: [...statements.flatMap(unknownIn), ...others.flatMap((other) => differences(other, main))],
  };
}

/** The variables give all groups of addresses these settings of the first one. */
function differences(other: Instance, main: Instance): readonly string[] {
  const keywords = [
    ['interface', 'interface'],
    ['advert', 'advert_int'],
    ['nopreempt', 'nopreempt'],
    ['unicast', 'unicast_peer'],
  ] as const;
  return keywords
    .filter(([part]) => other[part] !== main[part])
    .map(
      ([part, keyword]) =>
        `vrrp_instance ${other.name}: ${keyword} is ${other[part]}, unlike in ${main.name}`,
    );
}

function instancesIn(text: string): readonly Instance[] {
  const nowhere = () => ({ hosts: [], where: {} });
  return readSite('', parseKeepalived(text, 'keepalived.conf'), nowhere).instances;
}

/** The groups of addresses of a host as variables. */
function addressVars(host: string, all: ReadonlyMap<string, readonly Instance[]>) {
  const [main, ...others] = all.get(host) ?? [];
  const preferred = (name: string): string | undefined => {
    const priorities = [...all].map(([each, instances]) => {
      const instance = instances.find((one) => one.name === name);
      return { each, priority: instance?.priority ?? 0 };
    });
    return priorities.sort((a, b) => b.priority - a.priority)[0]?.each;
  };
  return {
    keepalived_virtual_router_id: main?.routerId,
    keepalived_vips: main?.vips.filter(isVip),
    keepalived_instances: others.map(({ name, routerId, vips }) => ({
      name,
      virtual_router_id: routerId,
      vips: vips.filter(isVip),
      prefer: preferred(name),
    })),
  };
}

/** What no variable expresses in a top-level block. */
function unknownIn({ keyword, args, block }: Statement): readonly string[] {
  const title = [keyword, ...args].join(' ');
  const known = KNOWN[keyword];
  if (keyword === 'vrrp_script') return [`${title}: ts-play has its own check of HAProxy`];
  if (known === undefined) return [`${title}: the whole section`];
  const addresses = block.flatMap((each) => (each.keyword === 'virtual_ipaddress' ? each.block : []));
  const device = block.find((each) => each.keyword === 'interface')?.args[0];
  const hasOptions = ({ args: options }: Statement) =>
    options.length > 0 && options.join(' ') !== `dev ${device}`;
  return [
    ...block.filter((each) => !known.includes(each.keyword)).map((each) => `${title}: ${each.keyword}`),
    ...addresses
      .filter((each) => !isVip(each.keyword) || hasOptions(each))
      .map((each) => `${title}: the address ${[each.keyword, ...each.args].join(' ')}`),
  ];
}
