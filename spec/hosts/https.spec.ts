import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issue } from '../roles/domain/certificates/issue.ts';
import { playbooksOn, reports } from './migration/support/playbooks.ts';
import { ADMIN_CURL } from './support/cluster.ts';
import { lab, on, troubles } from './support/lab.ts';

const HOST = 'hadoop001';
const LARGE = '1234567890123456789';

describe('a single broker with TLS and HTTPS, on a real host @full', function () {
  this.timeout('10m');
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-https-'));
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const { certificate, privateKey } = issue('mq', { names: [HOST] });
  const key = privateKey.export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'key-password',
  });
  const vars = {
    ansible_connection: 'lab',
    ansible_user: 'root',
    rabbit_admin_password: 'lab-admin-password',
    ha_policy_replication: 'mirrored',
    rabbit_leftovers_owner: 'first',
    rabbit_config_tls_certificate: write('mq.pem', certificate),
    rabbit_config_tls_key: write('mq.key', String(key)),
    rabbit_config_secret_settings: { 'ssl_options.password': 'key-password' },
    rabbit_config_tls_management_port: 15671,
  };
  const groups = { brokers: { hosts: { [HOST]: { ansible_host: '192.0.2.11' } } }, proxies: { hosts: {} } };
  const { run, succeeds } = playbooksOn(
    write('inventory.yml', JSON.stringify({ all: { vars, children: groups } })),
  );
  const api = (path: string) =>
    on(
      HOST,
      `${ADMIN_CURL} -fsS --cacert /etc/rabbitmq/tls/certificate.pem https://${HOST}:15671/api/${path}`,
    );

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1');
  });
  after(async () => {
    rmSync(folder, { recursive: true });
    await lab('down');
  });

  it('serves the management API with an encrypted key', async () => {
    const policies = [
      { name: 'limit', pattern: '^limit$', definition: { 'max-length': 5, overflow: 'drop-head' } },
    ];
    await succeeds('site', '-e', JSON.stringify({ rabbit_entities_policies: policies }));
    assert.match(await api('whoami'), /"name":"admin"/);
    const status = reports(await run('status'));
    assert.match(status, /^login +at 4 of 4 ports/m);
    assert.match(status, /^tls .*port 15671 of hadoop001/m);
  });

  it('keeps the resources of another inventory', async () => {
    await succeeds('site', '-e', 'rabbit_leftovers_owner=second');
    assert.match(await api('policies'), /"limit"/);
    await succeeds('site');
    assert.doesNotMatch(await api('policies'), /"limit"/);
  });

  it('restores an integer above 2^53', async () => {
    const queue = `{"vhost":"/","name":"large","arguments":{"x-max-length-bytes":${LARGE}}}`;
    await succeeds('restore', '--from', write('large.json', `{"queues":[${queue}]}`));
    assert.match(await api('queues/%2F/large'), new RegExp(`"x-max-length-bytes":${LARGE}\\b`));
  });

  it('is reported if another program has its TLS port', async () => {
    const listen = 'import socket, time; s = socket.create_server(("", 5671)); time.sleep(600)';
    await on(
      HOST,
      `rabbitmqctl -q stop_app; systemd-run -q python3 -c '${listen}'
timeout 60 sh -c 'until ss -ltn | grep -q :5671; do sleep 1; done'; rabbitmqctl -q start_app`,
    );
    const status = await run('status');
    assert.equal(status.code, 2, troubles(status));
    assert.match(reports(status), /the broker could not open port 5671 of hadoop001/);
  });
});
