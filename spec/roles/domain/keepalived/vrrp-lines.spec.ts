import assert from 'node:assert/strict';
import { routerIds, vrrpLines } from '../../../../roles/domain/keepalived/vrrp-lines.ts';

describe('the addresses in the configuration of a single unicast proxy', () => {
  it('do not include its placeholder peer, which every host has', () => {
    const config =
      'virtual_router_id 51\nunicast_peer {\n  127.0.0.1\n}\nvirtual_ipaddress {\n  192.0.2.200/24\n}';
    assert.deepEqual([...routerIds(vrrpLines(config))], [['192.0.2.200', '51']]);
  });
});
