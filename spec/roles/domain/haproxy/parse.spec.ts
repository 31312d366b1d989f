import assert from 'node:assert/strict';
import { boundPorts, sectionLines, serversIn } from '../../../../roles/domain/haproxy/parse.ts';

describe('the parser of haproxy.cfg', () => {
  const lines = sectionLines(
    `listen mq-stream
    server a 192.0.2.1:5552
listen mq
\tbind :5672,[::1]:5673,/run/mq.sock
    timeout server 3h
    # server old 192.0.2.9:5672
\tserver  a [2001:db8::1]:5672 check send-proxy-v2
server b mq2 no-send-proxy`,
    'listen mq',
  );

  it('reads the servers of one section with any indentation', () => {
    assert.deepEqual(serversIn(lines), [
      { name: 'a', address: '2001:db8::1', port: 5672, options: 'check send-proxy-v2', proxyProtocol: true },
      { name: 'b', address: 'mq2', port: undefined, options: 'no-send-proxy', proxyProtocol: false },
    ]);
  });

  it('reads every port of a bind line', () => {
    assert.deepEqual(boundPorts(lines), [5672, 5673]);
  });
});
