import assert from 'node:assert/strict';
import { type RoleHost, Secret, secret } from '../../../lib/index.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { conf, isConfManaged, shownConf } from '../../../roles/rabbit-config/conf.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { interNodeOptions, refuseMixture } from '../../../roles/rabbit-config/inter-node.ts';
import { refuseOld } from '../../../roles/rabbit-config/possible.ts';
import { configTasks } from '../../../roles/rabbit-config/tasks.ts';
import { defaultsOf, known, running } from '../domain/rabbitmq/nodes.ts';

const { definition } = rabbitConfig;
const own = (vars: Partial<Vars> = {}): Vars => ({
  ...(defaultsOf(definition.vars.properties) as unknown as Vars),
  ...vars,
});
const rows = (vars: Partial<Vars>, nodes: readonly string[] = []) =>
  shownConf(own({ rabbit_config_disk_reserve: 0, ...vars }), nodes)
    .split('\n')
    .slice(1, -1);
const tls = { rabbit_config_tls_certificate: '/c.pem', rabbit_config_tls_key: '/k.pem' };

describe('rabbitmq.conf', () => {
  it('is managed unless the inventory keeps it', () => {
    assert.equal(isConfManaged(own()), true);
    assert.equal(isConfManaged(own({ rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] })), false);
  });

  it('keeps the disk reserve beside other settings, unless they have a disk limit', () => {
    const withReserve = (reserve: number, settings = {}) =>
      rows({ rabbit_config_disk_reserve: reserve, rabbit_config_settings: settings });
    assert.deepEqual(withReserve(0.6, { heartbeat: '30' }), [
      'disk_free_limit.relative = 0.6',
      'heartbeat = 30',
    ]);
    assert.deepEqual(withReserve(2), ['disk_free_limit.relative = 2.0']);
    for (const key of ['disk_free_limit.absolute', 'disk_free_limit.relative'])
      assert.deepEqual(withReserve(0.6, { [key]: '3' }), [`${key} = 3`]);
  });

  it("gives HTTPS the broker's certificate and the password of its key, and keeps HTTP", () => {
    const secrets = { rabbit_config_secret_settings: { 'ssl_options.password': secret('open') } };
    assert.deepEqual(
      rows({ ...tls, ...secrets, rabbit_config_tls_management_port: 15671 }).filter((row) =>
        /^management/.test(row),
      ),
      [
        'management.tcp.port = 15672',
        'management.ssl.port = 15671',
        'management.ssl.certfile = /etc/rabbitmq/tls/certificate.pem',
        'management.ssl.keyfile = /etc/rabbitmq/tls/key.pem',
        'management.ssl.versions.1 = tlsv1.3',
        'management.ssl.versions.2 = tlsv1.2',
        'management.ssl.password = ***',
      ],
    );
  });

  it('contains the settings from the variables', () => {
    assert.deepEqual(
      rows({
        rabbit_config_partition_handling: 'pause_minority',
        rabbit_config_listeners: ['192.0.2.11:5672', '127.0.0.1:5672'],
        rabbit_config_proxy_protocol: true,
        rabbit_config_settings: { heartbeat: '30' },
      }),
      [
        'cluster_partition_handling = pause_minority',
        'listeners.tcp.1 = 192.0.2.11:5672',
        'listeners.tcp.2 = 127.0.0.1:5672',
        'proxy_protocol = true',
        'heartbeat = 30',
      ],
    );
  });

  it('can listen for TLS only', () => {
    assert.deepEqual(
      rows({
        ...tls,
        rabbit_config_tls_ca: '/ca.pem',
        rabbit_config_tls_clients: 'require',
        rabbit_config_listeners: [],
      }),
      [
        'listeners.tcp = none',
        'listeners.ssl.1 = 5671',
        'ssl_options.cacertfile = /etc/rabbitmq/tls/ca.pem',
        'ssl_options.certfile = /etc/rabbitmq/tls/certificate.pem',
        'ssl_options.keyfile = /etc/rabbitmq/tls/key.pem',
        'ssl_options.verify = verify_peer',
        'ssl_options.fail_if_no_peer_cert = true',
        'ssl_options.versions.1 = tlsv1.3',
        'ssl_options.versions.2 = tlsv1.2',
      ],
    );
    assert.ok(rows(tls).includes('ssl_options.verify = verify_none'));
  });

  it('lists the nodes for peer discovery', () => {
    assert.deepEqual(rows({ rabbit_config_peer_discovery: 'classic_config' }, ['rabbit@a', 'rabbit@b']), [
      'cluster_formation.peer_discovery_backend = classic_config',
      'cluster_formation.classic_config.nodes.1 = rabbit@a',
      'cluster_formation.classic_config.nodes.2 = rabbit@b',
    ]);
  });

  describe('with secret settings', () => {
    const key = 'auth_ldap.dn_lookup_bind.password';
    const vars = { rabbit_config_secret_settings: { [key]: secret('s3cret') } };
    /** The changes of a host's file with this old content. */
    const changes = (given: Partial<Vars>, hasSecrets: boolean) => {
      const tasks = configTasks(own(given), [], { hasInterNode: false, hasSecrets }, {});
      const task = tasks.find(({ title }) => title === 'file /etc/rabbitmq/rabbitmq.conf');
      const old = Buffer.from(`${key} = 0ld\n`).toString('base64');
      const stdout = `40:81a0:0:0:root:rabbitmq\n${'0'.repeat(64)}\n${old}`;
      return task?.assess({ code: 0, stdout, stderr: '' }, []).changes;
    };

    it('contains them, and is a secret itself', () => {
      const content = conf(own(vars), []);
      assert.ok(content instanceof Secret);
      assert.match(content.reveal(), /^auth_ldap\.dn_lookup_bind\.password = s3cret$/m);
      assert.deepEqual(rows(vars).at(-1), `${key} = ***`);
      assert.equal(typeof conf(own(), []), 'string');
    });

    it('has no diff, also in the run that removes them', () => {
      assert.deepEqual(changes(vars, false), [{ what: 'content' }]);
      assert.deepEqual(changes({ rabbit_config_listeners: ['5672'] }, true), [{ what: 'content' }]);
      assert.ok(changes({ rabbit_config_listeners: ['5672'] }, false)?.[0]?.text);
    });
  });

  it('makes both sides of a connection between nodes verify certificates', () => {
    const options = interNodeOptions(['tlsv1.2']);
    assert.equal(options.match(/verify_peer/g)?.length, 2);
    assert.match(options, /\{fail_if_no_peer_cert, true\}/);
  });
});

describe('the role rabbit-config refuses', () => {
  it('contradictory variables before it contacts a host', () => {
    const validate = (vars: Partial<Vars>) => {
      const host: RoleHost<Vars> = { ...known('a', 'a'), vars: own(vars) };
      definition.validate?.([host], { playHosts: [host], group: () => [], designOnly: true });
    };
    validate({});
    validate({
      ...tls,
      rabbit_config_tls_ca: '/ca.pem',
      rabbit_config_tls_clients: 'verify',
      rabbit_config_tls_inter_node: true,
    });
    assert.throws(() => validate({ rabbit_config_tls_key: '/k' }), /needs both/);
    assert.throws(
      () => validate({ ...tls, rabbit_config_tls_clients: 'require' }),
      /needs rabbit_config_tls_ca/,
    );
    assert.throws(() => validate({ ...tls, rabbit_config_tls_inter_node: true }), /and rabbit_config_tls_ca/);
    assert.throws(() => validate({ rabbit_config_listeners: [] }), /no client could connect/);
    assert.throws(
      () =>
        validate({ rabbit_config_proxy_protocol: true, rabbit_config_settings: { proxy_protocol: 'false' } }),
      /sets proxy_protocol, which has its own variable/,
    );
    assert.throws(() => validate({ rabbit_config_settings: { a: 'b\nc = d' } }), /"a" contains a line break/);
    assert.throws(
      () => validate({ rabbit_config_settings: { 'cluster_formation.aws.secret_key': 'x' } }),
      /sets cluster_formation\.aws\.secret_key, which is a secret.*rabbit_config_secret_settings/,
    );
    validate({ rabbit_config_settings: { password_hashing_module: 'rabbit_password_hashing_sha512' } });
    const hidden = (key: string, value: string) =>
      validate({
        rabbit_config_settings: { a: 'b' },
        rabbit_config_secret_settings: { [key]: secret(value) },
      });
    hidden('c', "'x#y'");
    assert.throws(() => hidden('c', 'x\ny'), /secret_settings: the value of "c" contains a line break/);
    assert.throws(() => hidden('a', 'x'), /secret_settings sets a, which another variable sets, too/);
    assert.throws(() => hidden('c', 'x#y'), /the value of "c" contains #, which starts a comment/);
  });

  it('a setting that the broker is too old for', () => {
    const wanting = own({ rabbit_config_default_queue_type: 'quorum' });
    assert.throws(() => refuseOld('a', wanting, '3.12.1'), /3\.12\.1 has no default_queue_type/);
    for (const version of ['3.13.0', '4.0.5', null, undefined]) refuseOld('a', wanting, version);
    refuseOld('a', own(), '3.10.8');
    const mqtt = own({ rabbit_config_mqtt_queue_type: 'quorum' });
    assert.throws(() => refuseOld('a', mqtt, '3.11.28'), /queue type of MQTT sessions/);
    refuseOld('a', mqtt, '3.12.0');
    const quoted = own({ rabbit_config_settings: { default_vhost: "'team#1'" } });
    assert.throws(() => refuseOld('a', quoted, '3.10.8'), /default_vhost only up to its #/);
    refuseOld('a', quoted, '4.0.5');
  });

  it('to change TLS between the nodes of a running cluster', () => {
    const both = ['rabbit@a', 'rabbit@b'];
    const member = running('a', { members: both, up: both });
    assert.throws(() => refuseMixture('a', member, false, true), /turned on while the cluster runs/);
    assert.throws(() => refuseMixture('a', member, true, false), /turned off/);
    refuseMixture('a', member, true, true);
    refuseMixture('a', running('a', { members: both, up: ['rabbit@a'] }), false, true);
    refuseMixture('a', undefined, false, true);
  });
});
