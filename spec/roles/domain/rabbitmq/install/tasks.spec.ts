import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Installed } from '../../../../../roles/domain/rabbitmq/install/installed.ts';
import type { Source } from '../../../../../roles/domain/rabbitmq/install/source.ts';
import { installTasks, validateInstallation } from '../../../../../roles/domain/rabbitmq/install/tasks.ts';
import { knownHost } from '../../../../known-host.ts';

const none: Installed = { manager: 'apt', broker: undefined, erlang: undefined, isErlangPackaged: false };
const file = (name: string) => ({ url: `https://example.com/${name}`, sha256: 'a'.repeat(64) });
const titles = (source: Source, now: Partial<Installed> = {}, names = ['rabbitmq-server']) =>
  installTasks({ source, version: '4.1.2' }, names, { ...none, ...now }).map(({ title }) => title);

describe('the tasks that install a broker', () => {
  const repositories: Source = { kind: 'repositories', repositories: [] };
  const broker = { version: '4.1.2-1', from: 'package' } as const;

  it('install the version only if the broker is missing, and hold it with Erlang', () => {
    assert.deepEqual(titles(repositories), ['package rabbitmq-server 4.1.2', 'package erlang-base']);
    const now = { broker, erlang: '26.2', isErlangPackaged: true };
    assert.deepEqual(titles(repositories, now), ['package rabbitmq-server', 'package erlang-base']);
  });

  it('hold no Erlang that is not the distribution’s', () => {
    assert.deepEqual(titles(repositories, { erlang: '26.2' }), ['package rabbitmq-server 4.1.2']);
    assert.deepEqual(titles(repositories, {}, ['rabbitmq-server', 'esl-erlang']), [
      'package esl-erlang',
      'package rabbitmq-server 4.1.2',
    ]);
  });

  it('use files only if the broker is missing', () => {
    const source: Source = { kind: 'packages', files: [file('rabbitmq-server_4.1.2-1_all.deb')] };
    assert.equal(titles(source)[0], 'package rabbitmq-server from files');
    assert.ok(!titles(source, { broker }).some((title) => /from files/.test(title)));
  });

  it('are checked before any host is contacted', () => {
    const check = (rabbit_source: object) =>
      validateInstallation(knownHost('b1', { vars: { rabbit_source } as never }), ['rabbitmq-server']);
    const tarball = { path: import.meta.filename, sha256: 'a'.repeat(64) };
    assert.throws(() => check({ tarball }), /rabbit_version of b1 is missing/);
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-'));
    const path = join(folder, 'rabbitmq-server_4.1.2-1_all.deb');
    writeFileSync(path, '');
    assert.throws(() => check({ packages: [{ ...tarball, path }] }), /has sha256 e3b0c4.*, not aaa/);
    rmSync(folder, { recursive: true });
    const key = { name: 'x', url: 'https://example.com', key: '/nowhere' };
    assert.throws(() => check({ repositories: [key] }), /can't read the key/);
  });

  it('link an unpacked version only if none is in use', () => {
    const source: Source = { kind: 'tarball', file: file('rabbitmq-4.1.2.tar.xz') };
    const link = 'link /opt/rabbitmq/current → /opt/rabbitmq/rabbitmq_server-4.1.2';
    assert.equal(titles(source).at(-1), link);
    assert.match(titles(source)[0] ?? '', /^package erlang-base, erlang-crypto/);
    assert.ok(titles(source, { manager: 'dnf' }).includes('package tar, xz'));
    const now = { broker: { version: '4.1.2', from: 'tarball' }, erlang: '26.2' } as const;
    assert.ok(!titles(source, now).includes(link));
  });
});
