import assert from 'node:assert/strict';
import { configSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { reachedByProxies } from '../../../roles/rabbit-config/reached.ts';
import { hostsWith, scene } from '../scene.ts';

describe('a new cluster whose proxies terminate TLS', () => {
  async function warned(haproxy_backend_port: number): Promise<string> {
    const tls = { rabbit_config_tls_certificate: 'mq.pem', rabbit_config_tls_key: 'mq.key' };
    const { gate } = scene(
      hostsWith<Vars>(configSettings, [{ ...tls, haproxy_tls_port: 5680, haproxy_backend_port }]),
    );
    const warnings: string[] = [];
    assert.deepEqual(await reachedByProxies.check({ ...gate, warn: (text) => void warnings.push(text) }), []);
    return warnings.join();
  }

  it("gets a warning before any change if they also connect to the brokers' TLS port", async () => {
    assert.match(await warned(5671), /would expect TLS on port 5671, but HAProxy terminates/);
    assert.equal(await warned(5672), '');
  });
});
