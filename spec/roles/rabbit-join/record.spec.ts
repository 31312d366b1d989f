import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { type RoleHost, secret } from '../../../lib/index.ts';
import type { BrokerUser, Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { spreadRecord } from '../../../roles/rabbit-join/record.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { answer, context, down, known, running, user } from '../domain/rabbitmq/nodes.ts';

const NAMES = ['a', 'b', 'c'];
const hosts = NAMES.map(
  (name): RoleHost<Vars> => ({
    ...known(name, '192.0.2.11'),
    vars: { rabbit_admin_user: 'admin', rabbit_admin_password: secret('wanted') } as Vars,
  }),
);
const [admin, old] = [user('admin', 'wanted'), user('admin', 'old')];
const digestOf = ({ hash }: BrokerUser) =>
  createHash('sha256').update(Buffer.from(hash, 'base64')).digest('hex');

const member = (name: string, has: BrokerUser, recorded?: BrokerUser): Snapshot => ({
  ...running(name, { members: NAMES.map((each) => `rabbit@${each}`), users: [has] }),
  passwordsSet: recorded ? [digestOf(recorded)] : [],
});

/** The hosts that write a record. */
async function writers(nodes: Readonly<Record<string, Snapshot>>, check = false) {
  const layout = await spreadRecord(context(hosts, nodes, { check }).context);
  return hosts.flatMap((host) =>
    layout(host).flatMap((task) => {
      const found = task.assess(answer(nodes[host.name] ?? down(host.name)), []);
      assert.deepEqual(callsIn(found.apply().script), [['words:password_digest', 'admin']]);
      return found.changes.length > 0 ? [host.name] : [];
    }),
  );
}

describe("the record of the administrator's password", () => {
  it('goes from any member that has it to all others', async () => {
    for (const holder of NAMES) {
      const nodes = NAMES.map((name) => [name, member(name, admin, name === holder ? admin : old)]);
      for (const check of [false, true])
        assert.deepEqual(
          await writers(Object.fromEntries(nodes), check),
          NAMES.filter((name) => name !== holder),
        );
    }
  });

  it('is complete once it is written', async () => {
    const layout = await spreadRecord(
      context(hosts, { a: member('a', admin, admin), b: member('b', admin) }).context,
    );
    const changes = hosts.flatMap(layout).map((task) => task.assess(answer(member('b', admin, admin)), []));
    assert.deepEqual(
      changes.map((each) => each.changes),
      [[]],
    );
  });

  it('is not made for a password that others have set', async () => {
    const adopted = { a: member('a', admin, old), b: member('b', admin), c: member('c', admin) };
    for (const check of [false, true]) assert.deepEqual(await writers(adopted, check), []);
  });

  it('is not made on a member with another password, or while no broker runs', async () => {
    const nodes = { a: member('a', admin, admin), b: member('b', old), c: member('c', admin) };
    assert.deepEqual(await writers(nodes), ['c']);
    assert.deepEqual(await writers({ a: down('a'), b: down('b'), c: down('c') }, true), []);
  });

  it('is predicted for a new cluster, a new password and a replaced broker', async () => {
    const each = (make: (name: string) => Snapshot) => Object.fromEntries(NAMES.map((n) => [n, make(n)]));
    assert.deepEqual(
      await writers(
        each((name) => running(name)),
        true,
      ),
      ['b', 'c'],
    );
    assert.deepEqual(
      await writers(
        each((name) => member(name, old, old)),
        true,
      ),
      ['b', 'c'],
    );
    const replaced = { ...each((name) => member(name, admin, admin)), a: running('a') };
    assert.deepEqual(await writers(replaced, true), ['a']);
  });
});
