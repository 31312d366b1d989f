import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configSettings } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { keepsNodeName } from '../../../roles/rabbit-config/certificates.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { issue } from '../domain/certificates/issue.ts';
import { running } from '../domain/rabbitmq/nodes.ts';
import { hostsWith, scene } from '../scene.ts';

describe('the renewal of a certificate for TLS between nodes', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-node-name-'));
  after(() => rmSync(folder, { recursive: true }));

  /** The node of the host `a` is `rabbit@mq1`. */
  async function reasons(names: readonly string[], isInterNode = true): Promise<string> {
    const path = join(folder, 'mq.pem');
    writeFileSync(path, issue('mq', { names }).certificate);
    const vars = { rabbit_config_tls_certificate: path, rabbit_config_tls_inter_node: isInterNode };
    const { gate } = scene(hostsWith(configSettings, [vars]), {
      'state of the broker': running('mq1'),
      'installed certificates': issue('mq', { names: ['a', 'mq1', 'former'] }).certificate,
    });
    return (await keepsNodeName.check(gate)).join();
  }

  it("is refused in the preflight if it drops the node's host name", async () => {
    assert.ok(rabbitConfig.definition.gates?.includes(keepsNodeName));
    assert.match(await reasons(['a']), /not valid for mq1, .* connect to rabbit@mq1/);
  });

  it('may drop other names, and any name without TLS between nodes', async () => {
    assert.equal(await reasons(['mq1']), '');
    assert.equal(await reasons(['a'], false), '');
  });
});
