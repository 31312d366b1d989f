import type { HostView } from '../../../lib/index.ts';
import { keepalivedSettings } from '../settings/keepalived.ts';
import { virtualAddresses } from './instances.ts';
import { vipDevices, vrrpValue } from './vrrp-lines.ts';
import { addressesNear, type ProxyNetwork } from './vrrp-network.ts';

/** What is wrong with the interfaces in a proxy's VRRP settings, each with its remedy. */
export function networkFaults(host: HostView, { permanent, lines }: ProxyNetwork): readonly string[] {
  const remedy = 'run ts-play site.ts';
  const given = host.setting(keepalivedSettings, 'keepalived_interface');
  const faults = virtualAddresses([host]).flatMap((vip) => {
    const used = vipDevices(lines).get(vip);
    const fitting = addressesNear(vip, permanent).map((each) => each.interface);
    if (used === undefined || fitting.length === 0 || fitting.includes(used)) return [];
    return `${host.name} puts the virtual IP ${vip} on ${used}, but that subnet is on ${fitting[0]}, so clients can lose it for a minute after each move: ${given === used ? 'remove keepalived_interface, and ' : ''}${remedy}`;
  });
  const [device, source] = [vrrpValue(lines, 'interface'), vrrpValue(lines, 'unicast_src_ip')];
  const carriers = permanent.filter(({ address }) => address === source).map((each) => each.interface);
  const hasOwnAddress = permanent.some((each) => each.interface === device);
  if (device === undefined || carriers.length === 0 || carriers.includes(device) || !hasOwnAddress)
    return faults;
  return [
    ...faults,
    `${host.name} sends VRRP on ${device} from ${source}, which is on ${carriers[0]}, so with rp_filter=1 several proxies take the virtual IP: ${remedy}`,
  ];
}
