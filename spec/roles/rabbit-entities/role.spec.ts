import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatError, PlayError, type RoleHost, type StepContext } from '../../../lib/index.ts';
import { definedEntities, definitions } from '../../../roles/domain/rabbitmq/entities/definitions.ts';
import type { Entities } from '../../../roles/domain/rabbitmq/entities/entities.ts';
import { lookupsOf } from '../../../roles/domain/rabbitmq/entities/entity.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { rabbitEntities } from '../../../roles/rabbit-entities/index.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';
import { answer, context, defaultsOf, down, known, PLAIN_QUEUES, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';

const { definition } = rabbitEntities;
const host = (name: string, vars: Partial<Vars>, inventory = {}): RoleHost<Vars> => ({
  ...known(name, '192.0.2.11', inventory),
  vars: { ...(defaultsOf(definition.vars.properties) as unknown as Vars), ...vars },
});
const members = { members: ['rabbit@a', 'rabbit@b'], up: ['rabbit@a', 'rabbit@b'] };
const both = { a: running('a', members), b: running('b', members) };
const wanted: Partial<Vars> = {
  rabbit_entities_vhosts: [{ name: 'v' }],
  rabbit_entities_users: [{ name: 'app' }],
};

async function titles(
  vars: Partial<Vars>,
  state: Partial<Entities> = {},
  rest: Partial<StepContext<Vars>> & { readonly nodes?: typeof both; readonly inventory?: object } = {},
) {
  const { nodes = both, inventory, ...others } = rest;
  const hosts = [host('a', vars, inventory), host('b', vars, inventory)];
  const { context: made, warnings } = context(hosts, nodes, {
    async query(asked, question) {
      const reply = (name: 'a' | 'b') =>
        question.name === 'entities of the cluster'
          ? packed(entities(state))
          : question.name.startsWith('queues with limits')
            ? PLAIN_QUEUES
            : answer(nodes[name]);
      return new Map(asked.map(({ name }) => [name, question.parse(reply(name as 'a' | 'b'))] as const));
    },
    ...others,
  });
  const layout = await definition.steps[2]?.(made);
  assert.ok(layout);
  return { titles: hosts.map((each) => layout(each).map(({ title }) => title)), warnings };
}

describe('the role rabbit-entities', () => {
  it("creates the user of the proxies' check, also without other entities", async () => {
    const proxy = known('p', '192.0.2.1', { haproxy_check: 'member', haproxy_stats_password: 'stats' });
    const group = (name: string) => (name === 'proxies' ? [proxy] : [known('a', '192.0.2.11')]);
    assert.deepEqual((await titles({}, {}, { group })).titles, [
      ['user ts-play-haproxy', 'permissions of ts-play-haproxy on /'],
      [],
    ]);
  });

  it('sets topic permissions after their exchange, which RabbitMQ 4.3 requires', async () => {
    const {
      titles: [all = []],
    } = await titles({
      ...wanted,
      rabbit_entities_topic_permissions: [{ user: 'app', vhost: 'v', exchange: 'x', write: '', read: '' }],
      rabbit_entities_exchanges: [
        {
          name: 'x',
          vhost: 'v',
          type: 'topic',
          durable: true,
          auto_delete: false,
          internal: false,
          arguments: {},
        },
      ],
    });
    assert.match(all.join(), /exchange x on v.*topic permissions of app/);
  });

  it('runs its tasks on one running member', async () => {
    assert.deepEqual((await titles(wanted)).titles, [['virtual host v', 'user app'], []]);
    const first = await titles(wanted, {}, { nodes: { ...both, a: down('a', members.members) } });
    assert.deepEqual(first.titles, [[], ['virtual host v', 'user app']]);
  });

  it('sets policies before the queues that they apply to', async () => {
    const policy = { vhost: '/', name: 'limit', pattern: '^in', priority: 1 };
    const definition = { 'max-length': 5 };
    const vars: Partial<Vars> = {
      rabbit_entities_queues: [{ vhost: '/', name: 'in', durable: true, auto_delete: false, arguments: {} }],
      rabbit_entities_policies: [{ ...policy, apply_to: 'queues', definition }],
    };
    const [[...found] = []] = (await titles(vars)).titles;
    assert.deepEqual(found, ['policy limit on /', 'queue in on /']);
    await assert.rejects(
      titles({ rabbit_entities_policies: [{ ...policy, vhost: 'no', apply_to: 'all', definition }] }),
      { why: 'the policy limit needs the virtual host no, which does not exist' },
    );
  });

  it('warns about a queue type that it keeps, also with a definitions file', async () => {
    const kept = {
      can: ['queueTypeOfVhost'],
      vhosts: [{ name: '/', description: '', tags: [], defaultQueueType: 'classic' }],
      held: [{ vhost: '/', now: 'classic', total: 1, names: ['old'] }],
    };
    const vhosts = [{ name: '/', default_queue_type: 'quorum' as const }];
    const { warnings } = await titles({ rabbit_entities_vhosts: vhosts }, kept);
    assert.match(warnings.join('|'), /^the default queue type .*\/ stays classic[^|]*$/);
    const file = definitions('d.json', definedEntities(JSON.stringify({ vhosts })));
    assert.match(file.kept?.(entities(kept)).join('|') ?? '', /^the default queue type[^|]*$/);
    assert.deepEqual(file.differences(entities(kept)), []);
    assert.deepEqual(lookupsOf([file]).defaultTypes, [{ vhost: '/', type: 'quorum' }]);
  });

  it('saves the definitions on two hosts before it removes something, and only then', async () => {
    const vars = { rabbit_entities_vhosts_absent: ['old'] };
    const vhosts = [{ name: 'old', description: '', tags: [], defaultQueueType: null }];
    assert.deepEqual((await titles(vars, { vhosts })).titles, [
      ['definitions saved', 'definitions saved', 'virtual host old absent'],
      [],
    ]);
    assert.deepEqual((await titles(vars)).titles, [['virtual host old absent'], []]);
  });

  it('contacts no host without variables', async () => {
    const query = () => Promise.reject(new Error('asked'));
    assert.deepEqual((await titles({}, {}, { query })).titles, [[], []]);
  });

  it('reports everything that is impossible in one error, before it changes anything', async () => {
    const vars: Partial<Vars> = {
      rabbit_entities_permissions: [{ user: 'ghost', vhost: 'v', configure: '', write: '', read: '' }],
      rabbit_entities_feature_flags: ['nope'],
    };
    await assert.rejects(titles(vars), (error) => {
      assert.ok(error instanceof PlayError);
      assert.match(
        formatError(error),
        /for 3 reasons[\s\S]*host v, which does not exist[\s\S]*user ghost[\s\S]*no feature flag nope/,
      );
      return true;
    });
    const made = {
      ...vars,
      rabbit_entities_feature_flags: [],
      rabbit_entities_vhosts: [{ name: 'v' }],
      rabbit_entities_users: [{ name: 'ghost' }],
    };
    assert.equal((await titles(made)).titles[0]?.length, 3);
  });

  it('names everything that needs a missing virtual host', async () => {
    const at = { vhost: 'v', name: 'n', durable: true, auto_delete: false, arguments: {} };
    const needing: Partial<Vars> = {
      rabbit_entities_queues: [at],
      rabbit_entities_exchanges: [{ ...at, type: 'topic', internal: false }],
      rabbit_entities_parameters: [{ vhost: 'v', component: 'shovel', name: 'n', value: {} }],
      rabbit_entities_bindings: [
        {
          vhost: 'v',
          source: 'n',
          destination: 'n',
          destination_type: 'queue',
          routing_key: '',
          arguments: {},
        },
      ],
    };
    const why = ['the queue n', 'the exchange n', 'the parameter n', 'a binding to n'].map(
      (what) => `${what} needs the virtual host v, which does not exist`,
    );
    await assert.rejects(titles(needing), { what: /, for 4 reasons$/, why: why.join('\n') });
    await assert.rejects(titles({ rabbit_entities_queues: [at] }), { what: /not possible in this cluster$/ });
  });

  it('leaves it to the broker to find what a definitions file does not contain', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-definitions-'));
    const file = join(folder, 'd.json');
    writeFileSync(file, '{"vhosts": [{"name": "v"}]}');
    const permission = { user: 'guest', vhost: 'v', configure: '', write: '', read: '' };
    const vars = { rabbit_entities_definitions: [file], rabbit_entities_permissions: [permission] };
    assert.deepEqual((await titles(vars)).titles[0], ['permissions of guest on v', `definitions ${file}`]);
    rmSync(folder, { recursive: true });
  });

  it('sets the limits of a virtual host after it has created it', async () => {
    const rabbit_entities_vhosts = [{ name: 'v', limits: { 'max-queues': 5 } }];
    assert.deepEqual((await titles({ rabbit_entities_vhosts })).titles[0], [
      'virtual host v',
      'limits of virtual host v',
    ]);
  });

  it('gives the administrator of rabbit-join permissions on new virtual hosts', async () => {
    const inventory = { rabbit_admin_password: 'x', rabbit_admin_user: 'boss' };
    const boss = { ...(entities().users?.[0] ?? assert.fail()), name: 'boss' };
    const given = 'permissions of boss on v';
    assert.ok((await titles(wanted, { users: [boss] }, { inventory })).titles[0]?.includes(given));
    assert.ok(!(await titles(wanted, {}, { inventory })).titles[0]?.includes(given));
    assert.ok((await titles(wanted, {}, { inventory, check: true })).titles[0]?.includes(given));
    const v = { name: 'v', description: '', tags: [], defaultQueueType: null };
    assert.ok(
      !(await titles(wanted, { users: [boss], vhosts: [v] }, { inventory })).titles[0]?.includes(given),
    );
  });

  it('warns in check mode if it can’t predict the changes', async () => {
    const off = { a: down('a', members.members), b: down('b', members.members) };
    const result = await titles(wanted, {}, { nodes: off, check: true });
    assert.deepEqual(result.titles, [[], []]);
    assert.match(result.warnings[0] ?? '', /check mode can't predict/);
  });

  it('refuses variables that contradict each other', () => {
    const validate = (vars: Partial<Vars>) =>
      definition.validate?.([host('a', vars)], { playHosts: [], group: () => [] });
    validate(wanted);
    assert.throws(
      () => validate({ ...wanted, rabbit_entities_users_absent: ['app'] }),
      /the user app is listed both as present and as absent/,
    );
    assert.throws(
      () => validate({ rabbit_entities_vhosts: [{ name: 'v' }, { name: 'v', tags: ['x'] }] }),
      /defined twice/,
    );
    const permission = { user: 'u', vhost: 'v', configure: '', write: '', read: '' };
    assert.throws(
      () => validate({ rabbit_entities_permissions: [permission], rabbit_entities_vhosts_absent: ['v'] }),
      /virtual host v, which is in rabbit_entities_vhosts_absent/,
    );
    assert.throws(
      () => validate({ rabbit_entities_permissions: [permission], rabbit_entities_users_absent: ['u'] }),
      /user u, who is in rabbit_entities_users_absent/,
    );
    assert.throws(() => validate({ rabbit_entities_definitions: ['/nowhere.json'] }), /can't be imported/);
  });
});
