import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listConfigs } from '../../../roles/rabbit-adopt/proxies/facts.ts';

describe('the configuration files of a running HAProxy', () => {
  it('are all its files and those of its folders', () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-haproxy-'));
    const parts = join(folder, 'conf.d');
    mkdirSync(parts);
    for (const name of ['20-mq.cfg', '10-web.cfg', 'old.bak']) writeFileSync(join(parts, name), '');
    symlinkSync('/etc', join(folder, 'cwd'));
    const words = [
      'haproxy',
      '-Ws',
      '-f',
      '/etc/haproxy/haproxy.cfg',
      '-f',
      parts,
      '-f',
      'own.cfg',
      '-sf',
      '7',
    ];
    writeFileSync(join(folder, 'cmdline'), words.join('\0'));
    const { stdout } = spawnSync('sh', ['-c', `p=${folder}; ${listConfigs.reveal()}`], { encoding: 'utf8' });
    rmSync(folder, { recursive: true });
    assert.deepEqual(stdout.trimEnd().split('\n'), [
      '/etc/haproxy/haproxy.cfg',
      join(parts, '10-web.cfg'),
      join(parts, '20-mq.cfg'),
      '/etc/own.cfg',
    ]);
  });
});
