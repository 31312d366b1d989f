import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { type Issued, issue } from '../../roles/domain/certificates/issue.ts';
import { BROKERS, VIP } from './cluster.ts';
import { on, type Played, play, site, tasksWith, troubles } from './lab.ts';
import { erlang } from './sabotages.ts';

const STATUS = join(packageRoot, 'playbooks', 'status.ts');

const given = (vars: object) => ['-e', JSON.stringify(vars)];
const eachDoes = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));
const wasTried = (played: Played) => tasksWith('ok', played).some((task) => task.endsWith('clients work'));

async function status(vars: object = {}): Promise<string> {
  const { events } = await play(STATUS, given(vars));
  return events.flatMap((event) => (event.type === 'report' ? [event.text] : [])).join('\n');
}

async function works(vars: object = {}): Promise<Played> {
  const played = await site(given(vars));
  assert.equal(played.code, 0, troubles(played));
  return played;
}

/** Adds a test of the login after a change, for a lab on which site.ts has built the cluster. */
export function describeClients(): void {
  describe('clients that fail after a change', () => {
    const mechanisms = (list: string) =>
      eachDoes(erlang(`application:set_env(rabbit, auth_mechanisms, ${list})`));
    const restore = () => mechanisms("['PLAIN', 'AMQPLAIN']");
    after(restore);

    it('fail this run and each further one, until they work', async () => {
      await mechanisms('[]');
      await on('hadoop003', 'chmod 0600 /var/lib/rabbitmq/.erlang.cookie');
      for (const run of ['with a change', 'without']) {
        const played = await site(given({ rabbit_clients_within: 0 }));
        assert.equal(played.code, 2, run);
        assert.match(troubles(played), /AMQP clients can't log in at 192\.0\.2\.200:5673.*no mechanism/);
      }
      await restore();
      assert.ok(wasTried(await works()));
      assert.deepEqual(await eachDoes('ls /var/lib/ts-play | grep -c clients || :'), ['0', '0', '0']);
    });
  });
}

/** The same for TLS and all protocols. It restarts the brokers twice. */
export function describeClientsWithTls(): void {
  describe('clients with TLS and other protocols', () => {
    const root = issue('root');
    const middle = issue('middle', { by: root });
    const leaf = (name: string, days: readonly [number, number]) =>
      issue(name, { by: middle, names: [...BROKERS, VIP], days });
    const password = String.raw`a:b\c "ü" $x`;
    let folder: string;
    let vars: object;
    const write = ({ certificate, key }: Issued) =>
      writeFileSync(join(folder, 'mq.pem'), certificate + middle.certificate + key);
    before(() => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-clients-'));
      const [pem, ca] = [join(folder, 'mq.pem'), join(folder, 'ca.pem')];
      writeFileSync(ca, root.certificate);
      vars = {
        ...{ rabbit_config_tls_certificate: pem, rabbit_config_tls_key: pem, rabbit_config_tls_ca: ca },
        ...{ haproxy_tls_port: 5674, haproxy_tls_pem_file: pem, haproxy_management_tls_port: 15674 },
        ...{ haproxy_mqtt_port: 1884, haproxy_stomp_tls_port: 61615, haproxy_stream_port: 5553 },
        haproxy_maxconn: 500,
        rabbit_plugins: ['management', 'mqtt', 'stomp', 'stream'].map((name) => `rabbitmq_${name}`),
        rabbit_entities_users: [{ name: 'probe', password, tags: ['management'] }],
        rabbit_entities_permissions: [
          { user: 'probe', vhost: '/', configure: '^$', write: '^$', read: '^$' },
        ],
        ...{ rabbit_clients_user: 'probe', rabbit_clients_password: password },
      };
    });
    after(async () => {
      rmSync(folder, { recursive: true, force: true });
      await works({ rabbit_entities_users_absent: ['probe'] });
      await eachDoes('rabbitmq-plugins -q disable rabbitmq_mqtt rabbitmq_stomp rabbitmq_stream');
    });

    it('log in at every port, and see the end of the certificate coming', async () => {
      write(leaf('first', [-1, 9]));
      const played = await works(vars);
      assert.ok(wasTried(played));
      assert.match(played.stdout, /CN=first in haproxy_tls_pem_file \S+ expires within 9 days/);
      assert.ok(!wasTried(await works(vars)));
      const text = await status(vars);
      assert.match(text, /^login +at (\d+) of \1 ports: AMQP, MQTT, STOMP, stream, management$/m);
      assert.match(text, /^note +the certificate CN=first at 192\.0\.2\.200:5674, .* expires within 9 days/m);
    });

    it('are refused with a wrong password in each protocol', async () => {
      const text = await status({ ...vars, rabbit_clients_password: 'mistaken' });
      for (const protocol of ['AMQP', 'MQTT', 'STOMP', 'stream', 'management'])
        assert.match(text, new RegExp(`^PROBLEM +${protocol} clients can't log in at ${VIP}`, 'm'));
    });

    it('fail at a broker with an expired certificate or a wrong key, until site.ts renews them', async () => {
      const plant = (host: string, files: string, { certificate, key }: Issued) =>
        on(
          host,
          `cd /etc/rabbitmq/tls; echo '${certificate}${key}' | tee ${files}\n${erlang('ssl:clear_pem_cache()')}`,
        );
      await plant('hadoop001', 'certificate.pem key.pem', leaf('old', [-9, -1]));
      await plant('hadoop002', 'key.pem', leaf('other', [-1, 99]));
      const text = await status(vars);
      assert.match(text, /^PROBLEM +the certificate CN=old at port 5671 of hadoop001 has expired/m);
      assert.match(text, /^PROBLEM +the TLS handshake of AMQP clients fails at port 5671 of hadoop002/m);
      write(leaf('second', [-1, 99]));
      assert.ok(wasTried(await works(vars)));
      assert.doesNotMatch(await status(vars), /CN=first|CN=old|expire|handshake/);
    });

    it('get as far as the certificate where a broker requires one, also behind the PROXY protocol', async () => {
      const strict = (version: string) =>
        erlang(`Old = application:get_env(rabbit, ssl_options, []),
New = #{verify => verify_peer, fail_if_no_peer_cert => true, versions => ['${version}']},
application:set_env(rabbit, ssl_options, maps:to_list(maps:merge(maps:from_list(Old), New))),
rabbit_networking:stop_tcp_listener(5671),
rabbit_networking:start_ssl_listener(5671, rabbit_networking:ensure_ssl(), 1, 1)`);
      const header = (value: boolean) =>
        on('hadoop003', erlang(`application:set_env(rabbit, proxy_protocol, ${value})`));
      await on('hadoop002', strict('tlsv1.2'));
      await on('hadoop003', strict('tlsv1.3'));
      await header(true);
      const { stdout } = await play(STATUS, given(vars)).finally(() => header(false));
      assert.doesNotMatch(stdout, /(log in|fails|connect) (at|to) port \d+ of/);
      const entry = (port: number, host: string, isLoggedIn: boolean) =>
        `"port ${port} of ${host}","protocol":"amqp","isLoggedIn":${isLoggedIn},"certificates":[`;
      assert.ok(stdout.includes(entry(5672, 'hadoop003', true)), stdout);
      for (const host of BROKERS)
        assert.ok(
          stdout.includes(`${entry(5671, host, host === 'hadoop001')}{"subject":"CN=second"`),
          stdout,
        );
    });
  });
}
