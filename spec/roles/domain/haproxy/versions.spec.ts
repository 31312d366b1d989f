import assert from 'node:assert/strict';
import type { GateContext, StepContext } from '../../../../lib/index.ts';
import { refuseOld, versionedVars } from '../../../../roles/domain/haproxy/versions.ts';
import type { HaproxyVars } from '../../../../roles/domain/settings/haproxy.ts';
import { haproxyConfig } from '../../../../roles/haproxy-build/config.ts';
import { haproxyRecipe } from '../../../../roles/haproxy-build/recipe.ts';
import { brokers, haproxyWith, known, proxy } from '../../haproxy-build/hosts.ts';

describe('versions of HAProxy', () => {
  it('get only the keywords and flags of their manuals', () => {
    const words = [
      'USE_SYSTEMD',
      'service-prometheus',
      'rbinary',
      'request return',
      'tcpka-idle',
      'USE_PROMEX',
    ];
    for (const [version, from, to] of [
      ['2.2.9', 0, 4],
      ['2.3.0', 0, 5],
      ['3.1.0', 2, 6],
    ] as const) {
      const vars = haproxyWith({ haproxy_version: version });
      const text = `${haproxyConfig(vars, brokers)}${haproxyRecipe(vars).script('/x')}`;
      assert.deepEqual(
        words.filter((word) => text.includes(word)),
        words.slice(from, to),
        version,
      );
    }
  });

  it('are refused before 2.2', () => {
    assert.throws(() => refuseOld(haproxyWith({ haproxy_version: '2.1.12' })), /2\.1\.12 is too old/);
    assert.throws(() => refuseOld(haproxyWith({ haproxy_use_installed: '2.0.3-abc' })), /2\.0\.3 is too old/);
    refuseOld(haproxyWith({ haproxy_version: '2.2.0' }));
  });

  it('are read from the installed or the offered package', async () => {
    for (const stdout of ['HA-Proxy version 2.2.9-2 2023/12/23', 'Inst haproxy (2.2.9-2 Debian [amd64])']) {
      const query: GateContext['query'] = async (_hosts, fact) =>
        new Map([['a', fact.parse({ code: 0, stdout, stderr: '' })]]);
      const context: unknown = {
        hosts: [proxy(known('a', '192.0.2.1'), { haproxy_install: 'package' })],
        query,
        warn() {},
      };
      assert.equal(
        (await versionedVars(context as StepContext<HaproxyVars>)).get('a')?.haproxy_version,
        '2.2.9-2',
      );
    }
  });
});
