import assert from 'node:assert/strict';
import { needsElection } from '../../../roles/domain/keepalived/vrrp-lines.ts';

const VIP = '192.0.2.200';
const UNICAST = ['unicast_src_ip 192.0.2.11', '192.0.2.12'];

function instance(id: number, settings: readonly string[] = [], vip = VIP): readonly string[] {
  return ['vrrp_instance proxies {', `virtual_router_id ${id}`, ...settings, `${vip}/24 dev eth0`];
}

describe('a reload of Keepalived', () => {
  const other = instance(52, UNICAST, '192.0.2.201');
  for (const [change, before, after, expected] of [
    ['a switch to unicast', instance(51), instance(51, UNICAST), true],
    ['a switch to multicast', instance(51, UNICAST), instance(51), true],
    ['a new router id', instance(51), instance(52), true],
    ['a new interval', instance(51), instance(51, ['advert_int 2']), false],
    ['an additional instance', instance(51), [...other, ...instance(51)], false],
    ['the removal of the virtual IP', instance(51), other, false],
  ] as const)
    it(`needs ${expected ? 'an' : 'no'} election after ${change}`, () => {
      assert.equal(needsElection(VIP, before, after), expected);
    });
});
