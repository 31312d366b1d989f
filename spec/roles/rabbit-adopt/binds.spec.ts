import assert from 'node:assert/strict';
import { expressHaproxy } from '../../../roles/rabbit-adopt/proxies/unmanaged-haproxy.ts';

const binds = (targets: readonly string[]) => targets.map((each) => `bind ${each}\n`).join('');

function adopted(front: readonly string[], stats: readonly string[] = [':8100']) {
  const config = `listen mq\n${binds(front)}server a mq1:5672 check\nlisten page\n${binds(stats)}stats enable`;
  const { vars, rest } = expressHaproxy(config, () => true);
  return { vars, noted: rest.flatMap((line) => line.split(': bind ')[1] ?? []) };
}

describe('the bind lines of a HAProxy that others built', () => {
  const expressed: readonly (readonly [readonly string[], unknown])[] = [
    [[':::5680'], '::'],
    [['[::]:5680'], '::'],
    [['ipv6@:5680'], '::'],
    [['tcp4@192.0.2.200:5680'], '192.0.2.200'],
    [['mq.example.com:5680'], 'mq.example.com'],
    [['0.0.0.0:5680', '127.0.0.1:5680'], '*'],
    [
      ['*:5680', '2001:db8::1:5680'],
      ['0.0.0.0', '2001:db8::1'],
    ],
  ];
  for (const [front, addresses] of expressed) {
    it(`become variables: ${front.join(' and ')}`, () => {
      const { vars, noted } = adopted(front);
      assert.deepEqual(vars['haproxy_front_bind'] ?? vars['haproxy_front_addresses'], addresses);
      assert.deepEqual([vars['haproxy_front_port'], noted], [5680, []]);
    });
  }

  for (const other of [
    '192.0.2.200:5680,192.0.2.200:5690',
    '192.0.2.200:5680,/run/mq.sock',
    '192.0.2.201:5680 ssl crt /etc/mq.pem',
    '192.0.2.200:5671 ssl crt /etc/a.pem crt /etc/b.pem',
    'localhost:5680',
    ':5690-5699',
    'abns@mq:5680',
    '***',
  ]) {
    it(`are noted if no variable has them: ${other}`, () => {
      const { vars, noted } = adopted(['192.0.2.200:5680', other]);
      assert.deepEqual([vars['haproxy_front_bind'], noted], ['192.0.2.200', [other]]);
    });
  }

  it('are noted for a stats page with TLS or a second address', () => {
    const stats = [':8443 ssl crt /etc/page.pem', '127.0.0.1:8100'];
    assert.deepEqual(adopted([':5680'], stats).noted, stats);
  });
});
