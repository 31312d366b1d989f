import assert from 'node:assert/strict';
import { needs } from '../../../../roles/domain/build/packages.ts';
import { parsePlatform, platformLabel, platformProbe } from '../../../../roles/domain/build/platform.ts';
import { inEveryShell } from '../../../support/sandbox.ts';
import { bookworm } from './recipes.ts';

describe('a platform @ci', () => {
  it('is parsed from a line', () => {
    assert.deepEqual(parsePlatform('platform|debian|12|x86_64|glibc 2.36'), bookworm);
    assert.equal(platformLabel(bookworm), 'debian-12-x86_64-glibc-2.36');
  });

  it('has only the major version for Red Hat and its derivatives', () => {
    assert.equal(parsePlatform('platform|rocky|9.4|aarch64|glibc 2.34').version, '9');
    assert.equal(parsePlatform('platform|ubuntu|22.04|x86_64|glibc 2.35').version, '22.04');
  });

  it('has a label even without a version', () => {
    assert.equal(
      platformLabel(parsePlatform('platform|arch||x86_64|glibc 2.40')),
      'arch-rolling-x86_64-glibc-2.40',
    );
  });

  it('is required', () => {
    assert.throws(() => parsePlatform('sh: not found'), /platform could not be detected/);
    assert.throws(() => parsePlatform(undefined), /platform could not be detected/);
  });
});

inEveryShell('the platform script @ci', (box) => {
  it('prints a line that can be parsed', async () => {
    box().rebase('/etc/os-release');
    box().standIn('uname', 'echo x86_64');
    box().standIn('getconf', 'echo glibc 2.36');
    const { mkdirSync, writeFileSync } = await import('node:fs');
    mkdirSync(box().path('etc'));
    writeFileSync(box().path('etc/os-release'), 'ID=debian\nVERSION_ID="12"\nNAME="Debian GNU/Linux"\n');
    const { stdout } = await box().run(platformProbe);
    assert.deepEqual(parsePlatform(stdout), bookworm);
  });
});

describe('the packages of a platform @ci', () => {
  it('are listed for compiling and for running', () => {
    assert.deepEqual(needs(bookworm, ['openssl', 'pcre2']), {
      build: ['gcc', 'make', 'libc6-dev', 'pkg-config', 'libssl-dev', 'libpcre2-dev'],
      runtime: ['libssl3', 'libpcre2-8-0', 'libpcre2-posix3'],
    });
    assert.deepEqual(needs({ ...bookworm, version: '13' }, ['openssl']).runtime, ['libssl3t64']);
    assert.deepEqual(needs({ ...bookworm, id: 'rocky', version: '9' }, ['openssl']), {
      build: ['gcc', 'make', 'pkgconf-pkg-config', 'openssl-devel', 'tar', 'gzip'],
      runtime: ['openssl-libs', 'tar', 'gzip'],
    });
  });

  it('follow from the family, whatever the name', () => {
    const runtime = (id: string, version: string, like: string, codename = '') =>
      needs(parsePlatform(`platform|${id}|${version}|x86_64|glibc 2.39|${like}|${codename}`), [
        'openssl',
        'crypt',
      ]).runtime.join(' ');
    for (const [id, version] of [
      ['centos', '9'],
      ['ol', '9.4'],
      ['rhel', '10.0'],
      ['amzn', '2023'],
    ] as const)
      assert.equal(runtime(id, version, 'fedora'), 'openssl-libs libxcrypt tar gzip');
    assert.equal(runtime('scientific', '7.9', 'rhel'), 'openssl-libs glibc tar gzip socat');
    assert.equal(runtime('ubuntu', '26.04', 'debian'), 'libssl3t64 libcrypt1');
    assert.equal(runtime('linuxmint', '21.3', 'ubuntu debian', 'jammy'), 'libssl3 libcrypt1');
  });

  it('are the build packages in both cases when the platform has no table', () => {
    const { build, runtime } = needs({ ...bookworm, version: '99' }, ['zlib']);
    assert.deepEqual(runtime, build);
  });
});
