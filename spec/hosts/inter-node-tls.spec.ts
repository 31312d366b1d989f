import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BROKERS, type ClusterStatus, freshLab, mainPids, rabbit } from './support/cluster.ts';
import { LAB, lab, on, play, tasksWith, troubles } from './support/lab.ts';
import { assertAsPredicted, assertRejected, assertUnchanged } from './support/outcomes.ts';

const PLAYBOOK = `import { definePlaybook } from 'ts-play';
import { erlangCookie } from 'ts-play/roles/erlang-cookie';
import { rabbitConfig } from 'ts-play/roles/rabbit-config';
import { rabbitJoin } from 'ts-play/roles/rabbit-join';

export default definePlaybook({
  plays: [{ name: 'brokers', hosts: 'brokers', roles: [erlangCookie(), rabbitConfig(), rabbitJoin()] }],
});
`;

const inventory = (folder: string) => `all:
  vars: { ansible_connection: lab, lab_name: ${LAB}, ansible_user: root }
  children:
    brokers:
      vars:
        rabbit_admin_password: e2e-admin-password
        rabbit_config_tls_certificate: ${folder}/cert.pem
        rabbit_config_tls_key: ${folder}/key.pem
        rabbit_config_tls_ca: ${folder}/ca.pem
        rabbit_config_tls_inter_node: true
      hosts:
        hadoop001: { ansible_host: 192.0.2.11 }
        hadoop002: { ansible_host: 192.0.2.12 }
        hadoop003: { ansible_host: 192.0.2.13 }
`;

/** Creates a CA and one certificate for all hosts. Erlang accepts no self-signed certificate. */
async function makeCertificates(folder: string): Promise<void> {
  const names = BROKERS.map((host) => `DNS:${host}`).join(',');
  await on(
    'hadoop001',
    `mkdir -p /root/pki && cd /root/pki
printf '%s\n' subjectAltName=${names} extendedKeyUsage=serverAuth,clientAuth >ext
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=authority -keyout ca.key -out ca.pem
openssl req -newkey rsa:2048 -nodes -subj /CN=broker -keyout key.pem -out cert.csr
openssl x509 -req -in cert.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -extfile ext -out cert.pem`,
  );
  for (const name of ['ca.pem', 'cert.pem', 'key.pem'])
    writeFileSync(join(folder, name), `${await on('hadoop001', `cat /root/pki/${name}`)}\n`);
}

describe('TLS between the nodes on real hosts @full', function () {
  this.timeout('6m');

  let folder = '';
  const run = (...args: readonly string[]) =>
    play(join(folder, 'tls.ts'), args, { inventory: join(folder, 'tls.yml') });

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-tls-'));
    writeFileSync(join(folder, 'tls.yml'), inventory(folder));
    writeFileSync(join(folder, 'tls.ts'), PLAYBOOK);
    await freshLab();
    await on('hadoop001', `echo 'SERVER_ADDITIONAL_ERL_ARGS="+A 77"' >>/etc/rabbitmq/rabbitmq-env.conf`);
    await makeCertificates(folder);
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  it('is used to join the cluster, as predicted', async () => {
    const predicted = await run('--check');
    const first = await run();
    assertAsPredicted(first, predicted);
    assert.ok(!(first.stdout + first.stderr).includes('PRIVATE KEY'));
    const status = await rabbit<ClusterStatus>('hadoop003', 'cluster_status');
    assert.deepEqual(
      [...status.running_nodes].sort(),
      BROKERS.map((name) => `rabbit@${name}`),
    );
  });

  it('is used on the network: nodes present the certificate and require one from clients', async () => {
    for (const host of BROKERS) {
      const dial = (options: string) =>
        on(
          'hadoop001',
          `echo | openssl s_client -connect ${host}:25672 -CAfile /etc/rabbitmq/tls/ca.pem ${options} 2>&1 || :`,
        );
      const own = '-cert /etc/rabbitmq/tls/certificate.pem -key /etc/rabbitmq/tls/key.pem';
      assert.match(await dial(own), /Verify return code: 0 \(ok\)/, host);
      assert.match(await dial('-tls1_2'), /handshake failure/, host);
    }
    const plain = 'runuser -u rabbitmq -- erl_call -sname rabbit -timeout 5 -a "erlang node" 2>&1 || :';
    assert.match(await on('hadoop002', `export HOME=/var/lib/rabbitmq; ${plain}`), /failed to connect/);
  });

  it('needs no changes in the second run', async () => {
    const before = await mainPids('rabbitmq-server', BROKERS);
    const second = await run();
    assertUnchanged(second);
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), before);
  });

  it('keeps the options for Erlang that an operator has set', async () => {
    const threads = "rabbitmqctl -q eval 'erlang:system_info(thread_pool_size).'";
    assert.equal(await on('hadoop001', threads), '77');
  });

  it('lets the running cluster get a new cookie without a restart', async () => {
    const before = await mainPids('rabbitmq-server', BROKERS);
    const cookie = 'NEWCOOKIE0123456789NEWCOOKIE';
    const played = await run('--role', 'erlang-cookie', '-e', `erlang_cookie=${cookie}`);
    assert.equal(played.code, 0, troubles(played));
    assert.equal(tasksWith('changed', played).length, BROKERS.length);
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), before);
    // Each call is a new connection, with the cookie in the file of another host.
    for (const host of BROKERS)
      assert.equal(
        await on('hadoop001', `rabbitmqctl -q -n rabbit@${host} eval 'node().'`),
        `rabbit@${host}`,
      );
  });

  it('is not switched off while the cluster is running', async () => {
    const refused = await run('-e', '{"rabbit_config_tls_inter_node": false}');
    assertRejected(refused);
    assert.match(troubles(refused), /can't be turned off while the cluster runs/);
  });
});
