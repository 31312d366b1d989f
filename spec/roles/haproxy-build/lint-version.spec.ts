import assert from 'node:assert/strict';
import { compareVersions, seriesOf } from '../../../roles/domain/versions.ts';
import { haproxyBuild } from '../../../roles/haproxy-build/index.ts';
import { HAPROXY, NEWEST_PATCHES } from '../../../roles/haproxy-build/upstream.ts';
import { lintPlays } from '../../lint/support.ts';

describe('the lint rule patch-release-old', () => {
  for (const [vars, expected] of [
    ['', /^hint a,b haproxy_version: HAProxy 2\.6\.12 .* 2\.6\.31;[^\n]*$/],
    ['haproxy_version: 3.0.11', /3\.0\.25 with its haproxy_sha256, or 3\.2\.26/],
    ['haproxy_version: 3.2.9', /build haproxy_version: 3\.2\.26$/],
    ['haproxy_use_installed: 3.2.25-0123456789ab', /haproxy_use_installed: HAProxy 3\.2\.25 is/],
    ['haproxy_version: 3.2.26', /^$/],
    ['haproxy_version: 3.2.100', /^$/],
    ['haproxy_version: 99.0.0', /^$/],
    ['haproxy_install: package', /^$/],
  ] as const) {
    it(`judges ${vars || 'the default version'}`, async () => {
      const inventory = `brokers:
  vars: { haproxy_sha256: ${'a'.repeat(64)}, haproxy_stats_password: secret, ${vars} }
  hosts: { a: {}, b: {} }`;
      const plays = [{ name: 'all', hosts: 'brokers', roles: [haproxyBuild()] }];
      const lines = (await lintPlays(plays, inventory, { dated: true }))
        .filter(({ rule }) => rule === 'patch-release-old')
        .map(
          ({ severity, hosts, variable, what, next }) => `${severity} ${hosts} ${variable}: ${what}; ${next}`,
        );
      assert.match(lines.join('\n'), expected);
    });
  }

  it('knows every release that has a built-in sum', () => {
    for (const version of Object.keys(HAPROXY.sums)) {
      const newest = NEWEST_PATCHES.find((each) => seriesOf(each) === seriesOf(version)) ?? '0';
      assert.ok(compareVersions(newest, version) >= 0, version);
    }
  });
});
