import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import type { NoVars, Report, RoleHost } from '../../../../lib/index.ts';
import { SAVED_FOLDER } from '../../../../roles/domain/rabbitmq/entities/definitions-saved.ts';
import type { Entities } from '../../../../roles/domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../../../../roles/domain/rabbitmq/entities/entity.ts';
import { rabbitRestore } from '../../../../roles/operations/rabbit-restore/index.ts';
import { entities } from '../../domain/rabbitmq/entity-state.ts';
import { answer, context, down, known, running, user } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { throwRefusal } from './refusal.ts';

const members = { members: ['rabbit@a', 'rabbit@b'], up: ['rabbit@a', 'rabbit@b'] };
const nodes = { a: running('a', members), b: running('b', members) };
const hosts: readonly RoleHost<NoVars>[] = ['a', 'b'].map((name) => ({ ...known(name, name), vars: {} }));
const queue = { vhost: '/', name: 'orders', durable: true, auto_delete: false, arguments: {} };
const policy = {
  vhost: '/',
  name: 'ha',
  pattern: '.*',
  'apply-to': 'all',
  priority: 0,
  definition: { a: 1 },
};
const { hash, algorithm } = user('app', 'secret', []);
const document = JSON.stringify({
  cluster_id: 'one',
  users: [{ name: 'app', password_hash: hash, hashing_algorithm: algorithm, tags: [], limits: {} }],
  policies: [policy],
  queues: [queue],
});
const [OLD, NEW] = ['20260101-000000.json', '20260102-000000.json'].map((name) => `${SAVED_FOLDER}/${name}`);

/** Restores with these parameters. Host b has the newest file. */
async function restore(
  params: Parameters<typeof rabbitRestore>[0],
  state: Partial<Entities> = {},
  saved: Readonly<Record<string, string>> = { a: `${OLD}`, b: `${OLD}\n${NEW}` },
  brokers: Readonly<Record<string, (typeof nodes)['a']>> = nodes,
  text = document,
) {
  const reports: Report[] = [];
  const read: string[] = [];
  const { context: made } = context(hosts, brokers, {
    report: (report) => void reports.push(report),
    async query(asked, fact) {
      const reply = (host: string) => {
        if (fact.name === 'saved definitions') return { code: 0, stdout: saved[host] ?? '', stderr: '' };
        if (fact.name === 'entities of the cluster') return packed(entities(state));
        if (fact.name === 'versions and deprecated features') return packed({ version: '3.10.8' });
        if (fact.name === 'what the plugins provide')
          return packed({ exchanges: host === 'a' ? ['x-random'] : [], parameters: [], policies: ['a'] });
        if (fact.name !== 'content of the saved definitions') return answer(brokers[host] ?? down(host));
        read.push(`${host} ${/\S+\.json/.exec(String(fact.script))?.[0].replace('<', '')}`);
        return { code: 0, stdout: gzipSync(text).toString('base64'), stderr: '' };
      };
      return new Map(asked.map(({ name }) => [name, fact.parse(reply(name))] as const));
    },
  });
  const layout = await rabbitRestore(params).steps[0]?.(made);
  assert.ok(layout);
  const tasks = hosts.flatMap((host) => layout(host));
  throwRefusal(tasks);
  const task = tasks.at(-1);
  const changes = task?.assess(packed(entities(state)), []).changes.map(({ what }) => what) ?? [];
  return {
    changes,
    last: task?.title,
    task,
    first: tasks.slice(0, -1).map(({ title }) => title),
    text: reports.map((report) => report.text).join('\n'),
    read,
  };
}

describe('the operation rabbit-restore', () => {
  const lost = ['user app', 'policy ha on /', 'queue orders on /'];
  const changedPolicy = { ...policy, definition: { a: 2 } };

  it("records the administrator's restored password, so that site.ts may change it", async () => {
    const users = [{ ...user('admin', 'newer', []), limits: {} }];
    const { last } = await restore(
      { changed: true },
      { users },
      undefined,
      nodes,
      document.replace('"app"', '"admin"'),
    );
    assert.equal(last, 'record the password of admin');
  });

  it('asks the broker to spread the queues, with their own arguments', async () => {
    const state = entities({});
    const { want } = (await restore({})).task?.assess(packed(state), []) ?? {};
    const [edit] = (want as { entity: Entity }).entity.edits(state, []);
    assert.ok(edit?.do === 'import');
    assert.deepEqual([edit.spread, edit.definitions['queues']], [true, [queue]]);
  });

  it('lists what is missing since the newest file, and puts it back', async () => {
    const { changes, text, read } = await restore({});
    assert.deepEqual(read, [`b ${NEW}`]);
    assert.deepEqual(changes, lost);
    assert.equal(text.split('\n').slice(0, 4).join(), `missing:,${lost.map((title) => `  ${title}`).join()}`);
    assert.match(text, /a restored queue is empty/);
    assert.doesNotMatch(text, new RegExp(hash.slice(0, 10)));
  });

  it('keeps what exists with other values, unless it should be set back', async () => {
    const state = { policies: [changedPolicy], queues: [{ ...queue, type: 'classic' }] };
    const kept = await restore({}, state);
    assert.deepEqual(kept.changes, ['user app']);
    assert.match(kept.text, /kept without --changed:\n {2}policy ha on \//);
    assert.deepEqual(kept.first, []);
    const restored = await restore({ changed: true }, state);
    assert.deepEqual(restored.changes, ['user app', 'policy ha on /: definition']);
    // So that this can be undone, but not by the next restore without a file.
    assert.deepEqual(restored.first, ['definitions saved', 'definitions saved']);
    assert.match(restored.text, /restore\.ts .*--changed --file \d{8}-\d{6}-before-restore\.json/);
    const later = `${SAVED_FOLDER}/20260103-000000-before-restore.json`;
    assert.deepEqual((await restore({}, {}, { a: `${NEW}\n${later}` })).read, [`a ${NEW}`]);
  });

  it('changes nothing if nothing is missing', async () => {
    const users = [{ ...user('app', 'secret', []), limits: {} }];
    const state = { users, policies: [policy], queues: [{ ...queue, type: 'classic' }] };
    const { changes, text } = await restore({}, state);
    assert.deepEqual([changes, text], [[], 'nothing is missing or different']);
  });

  it('refuses definitions of another cluster, unless they are wanted', async () => {
    const state = { globalParameters: [{ name: 'internal_cluster_id', value: 'two' }] };
    await assert.rejects(restore({}, state), { why: /has the definitions of another cluster/ });
    assert.deepEqual((await restore({ other_cluster: true }, state)).changes, lost);
  });

  const from = (definitions: object, state: Partial<Entities> = {}) =>
    restore({}, state, undefined, nodes, JSON.stringify(definitions));
  const binding = { vhost: '/', source: 'amq.topic', destination: 'orders', destination_type: 'queue' };
  const permission = { user: 'app', vhost: 'shop', configure: '', write: '', read: '' };
  const LACKS: Readonly<Record<string, readonly [object, RegExp, RegExp]>> = {
    'a plugin that one broker lacks': [
      { exchanges: [{ vhost: '/', name: 'dice', type: 'x-random' }] },
      /\nthe exchange type x-random on b, for exchange dice on \/$/,
      /^add rabbitmq_random_exchange to rabbit_entities_plugins/,
    ],
    'the plugin of a parameter': [
      { parameters: [{ vhost: '/', component: 'shovel', name: 'move', value: {} }] },
      /component shovel on a, b, for parameter shovel move/,
      /rabbitmq_shovel/,
    ],
    'an unknown key of a policy': [
      { policies: [{ ...policy, definition: { a: 1, odd: 2 } }] },
      /need:\nthe policy key odd on a, b, for policy ha on \/$/,
      /the plugin for odd/,
    ],
    'an unknown virtual host and user': [
      { permissions: [permission], queues: [{ ...queue, vhost: 'shop' }] },
      /the virtual host shop, for permissions of app on shop, queue orders on shop\nthe user app, for/,
      /shop to rabbit_entities_vhosts.* app to rabbit_entities_users/,
    ],
    'an unknown end of a binding': [
      { bindings: [binding] },
      /need:\nthe queue orders on \/, for [^\n]*$/,
      /orders to rabbit_entities_queues/,
    ],
  };
  for (const [name, [definitions, why, next]] of Object.entries(LACKS))
    it(`refuses ${name} before any change`, () => assert.rejects(from(definitions), { why, next }));

  it('takes what an item needs from the file or from the cluster', async () => {
    const owners = { vhosts: [{ name: 'shop' }], users: [{ name: 'app' }] };
    assert.equal((await from({ ...owners, permissions: [permission] })).changes.length, 3);
    assert.equal((await from({ queues: [queue], bindings: [binding] })).changes.length, 2);
    const queues = [{ ...queue, type: 'classic' }];
    assert.equal((await from({ bindings: [binding] }, { queues })).changes.length, 1);
  });

  it('finds a given file, and refuses if there is none or if no broker runs', async () => {
    assert.deepEqual((await restore({ file: '20260101-000000.json' })).read, [`a ${OLD}`]);
    await assert.rejects(restore({ file: '/x.json' }), { why: /no host has \/x\.json/ });
    await assert.rejects(restore({}, {}, {}), { why: /no host has saved definitions/ });
    await assert.rejects(restore({}, {}, {}, { a: down('a') }), { why: /no member of the cluster runs/ });
  });
});
