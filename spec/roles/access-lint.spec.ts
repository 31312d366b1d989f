import assert from 'node:assert/strict';
import { erlangCookie } from '../../roles/erlang-cookie/index.ts';
import { haproxyBuild } from '../../roles/haproxy-build/index.ts';
import { rabbitEntities } from '../../roles/rabbit-entities/index.ts';
import { rabbitJoin } from '../../roles/rabbit-join/index.ts';
import { lintPlays } from '../lint/support.ts';

const SAFE = {
  rabbit_admin_password: 'kd82nfh3k1',
  erlang_cookie: 'q3+Lw/9dKx0mZr7TbV1uYe5s',
  rabbit_config_settings: { 'distribution.listener.interface': '10.0.0.1', 'management.tcp.ip': '10.0.0.1' },
  haproxy_install: 'package',
  haproxy_stats_password: 'p0q9w8e7r6',
  haproxy_stats_bind: '10.0.0.1',
};

async function lint(vars: object) {
  const inventory = { brokers: { vars: { ...SAFE, ...vars }, hosts: { a: {}, b: {}, c: {} } } };
  const roles = [erlangCookie(), rabbitJoin(), rabbitEntities(), haproxyBuild()];
  const findings = await lintPlays([{ name: 'all', hosts: 'brokers', roles }], JSON.stringify(inventory), {
    ports: true,
  });
  return [...new Set(findings.map(({ what }) => what))].sort();
}

describe('the linter’s check of access', () => {
  it('finds nothing with strong secrets and internal addresses', async () => {
    assert.deepEqual(await lint({}), []);
  });

  it('finds weak passwords and cookies', async () => {
    for (const password of ['a', 'Password123', 'xxxxxxxxxx'])
      assert.deepEqual(await lint({ rabbit_admin_password: password }), [
        'rabbit_admin_password is easy to guess',
      ]);
    const users = [{ name: 'tls' }, { name: 'warehouse', password: 'warehouse' }];
    assert.deepEqual(await lint({ rabbit_entities_users: users, erlang_cookie: 'ABCDEFGHIJKLMNOPQRST' }), [
      'erlang_cookie looks like one that Erlang generated',
      'the password of item 2 in rabbit_entities_users is easy to guess',
    ]);
  });

  it('finds ports on all addresses that clients do not need', async () => {
    assert.deepEqual(
      await lint({
        rabbit_config_settings: {
          'management.tcp.ip': '0.0.0.0',
          'distribution.listener.interface': '0.0.0.0',
        },
        haproxy_stats_bind: '*',
      }),
      [15672, 25672, 8100].map((port) => `port ${port} listens on all addresses`),
    );
  });
});
