import assert from 'node:assert/strict';
import { defineFact, defineTask, sh, type Task, type Vars } from '../../lib/index.ts';
import { noExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { madeInCluster } from '../../roles/domain/ownership/in-cluster.ts';
import { warnOfOpenConnections } from '../../roles/domain/rabbitmq/entities/open-connections.ts';
import { warningOfPlainProxies } from '../../roles/rabbit-config/plain-proxies.ts';
import { knownHost } from '../known-host.ts';
import { resourcesOf } from '../resources.ts';

const change = defineTask<{ readonly from: string }, string>({
  name: 'change',
  title: () => 'change',
  resources: () => resourcesOf({ 'file /etc/rabbitmq/tls/certificate.pem': 'new' }),
  fact: () => defineFact({ name: 'nothing', script: sh`:`, parse: () => '' }),
  diff: (_state, { from }) => [{ what: 'resource', from, to: 'new' }],
  apply: () => sh`:`,
});

const warningsOf = (tasks: readonly Task[]) =>
  tasks.flatMap((task) => task.assess({ code: 0, stdout: '', stderr: '' }, []).warnings ?? []).join();

describe('a change of the cluster', () => {
  it('warns if -e creates a resource that the next run would remove', () => {
    const policy = (vars: Vars, from: string) =>
      warningsOf([
        madeInCluster(knownHost('a', { extra: { ...noExtraVars, vars } }), change({ from }), {
          what: 'policy',
          vhost: '/',
          name: 'p',
        }),
      ]);
    assert.match(
      policy({ rabbit_entities_policies: [] }, 'absent'),
      /^rabbit_entities_policies is set with -e/,
    );
    assert.equal(policy({ rabbit_entities_policies: [] }, 'old'), '');
    assert.equal(policy({ rabbit_entities_users: [] }, 'absent'), '');
  });

  it('warns if it enables TLS on the brokers but not through the proxies', () => {
    const broker = knownHost('a', { vars: { rabbit_config_tls_certificate: 'mq.pem' } });
    const tls = (vars: Vars, from = 'absent') =>
      warningsOf(
        warningOfPlainProxies(broker, { group: () => [knownHost('p', { vars })] }, [change({ from })]),
      );
    assert.match(tls({}), /stay unencrypted.*haproxy_backend_port: 5671/);
    assert.deepEqual(
      [tls({}, 'old'), tls({ haproxy_tls_port: 5674 }), tls({ haproxy_backend_port: 5671 })],
      ['', '', ''],
    );
  });

  it('warns about the connections that keep an old password', async () => {
    const warnings: string[] = [];
    const query = async <T>() => new Map([['a', [0, 2] as T]]);
    await warnOfOpenConnections({ query, warn: (text) => warnings.push(text) }, knownHost('a'), [
      'idle',
      'app',
    ]);
    assert.match(warnings.join(), /^2 connections of the user app .*close_all_user_connections app /);
  });
});
