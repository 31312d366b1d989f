import assert from 'node:assert/strict';
import { handover, type ProxyState } from '../../../../../roles/domain/rolling/brokers/proxies.ts';

const VIP = '192.0.2.200';
const proxy = (changed: Partial<ProxyState> = {}): ProxyState => ({
  haproxy: true,
  uncontrolled: false,
  keepalived: true,
  addresses: ['192.0.2.11'],
  ...changed,
});
const holder = proxy({ addresses: ['192.0.2.11', VIP] });

describe('the virtual IP of a host that goes out of service', () => {
  it('moves to another working proxy', () => {
    assert.equal(
      handover(
        'a',
        [VIP],
        new Map([
          ['a', holder],
          ['b', proxy()],
        ]),
      ),
      'hand over',
    );
  });

  it('stays when no other proxy can take it', () => {
    for (const other of [proxy({ haproxy: false }), proxy({ keepalived: false })])
      assert.equal(
        handover(
          'a',
          [VIP],
          new Map([
            ['a', holder],
            ['b', other],
          ]),
        ),
        'no other proxy',
      );
    assert.equal(handover('a', [VIP], new Map([['a', holder]])), 'no other proxy');
  });

  it('does not move when the host does not have it, or is not a proxy', () => {
    assert.equal(
      handover(
        'b',
        [VIP],
        new Map([
          ['a', holder],
          ['b', proxy()],
        ]),
      ),
      'nothing to do',
    );
    assert.equal(handover('c', [VIP], new Map([['a', holder]])), 'nothing to do');
    assert.equal(handover('a', [], new Map([['a', holder]])), 'nothing to do');
  });
});
