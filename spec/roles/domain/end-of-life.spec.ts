import assert from 'node:assert/strict';
import { endOfLife } from '../../../roles/domain/end-of-life.ts';
import { haproxyBuild } from '../../../roles/haproxy-build/index.ts';
import { rabbitJoin } from '../../../roles/rabbit-join/index.ts';
import { lintPlays } from '../../lint/support.ts';

describe('the end of life of a series', () => {
  const tool = { program: 'Tool', until: { '2.8': '2030-06', '2.10': '2032-06' }, next: 'upgrade' };
  const found = (version: string, day: string) =>
    endOfLife(tool, version, { hosts: [], where: {} }, new Date(day));

  it('is the end of its last month', () => {
    assert.deepEqual(found('2.8.1', '2030-06-30'), []);
    const [finding] = found('1:2.8.1-3', '2030-07-01');
    assert.equal(finding?.what, 'Tool 2.8 is past its end of life');
    assert.match(finding.why, /ended in 2030-06$/);
  });

  it('has come for an unlisted series before a listed one, and not for a later one', () => {
    const ended = (version: string) => found(version, '2000-01-01').length === 1;
    assert.deepEqual(['1.9.0', '2.9-dev1', '2.10.0', '2.11.0', '3'].filter(ended), ['1.9.0', '2.9-dev1']);
  });

  // Only series without a date, so that today's date does not matter.
  const SUM = 'a'.repeat(64);
  const OLD = `haproxy_version: 2.2.9, haproxy_sha256: ${SUM}`;
  for (const [vars, expected] of [
    [OLD, ['haproxy_version: HAProxy 2.2']],
    [`${OLD}, haproxy_install: package`, []],
    ['haproxy_use_installed: 2.9.1-0123456789ab', ['haproxy_use_installed: HAProxy 2.9']],
    ['rabbit_version: 3.13.7', ['rabbit_version: RabbitMQ 3.13']],
    ['rabbit_version: 99.0.0', []],
    [
      `rabbit_source: { tarball: { url: 'https://192.0.2.1/rabbitmq-server-generic-unix-4.0.9.tar.xz', sha256: ${SUM} } }`,
      ['rabbit_source: RabbitMQ 4.0'],
    ],
    [
      `rabbit_packages: [mq], rabbit_source: { packages: [{ url: 'https://192.0.2.1/mq_3.12.1-1_all.deb', sha256: ${SUM} }] }`,
      ['rabbit_source: RabbitMQ 3.12'],
    ],
    ['', []],
  ] as const) {
    it(`is ${expected.length === 0 ? 'not ' : ''}noted by the linter for ${vars.replace(SUM, '…')}`, async () => {
      const inventory = `brokers:
  vars: { haproxy_version: 99.0.0, haproxy_sha256: ${SUM}, haproxy_stats_password: a, rabbit_admin_password: b }
  hosts: { mq1: { ${vars} } }`;
      const plays = [{ name: 'all', hosts: 'brokers', roles: [rabbitJoin(), haproxyBuild()] }];
      const findings = await lintPlays(plays, inventory, { dated: true });
      assert.deepEqual(
        findings
          .filter(({ rule }) => rule === 'end-of-life')
          .map(({ variable, what }) => `${variable}: ${what}`),
        expected.map((each) => `${each} is past its end of life`),
      );
    });
  }
});
