import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { GateContext } from '../../../lib/index.ts';
import type { Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { sameAdministrator } from '../../../roles/rabbit-join/administrator.ts';
import { context, known, running, user } from '../domain/rabbitmq/nodes.ts';

describe('the preflight of rabbit-join', () => {
  const reasons = (
    users: readonly ReturnType<typeof user>[],
    vars: object = {},
    passwordsSet: string[] = [],
    changed: Partial<Live> = {},
  ) => {
    const hosts = ['a', 'b'].map((name) => ({
      ...known(name, '192.0.2.11', { rabbit_admin_password: 'wanted', ...vars }),
      vars: {},
    }));
    const both = { members: ['rabbit@a', 'rabbit@b'], users, ...changed };
    const asked = context(hosts, {
      a: running('a', both),
      b: { ...running('b', both), passwordsSet },
    }).context;
    return sameAdministrator.check(asked as unknown as GateContext);
  };

  it('refuses an administrator with another password, and names both ways out', async () => {
    const [reason = ''] = await reasons([user('admin', 'other')]);
    assert.match(reason, /rabbit_admin_password_update=true.*another rabbit_admin_user/);
    assert.ok(!reason.includes('wanted'));
  });

  it('accepts a new user, the right password, and a confirmed update', async () => {
    assert.deepEqual(await reasons([user('guest', 'guest')]), []);
    assert.deepEqual(await reasons([user('admin', 'wanted')]), []);
    assert.deepEqual(await reasons([user('admin', 'other')], { rabbit_admin_password_update: true }), []);
  });

  it('accepts a new password if ts-play has set the current one, and refuses it after a change by hand', async () => {
    const admin = user('admin', 'old');
    const record = createHash('sha256').update(Buffer.from(admin.hash, 'base64')).digest('hex');
    assert.deepEqual(await reasons([admin], {}, [record]), []);
    assert.equal((await reasons([user('admin', 'by hand')], {}, [record])).length, 1);
  });

  it('changes the public password of guest only while the cluster is unused', async () => {
    const guest = [user('guest', 'guest')];
    const asGuest = { rabbit_admin_user: 'guest' };
    assert.deepEqual(await reasons(guest, asGuest), []);
    for (const used of [
      { queues: 1 },
      { vhosts: ['/', 'shop'] },
      { guestConnections: ['app'] },
      { guestConnections: null },
    ])
      assert.equal((await reasons(guest, asGuest, [], used)).length, 1, JSON.stringify(used));
    assert.equal((await reasons([user('guest', 'other')], asGuest)).length, 1);
  });
});
