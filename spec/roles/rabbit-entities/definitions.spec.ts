import assert from 'node:assert/strict';
import {
  definedEntities,
  definitions,
  readDefinitions,
} from '../../../roles/domain/rabbitmq/entities/definitions.ts';
import { decoded } from '../../../roles/domain/rabbitmq/entities/definitions-text.ts';
import { statesOf } from '../../resources.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';
import { user } from '../domain/rabbitmq/nodes.ts';

const { hash } = user('app', 'x');
const document = {
  rabbit_version: '3.10.8',
  vhosts: [{ name: 'v', metadata: { description: 'd', tags: [] }, default_queue_type: 'undefined' }],
  users: [
    {
      name: 'app',
      password_hash: hash,
      hashing_algorithm: 'rabbit_password_hashing_sha256',
      tags: 'monitoring,management',
    },
  ],
  permissions: [{ user: 'app', vhost: 'v', configure: '', write: '.*', read: '.*' }],
  global_parameters: [{ name: 'internal_cluster_id', value: 'other' }],
  queues: [
    { name: 'q', vhost: 'v', durable: true, auto_delete: false, arguments: { 'x-queue-type': 'quorum' } },
  ],
};
const all = definitions('d.json', definedEntities(JSON.stringify(document)));

describe('a definitions file', () => {
  it('is imported as a whole into an empty cluster, without the id of the other cluster', () => {
    const changes = all.differences(entities());
    assert.deepEqual(
      changes.map(({ what }) => what),
      ['virtual host v', 'user app', 'user app: tags', 'permissions of app on v', 'queue q on v'],
    );
    const [edit, ...rest] = all.edits(entities(), changes);
    assert.deepEqual(rest, []);
    assert.ok(edit?.do === 'import');
    assert.deepEqual(Object.keys(edit.definitions), ['vhosts', 'users', 'permissions', 'queues']);
  });

  it('imports only what differs', () => {
    const existing = {
      vhosts: [{ name: 'v', description: 'd', tags: [], defaultQueueType: null }],
      users: [{ ...user('app', 'x', ['management', 'monitoring']), limits: {} }],
      permissions: [{ user: 'app', vhost: 'v', configure: '', write: '.*', read: '.*' }],
      queues: [
        {
          name: 'q',
          vhost: 'v',
          type: 'rabbit_quorum_queue',
          durable: true,
          auto_delete: false,
          arguments: { 'x-queue-type': 'quorum' },
        },
      ],
    };
    assert.deepEqual(all.differences(entities(existing)), []);
    const drifted = entities({ ...existing, permissions: [] });
    assert.deepEqual(all.edits(drifted, all.differences(drifted)), [
      { do: 'import', definitions: { permissions: document.permissions } },
    ]);
    const classic = entities({
      ...existing,
      queues: existing.queues.map((queue) => ({ ...queue, durable: false })),
    });
    assert.match(all.refusal?.(classic) ?? '', /queue q on v exists with other properties/);
  });

  it('can have everything that a broker exports, with the defaults of older versions', () => {
    const exported = {
      users: [{ name: 'old', password_hash: hash }],
      topic_permissions: [{ user: 'old', vhost: '/', exchange: 'x', write: 'a', read: 'b' }],
      parameters: [{ vhost: '/', component: 'shovel', name: 's', value: {} }],
      global_parameters: [{ name: 'g', value: 1 }],
      policies: [{ vhost: '/', name: 'p', pattern: '^', definition: { expires: 1 } }],
      exchanges: [{ vhost: '/', name: 'x', type: 'topic' }],
      queues: [{ vhost: '/', name: 'q', type: 'quorum' }],
      bindings: [{ vhost: '/', source: 'x', destination: 'q' }],
    };
    const entity = definitions('d.json', definedEntities(JSON.stringify(exported)));
    const changes = entity.differences(entities());
    assert.deepEqual(
      changes.map(({ what }) => what),
      [
        'user old',
        'topic permissions of old on / x',
        'parameter shovel s on /',
        'global parameter g',
        'policy p on /',
        'exchange x on /',
        'queue q on /',
        'binding of queue q to x on /',
      ],
    );
    const [edit] = entity.edits(entities(), changes);
    assert.ok(edit?.do === 'import');
    assert.deepEqual(edit.definitions['users'], [
      { name: 'old', tags: '', password_hash: hash, hashing_algorithm: 'rabbit_password_hashing_sha256' },
    ]);
    assert.deepEqual(edit.definitions['policies'], [
      { vhost: '/', name: 'p', pattern: '^', 'apply-to': 'all', priority: 0, definition: { expires: 1 } },
    ]);
  });

  it('changes only the tags and limits of a user whose password is right', () => {
    const wanted = { ...document.users[0], tags: ['management'], limits: { 'max-channels': 5 } };
    const entity = definitions('d.json', definedEntities(JSON.stringify({ users: [wanted] })));
    const state = entities({ users: [{ ...user('app', 'x', []), limits: {} }] });
    assert.deepEqual(entity.edits(state, entity.differences(state)), [
      { do: 'tags', user: 'app', tags: ['management'] },
      { do: 'limits', user: 'app', limits: { 'max-channels': 5 } },
    ]);
  });

  it('can have plain passwords, items twice, and names that the broker skips', () => {
    const file = {
      users: [
        { name: 'app', password: 'first', tags: '' },
        { name: 'app', password: 'second', tags: 'a, b' },
      ],
      exchanges: [{ vhost: '/', name: 'amq.mine', type: 'topic' }],
      queues: [{ vhost: '/', name: 'amq.gen-1' }],
      bindings: [{ vhost: '/', source: 'amq.topic', destination: 'amq.gen-1' }],
    };
    const entity = definitions('d.json', definedEntities(JSON.stringify(file)));
    const state = entities({ users: [{ ...user('app', 'second', ['a', 'b']), limits: {} }] });
    assert.deepEqual(entity.differences(state), []);
    assert.match(
      entity.kept?.(state).join() ?? '',
      /^the queue amq\.gen-1 and its bindings are not imported/,
    );
    assert.throws(() => definedEntities('{"password": hidden}'), /^Error: it is not valid JSON$/);
  });

  it('does not replace an object with the pairs that rabbitmqctl 3.10 exports for it', () => {
    const file = '{"global_parameters": [{"name": "g", "value": [["a", "null"], ["b", 1]]}]}';
    const changes = (b: number) =>
      definitions('d.json', definedEntities(file)).differences(
        entities({ globalParameters: [{ name: 'g', value: { a: null, b } }] }),
      ).length;
    assert.deepEqual([changes(1), changes(2)], [0, 1]);
  });

  it('never shows a password hash', () => {
    assert.ok(!JSON.stringify([statesOf(all), all.differences(entities())]).includes(hash));
  });

  it('is read in the encodings that editors and shells write', () => {
    const text = '{"vhosts": [{"name": "café"}]}';
    const wide = (mark: string) => Buffer.from(mark + text, 'utf16le');
    for (const bytes of [Buffer.from(`\ufeff${text}`), wide(''), wide('\ufeff'), wide('\ufeff').swap16()])
      assert.equal(decoded(bytes), text);
    assert.throws(() => decoded(Buffer.from(`\n${text}`, 'latin1')), /line 2 is not valid UTF-8/);
  });

  it('names the usual mistakes, without quoting the file', () => {
    for (const [text, reason] of [
      ['```json\n{}\n```', /line 1, which has a Markdown code fence/],
      ['{"a": "http://b,]",\n// c\n}', /line 2, which has a comment/],
      ['{"a": [1,\n]}', /line 1, which has a comma/],
      ["{'a': 1}", /has a quote other than/],
      ['{"a": 1\n"b": 2}', /JSON in line 2$/],
      [' ', /is empty/],
    ] as const)
      assert.throws(() => definedEntities(text), reason);
  });

  it('reads a switch in quotes', () => {
    const queue = (durable: unknown) =>
      definedEntities(JSON.stringify({ queues: [{ vhost: '/', name: 'q', durable }] }))[0]?.resources;
    assert.deepEqual(queue('false'), queue(false));
    assert.notDeepEqual(queue('false'), queue(true));
    assert.throws(() => queue('no'), /durable is neither true nor false/);
  });

  it('is refused if it is missing or invalid', () => {
    assert.throws(() => definedEntities('{"queues": 5}'), /"queues" is not a list/);
    assert.throws(() => definedEntities('{"queues": [{"name": "a"}]}'), /"queues", item 1: it has no vhost/);
    assert.throws(() => readDefinitions('/nowhere/d.json'), /\/nowhere\/d\.json can't be imported/);
  });
});
