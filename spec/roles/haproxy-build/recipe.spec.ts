import assert from 'node:assert/strict';
import { sh } from '../../../lib/index.ts';
import { haproxyOrigin, haproxyRecipe } from '../../../roles/haproxy-build/recipe.ts';
import { HAPROXY } from '../../../roles/haproxy-build/upstream.ts';
import { useSystemd } from '../proxy-scene.ts';
import { haproxyWith } from './hosts.ts';

describe('the build of HAProxy', () => {
  const { box } = useSystemd();

  it('is replaced by a package or an installed build on request', () => {
    assert.equal(haproxyOrigin(haproxyWith()).kind, 'source');
    assert.deepEqual(haproxyOrigin(haproxyWith({ haproxy_install: 'package' })), {
      kind: 'package',
      names: ['haproxy'],
    });
    assert.deepEqual(haproxyOrigin(haproxyWith({ haproxy_use_installed: '2.8.1', haproxy_root: '/opt' })), {
      kind: 'installed',
      root: '/opt',
      name: 'haproxy',
      folder: '2.8.1',
    });
  });

  it('downloads development versions from their own directory', () => {
    assert.match(HAPROXY.url('3.3-dev2'), /\/3\.3\/src\/devel\/haproxy-3\.3-dev2\.tar\.gz$/);
    for (const sum of Object.values(HAPROXY.sums)) assert.match(sum, /^[0-9a-f]{64}$/);
  });

  it('needs the library of each flag, and the extra packages', () => {
    const haproxy_flags = [
      'TARGET=linux-glibc',
      'USE_OPENSSL=1',
      'USE_PCRE2=1',
      'USE_ZLIB=1',
      'USE_SYSTEMD=1',
      'USE_LUA=1',
    ];
    const { needs } = haproxyRecipe(haproxyWith({ haproxy_flags, haproxy_extra_packages: ['lua'] }));
    const { build, runtime } = needs({ id: 'debian', version: '12' } as Parameters<typeof needs>[0]);
    for (const packages of [build, runtime])
      assert.match(packages.join(), /crypt.*ssl.*pcre2.*zlib.*systemd.*,lua$/);
  });

  it('adds the exporter of an old version once, and only on request', () => {
    const flags = (...haproxy_flags: string[]) =>
      haproxyRecipe(haproxyWith({ haproxy_version: '2.2.9', haproxy_flags })).flags;
    const object = 'EXTRA_OBJS+=contrib/prometheus-exporter/service-prometheus.o';
    assert.deepEqual(
      [flags('A=1'), flags('A=1', 'USE_PROMEX=1'), flags('USE_PROMEX=1', object)],
      [['A=1'], ['A=1', object], ['USE_PROMEX=1', object]],
    );
  });

  for (const [version, source, calls] of [
    ['2.4.0', '2.4.0', /^sed .*ssl_sock.c\nmake .* A=1 USE_SYSTEMD=1\nmake install-bin/],
    ['3.1.0', '3.1.0', /^make .* A=1\nmake install-bin .*PREFIX=\/p A=1$/],
    ['3.1.0', '3.1.1', /^$/],
  ] as const)
    it(`${version === source ? 'compiles' : 'rejects'} the source of ${source} as ${version}`, async () => {
      for (const program of ['make', 'sed']) box().standIn(program);
      const { script } = haproxyRecipe(
        haproxyWith({ haproxy_version: version, haproxy_flags: ['A=1', 'USE_SYSTEMD=1'] }),
      );
      const { code } = await box().run(sh`echo ${source} >VERSION
${script('/p')}`);
      assert.equal(code, version === source ? 0 : 1);
      assert.match(
        box()
          .calls()
          .map((call) => call.join(' '))
          .join('\n'),
        calls,
      );
    });
});
