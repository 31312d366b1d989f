import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SshConfig } from '../../../lib/connection/ssh/config/config.ts';
import { parseKnownHosts } from '../../../lib/connection/ssh/host-keys/known-hosts.ts';
import { readSshVars } from '../../../lib/connection/ssh/vars.ts';
import { VarReader } from '../../../lib/connection/var-reader.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { manual } from '../../support/manual.ts';

describe('the examples of SSH in the manual @ci', () => {
  const text = manual('guide/connections.md', 'SSH');
  const example = (language: string) => {
    const [, code] = new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, 'm').exec(text) ?? [];
    assert.ok(code);
    return code;
  };

  it('set the same jump host in the inventory and in ssh_config', () => {
    const [web1] = parseInventory(example('yaml'), 'hosts.yml').hosts.values();
    assert.ok(web1);
    assert.equal(readSshVars(new VarReader(web1)).args.proxy?.value, 'jump@bastion.example.com');
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-docs-'));
    writeFileSync(join(folder, 'config'), example('ssh-config'));
    const config = new SshConfig(join(folder, 'config'));
    rmSync(folder, { recursive: true });
    assert.equal(config.for('10.0.0.1', { ignored: [] }).options.proxy?.value, 'bastion');
    const { user, hostName } = config.for('bastion', { ignored: [] }).options;
    assert.equal(`${user}@${hostName}`, 'jump@bastion.example.com');
  });

  it('have valid lines of known_hosts', () => {
    const lines = parseKnownHosts(example('known_hosts'), 'known_hosts');
    assert.deepEqual(
      lines.map(({ isAuthority, revoked }) => [isAuthority, revoked]),
      [
        [true, false],
        [false, true],
      ],
    );
  });
});
