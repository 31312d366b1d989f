import assert from 'node:assert/strict';
import { testLogins } from '../../../roles/haproxy-build/change.ts';
import { listensForVips, reachesBroker } from '../../../roles/haproxy-build/client-tests.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { haproxyHosts, SECOND_VIP, VIP } from '../proxy-scene.ts';
import { first, scene, UNREACHABLE, useSimulatedClock, waitReason } from '../scene.ts';

const proxy = (vars: object = {}) => first(haproxyHosts(vars));

describe('the test of the sockets of a changed HAProxy', () => {
  const wait = (vars = {}) => first(listensForVips(proxy(vars)));

  it('accepts a virtual IP and each notation for all addresses', () => {
    for (const address of ['*', '0.0.0.0', '[::]', VIP])
      assert.equal(waitReason(wait(), `LISTEN 0  9 ${address}:5673 *:*`), '');
  });

  it('names only the ports that clients cannot reach', () => {
    assert.match(
      waitReason(wait({ haproxy_mqtt_port: 1884 }), '*:5673 127.0.0.1:1884 *:18840'),
      /port 1884$/,
    );
  });

  it('reports a failed lookup', () =>
    assert.equal(waitReason(wait(), '', 127, 'ss: not found'), 'ss: not found'));

  it('is omitted without a virtual IP', () =>
    assert.deepEqual(listensForVips(proxy({ keepalived_vips: undefined })), []));
});

describe('the test of the brokers behind a changed HAProxy', () => {
  it('needs one server that is up and has passed its check', () => {
    const reason = (...rows: string[]) =>
      waitReason(first(reachesBroker(proxy(), [])), ['# svname,status,check_status', ...rows].join('\n'));
    assert.equal(reason('a,DOWN,L4CON', 'b,UP 1/2,L7OK'), '');
    assert.equal(reason('a,UP,INI', 'b,DRAIN,L7OK'), 'a is UP (INI), b is DRAIN (L7OK)');
    assert.match(reason(), /no servers/);
  });

  it('connects to an address on which the proxy listens and that it has', () => {
    const reasons = (vars: object, held: string[] = []) =>
      reachesBroker(proxy(vars), held)
        .slice(1)
        .map((task) => waitReason(task, 'failed 0 refused\nfailed 1 closed'));
    assert.deepEqual(reasons({ haproxy_tls_port: 5674 }), [
      '127.0.0.1:5673: refused; 127.0.0.1:5674: closed',
    ]);
    assert.deepEqual(reasons({ haproxy_front_bind: '192.0.2.11' }), ['192.0.2.11:5673: refused']);
    assert.deepEqual(reasons({ haproxy_front_addresses: [VIP] }, [SECOND_VIP, VIP]), [
      `${VIP}:5673: refused`,
    ]);
    assert.deepEqual(reasons({ haproxy_front_addresses: [VIP] }), []);
    assert.equal(waitReason(first(reachesBroker(proxy(), []).slice(1)), ''), '');
  });

  it('waits longer than the interval between two checks', () => {
    assert.deepEqual(
      reachesBroker(proxy({ haproxy_check_inter: 60_000 }), []).map(({ wait }) => wait?.within),
      [75, 75],
    );
  });
});

describe('the logins through a changed HAProxy', () => {
  useSimulatedClock();

  /** Broker a runs, b is stopped, and c cannot be reached. */
  function logIn(isRejected: (isAtBroker: boolean) => boolean) {
    const vars = { rabbit_admin_password: 'secret-1', rabbit_clients_within: 6 };
    const { context } = scene(haproxyHosts(vars, vars, vars), {
      'state of the broker': (host) => ({ a: running('a'), b: down('b') })[host] ?? UNREACHABLE,
      'logins of clients'(host, { script }) {
        assert.equal(host, 'a');
        const { fronts, withOwn } = first(callsIn(script))[1] as { fronts: object[]; withOwn: boolean };
        const failure = isRejected(withOwn) ? { stage: 'answer', why: 'ACCESS_REFUSED' } : null;
        const targets = withOwn ? [{ address: '127.0.0.1', port: 5672, protocol: 'amqp' }] : fronts;
        return packed({
          obstacle: null,
          visits: targets.map((target) => ({
            ...target,
            isOwn: withOwn,
            isLoggedIn: !failure,
            chain: [],
            failure,
          })),
        }).stdout;
      },
    });
    return testLogins(context, context.hosts.slice(0, 1), [VIP]);
  }

  it('fail after rabbit_clients_within if they work only at the brokers', async () => {
    await assert.rejects(
      logIn((isAtBroker) => !isAtBroker),
      { kind: 'failed', what: /configuration of a$/, why: /ACCESS_REFUSED/ },
    );
    assert.equal(performance.now(), 6000);
  });

  it('pass if the proxy recovers in time', () =>
    assert.doesNotReject(logIn((isAtBroker) => !isAtBroker && performance.now() < 6000)));

  it('do not blame the proxy if they fail at the brokers too', () => assert.doesNotReject(logIn(() => true)));
});
