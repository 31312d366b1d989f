import assert from 'node:assert/strict';
import { type HostView, secret } from '../../../lib/index.ts';
import { CHECK_USER, checkPassword } from '../../../roles/domain/haproxy/check-user.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { checkLogin, checkRules } from '../../../roles/haproxy-build/check.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { validateHaproxy } from '../../../roles/haproxy-build/validate.ts';
import { CheckedBackend } from './checked-backend.ts';
import { brokers, haproxyWith, known, proxy } from './hosts.ts';

const member = (changed: Partial<HaproxyVars> = {}) => haproxyWith({ haproxy_check: 'member', ...changed });
const PASSWORD = checkPassword(member().haproxy_stats_password).reveal();

/** The text of everything that the check can send. */
function requests(vars: HaproxyVars, backends: readonly HostView[] = brokers): readonly string[] {
  const rows = checkLogin(vars, backends)?.reveal() ?? '';
  const sent = new Set(rows.match(/(?<= \d+:)[0-9a-f]+/g));
  return [...sent].map((bytes) => Buffer.from(bytes, 'hex').toString('latin1'));
}

describe('haproxy_check: member', () => {
  let backend: CheckedBackend;
  beforeEach(() => {
    backend = new CheckedBackend(checkRules(member()), checkLogin(member())?.reveal() ?? '');
    backend.run(3);
  });

  /** Whether the brokers get the requests of healthy ones. */
  function assertUsualRequests(): void {
    const { sent } = backend.run(100);
    assert.deepEqual(new Set(sent), new Set(['api', 'amqp']));
    assert.equal(Math.round(sent.filter((kind) => kind === 'amqp').length / 3), 10);
  }

  it('sends healthy brokers mostly the request that they do not log', () => {
    assertUsualRequests();
    assert.deepEqual([backend.states(), backend.closed], ['UP UP UP', []]);
  });

  for (const refuses of ['greeting', 'open'] as const) {
    /** The different states in the next checks. */
    const seen = () => [...new Set(Array.from({ length: 40 }, () => backend.run(1).states()))];

    it(`gives a broker that refuses the ${refuses} no new connections, and keeps its old ones`, () => {
      backend.change([3], { refuses }).run(13);
      assert.deepEqual(seen(), ['UP UP NOLB']);
      backend.change([3], { refuses: undefined }).run(2);
      assert.deepEqual([seen(), backend.closed], [['UP UP UP'], []]);
    });

    it(`leaves the only working broker if two refuse the ${refuses}`, () => {
      backend.change([1, 3], { refuses }).run(13);
      assert.deepEqual([seen(), backend.closed], [['NOLB UP NOLB'], []]);
    });

    it(`keeps one server usable if all refuse the ${refuses}, until another one recovers`, () => {
      backend.change([1, 2], { refuses }).run(13).change([3], { refuses });
      assert.deepEqual(seen(), ['NOLB NOLB UP']);
      backend.change([1], { refuses: undefined }).run(15);
      assert.deepEqual([seen(), backend.closed], [['UP NOLB NOLB'], []]);
    });

    it(`gives a broker no connections that refuses the ${refuses} after a restart`, () => {
      backend.change([3], { state: 'stopped' }).run(3).change([3], { state: 'running', refuses });
      assert.doesNotMatch(seen().join(), /UP UP UP/);
    });

    it(`takes a broker that refuses the ${refuses} down before HAProxy 2.4`, () => {
      const old = member({ haproxy_version: '2.2.9' });
      backend = new CheckedBackend(checkRules(old), checkLogin(old)?.reveal() ?? '');
      backend.run(3).change([3], { refuses }).run(13);
      assert.deepEqual(seen(), ['UP UP DOWN']);
    });

    it(`takes a broker that refuses the ${refuses} down when it freezes`, () => {
      backend.change([3], { refuses }).run(13).change([3], { state: 'frozen' });
      assert.equal(backend.run(2).states(), 'UP UP DOWN');
    });
  }

  it('notices the connection limit without the management plugin', () => {
    backend.change([1, 2, 3], { hasApi: false }).run(10).change([2], { refuses: 'open' });
    assert.deepEqual([backend.run(10).states(), backend.closed], ['UP NOLB UP', []]);
  });

  it('does not apply the limit of AMQP connections to other protocols', () => {
    const mqtt = new CheckedBackend(checkRules(member(), 'mqtt'), checkLogin(member())?.reveal() ?? '');
    assert.equal(mqtt.change([3], { refuses: 'open' }).run(30).states(), 'UP UP UP');
  });

  it('closes no connection while the management plugin is turned off, one broker after another', () => {
    for (const id of [1, 2, 3]) backend.change([id], { hasApi: false }).run(30);
    assert.deepEqual([backend.states(), backend.closed], ['UP UP UP', []]);
    backend.change([1, 2, 3], { hasApi: true }).run(20);
    assertUsualRequests();
  });

  for (const hasApi of [true, false]) {
    const plugin = `${hasApi ? 'with' : 'without'} the management plugin`;

    it(`closes no connection if no broker knows the user, ${plugin}`, () => {
      backend.change([1, 2, 3], { hasApi }).run(5).change([1, 2, 3], { hasUser: false }).run(40);
      assert.deepEqual([backend.states(), backend.closed], ['UP UP UP', []]);
      backend.change([3], { state: 'stopped' }).run(5).change([3], { state: 'running' }).run(4);
      backend.change([1, 2, 3], { hasUser: true, hasApi: true }).run(20);
      assertUsualRequests();
      assert.deepEqual([backend.states(), backend.closed], ['UP UP UP', [3]]);
    });

    for (const slow of [0.3, 0.5, 0.8, 1])
      it(`closes no connection if ${slow * 100} % of the logins time out, ${plugin}`, () => {
        backend.change([3], { hasApi, slow }).run(100).change([1, 2], { hasApi, slow }).run(100);
        backend.change([1, 2, 3], { hasUser: false }).run(100);
        assert.deepEqual([backend.states(), backend.closed], ['UP UP UP', []]);
      });

    it(`takes a frozen broker out with the second check while logins are slow, ${plugin}`, () => {
      backend.change([1, 2, 3], { hasApi, slow: 0.5 }).run(20).change([1], { state: 'frozen' });
      assert.equal(backend.run(2).states(), 'DOWN UP UP');
    });

    it(`lets a broker return whose logins always time out, ${plugin}`, () => {
      backend.change([1, 2, 3], { hasApi }).run(5).change([3], { state: 'stopped' }).run(5);
      assert.equal(backend.change([3], { state: 'running', slow: 1 }).run(15).states(), 'UP UP UP');
    });

    it(`lets a broker return if the user was deleted while it was down, ${plugin}`, () => {
      backend.change([1, 2, 3], { hasApi }).run(5).change([3], { state: 'stopped' }).run(5);
      backend.change([1, 2, 3], { hasUser: false }).run(5).change([3], { state: 'running' });
      assert.deepEqual([backend.run(6).states(), backend.run(30).closed], ['UP UP UP', [3]]);
    });

    it(`keeps a reset broker out although some of its logins time out, ${plugin}`, () => {
      backend.change([1, 2, 3], { hasApi }).run(5).change([3], { hasUser: false, slow: 0.5 });
      assert.deepEqual([backend.run(100).states(), backend.closed], ['UP UP DOWN', [3]]);
    });

    it(`keeps a broker out from its reset until it has joined again, ${plugin}`, () => {
      backend.change([1, 2, 3], { hasApi }).run(5).change([3], { state: 'stopped' }).run(3);
      backend.change([3], { state: 'running', hasUser: false }).run(40);
      assert.deepEqual([backend.states(), backend.closed], ['UP UP DOWN', [3]]);
      assert.equal(backend.change([3], { hasUser: true }).run(6).states(), 'UP UP UP');
    });
  }

  it('closes no connection whenever the user is deleted after the management plugin', () => {
    for (let rounds = 5; rounds < 13; rounds++) {
      backend.change([1, 2, 3], { hasApi: false, hasUser: true }).run(16 + rounds);
      assert.deepEqual(backend.change([1, 2, 3], { hasUser: false }).run(16).closed, []);
    }
  });

  it('does not count an error of the API as a refusal', () => {
    backend.change([3], { status: '500 Internal Server Error', hasTls: true });
    assert.deepEqual(backend.run(50).closed, []);
  });

  it('keeps a reset broker out whose AMQP port has TLS', () => {
    backend.change([1, 2, 3], { hasTls: true }).change([3], { state: 'stopped' }).run(3);
    backend.change([3], { state: 'running', hasUser: false }).run(40);
    assert.deepEqual([backend.states(), backend.closed], ['UP UP DOWN', [3]]);
  });

  it('requires a login from a broker that has been down', () => {
    backend.change([3], { state: 'stopped' }).run(2).change([3], { state: 'running', hasUser: false });
    assert.equal(backend.run(10).sent.includes('greeting'), false);
  });

  it('takes a reset broker out although no check has seen it stopped', () => {
    assert.equal(backend.change([2], { hasUser: false }).run(8).states(), 'UP DOWN UP');
  });

  it('keeps a reset broker out when the others lose the user too', () => {
    backend.change([3], { hasUser: false }).run(10).change([1, 2], { hasUser: false }).run(30);
    assert.deepEqual([backend.states(), backend.closed], ['UP UP DOWN', [3]]);
  });

  it('takes a frozen or drained broker out with the second check', () => {
    backend.change([1], { state: 'frozen' }).change([2], { state: 'stopped' });
    assert.equal(backend.run(2).states(), 'DOWN DOWN UP');
  });

  it('accepts all brokers if HAProxy starts before the user exists', () => {
    const early = new CheckedBackend(checkRules(member()), checkLogin(member())?.reveal() ?? '');
    assert.deepEqual(early.change([1, 2, 3], { hasUser: false }).run(30).closed, []);
  });

  it('has separate steps for the servers of each protocol', () => {
    const names = haproxyConfig(member({ haproxy_mqtt_port: 1884 }), brokers).match(/proc\.steps\w+/g);
    assert.deepEqual([...new Set(names)], ['proc.steps_amqp', 'proc.steps_mqtt']);
  });

  it('follows the PROXY protocol and the path prefix of the brokers', () => {
    const settings = { rabbit_config_settings: { 'management.path_prefix': '/mq' } };
    const sent = requests(member({ haproxy_proxy_protocol: true }), [known('a', '192.0.2.1', [], settings)]);
    assert.deepEqual(
      sent.map((text) => text.split(' ', 2).join(' ')),
      ['PROXY TCP4', 'GET /mq/api/whoami', 'PROXY TCP4'],
    );
  });

  it('opens and closes a connection with complete AMQP frames, and keeps the password out of haproxy.cfg', () => {
    const frame = Buffer.from(requests(member()).at(-1) ?? '', 'latin1').subarray(8);
    const methods: number[] = [];
    for (let at = 0; at < frame.length; at += frame.readUInt32BE(at + 3) + 8) {
      assert.equal(frame[at + frame.readUInt32BE(at + 3) + 7], 0xce);
      methods.push(frame.readUInt16BE(at + 9));
    }
    assert.deepEqual(methods, [11, 31, 40, 50]);
    assert.ok(frame.includes(`\0${CHECK_USER}\0${PASSWORD}`));
    assert.doesNotMatch(haproxyConfig(member(), brokers), /[0-9a-f]{32}/);
    assert.notEqual(checkPassword(secret('another')).reveal(), PASSWORD);
  });

  it('connects to another virtual host if the inventory deletes /', () => {
    const vars = { rabbit_entities_vhosts_absent: ['/'], rabbit_entities_vhosts: [{ name: 'shop' }] };
    assert.ok(
      requests(member(), [known('a', '192.0.2.1', [], vars)])
        .at(-1)
        ?.includes('\x04shop'),
    );
  });

  it('is the check amqp before HAProxy 2.2', () => {
    const old = { haproxy_version: '2.0.3' };
    assert.deepEqual(checkRules(member(old)), checkRules(haproxyWith(old)));
  });

  it('refuses variables with which it would not work', () => {
    const validate = (second: Partial<HaproxyVars>, backends = brokers) => {
      const proxies = [{}, second].map((vars, at) =>
        proxy(known(`p${at}`, `192.0.2.${at + 1}`, []), { haproxy_check: 'member', ...vars }),
      );
      return () => validateHaproxy(proxies, { group: () => backends });
    };
    const many = Array.from({ length: 16 }, (_, at) => known(`b${at}`, `192.0.2.${at + 100}`));
    validate({}, many.slice(1))();
    assert.throws(validate({}, many), /at most 15 brokers/);
    assert.throws(validate({ haproxy_check_fall: 1 }), /haproxy_check_fall of 2/);
    assert.throws(validate({ haproxy_stats_password: secret('another') }), /same haproxy_stats_password/);
  });
});
