import assert from 'node:assert/strict';
import { unlistedNotes } from '../../../roles/rabbit-status/unlisted.ts';
import { known, live, user } from '../domain/rabbitmq/nodes.ts';

const ALL = { configure: '.*', write: '.*', read: '.*' };
const policy = (name: string) => ({
  vhost: '/',
  name,
  pattern: '',
  applyTo: 'all',
  priority: 0,
  definition: {},
});
const cluster = live('a', {
  vhosts: ['/'],
  users: ['admin', 'app', 'eve'].map((name) => ({ ...user(name, 'x'), tags: ['administrator'] })),
  permissions: ['admin', 'app'].map((name) => ({ user: name, vhost: '/', ...ALL })),
  policies: [policy('ha-all'), policy('ttl')],
});
const notesWith = (vars: object) =>
  unlistedNotes([known('a', '192.0.2.11', vars)], cluster).map((text) => text.replace(/ that .*?:|;.*/g, ''));

describe('the notes about what the inventory does not list', () => {
  it('name administrators, permissions and policies', () =>
    assert.deepEqual(notesWith({ rabbit_entities_users: [{ name: 'app' }] }), [
      'administrators app, eve',
      'permissions app on /',
      'policies ttl on /',
    ]));

  it('disappear when the inventory lists them', () =>
    assert.deepEqual(
      notesWith({
        rabbit_entities_users: ['app', 'eve'].map((name) => ({ name, tags: ['administrator'] })),
        rabbit_entities_permissions: [{ user: 'app', ...ALL }],
        rabbit_entities_policies: [{ name: 'ttl', pattern: '', definition: {} }],
      }),
      [],
    ));

  it('say that a missing definitions file prevents the comparison', () =>
    assert.match(notesWith({ rabbit_entities_definitions: ['/nowhere.json'] }).join(), /were not compared/));
});
