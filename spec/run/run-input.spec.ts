import assert from 'node:assert/strict';
import { parseInventory } from '../../lib/inventory/load.ts';
import { defineTask } from '../../lib/model/define-task.ts';
import type { Task } from '../../lib/model/task.ts';
import type { RunResult } from '../../lib/run/run.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { sh } from '../../lib/util/sh.ts';
import { names, role, Site } from './site.ts';
import { action, thing, things, thingType } from './things.ts';

describe('the claims of a run', () => {
  const both = (tags: readonly string[]): Task[] => [
    thing({ name: 'x', value: 'on' }),
    thing({ name: 'x', value: 'off' }, { tags }),
  ];

  it('in conflict are refused before anything changes', async () => {
    const site = new Site();
    const result = await site.run([{ tasks: async () => both([]) }] as never);
    assert.equal(result.exitCode, 2);
    assert.match(site.of('host-failed')[0]?.error.what ?? '', /two tasks want different states of thing x/);
    assert.deepEqual(site.host('h1').applied, []);
  });

  it('in conflict in a list of tasks are refused before any host is contacted', async () => {
    const site = new Site();
    await assert.rejects(site.run([{ tasks: things(1) }, { tasks: both([]) }]), {
      kind: 'input',
      what: /in play "p2", two tasks want different states of thing x/,
    });
    assert.deepEqual(site.connected, []);
  });

  it('of excluded tasks are ignored', async () => {
    assert.equal((await new Site().run([{ tasks: both(['never']) }])).exitCode, 0);
  });
});

describe('a run in check mode', () => {
  it('sends no change to any host', async () => {
    const site = new Site();
    const notify = { name: 'restart', script: sh`do restart` };
    const result = await site.run(
      [
        {
          roles: [role('r', () => () => things(3))()],
          tasks: [...things(3), action({ name: 'd' }, { notify })],
        },
      ],
      { check: true },
    );
    assert.equal(result.exitCode, 0);
    assert.equal(site.of('run')[0]?.check, true);
    for (const host of site.hosts.values()) {
      assert.deepEqual([host.applied, host.values.size, host.done, host.pending.size], [[], 0, [], 0]);
      assert.deepEqual(host.commands, ['exec /bin/sh']);
    }
    assert.deepEqual(site.of('applying'), []);
  });

  it('predicts what the next run does', async () => {
    const site = new Site();
    site.host('h1').values.set('t2', 'new');
    const tasks = things(4);
    const results = ({ tasks: all }: RunResult) =>
      all.map(({ host, task, status }) => `${host} ${task} ${status}`).sort();
    const predicted = results(await site.run([{ tasks }], { check: true }));
    assert.ok(predicted.some((each) => each.endsWith(' would change')));
    const made = results(await site.run([{ tasks }])).map((each) =>
      each.replace(/ changed$/, ' would change'),
    );
    assert.deepEqual(made, predicted);
  });
});

describe('the secrets of a run', () => {
  const password = 'hunter22-of-this-run';
  const leaky = defineTask({
    ...thingType,
    diff: (state: string) => [
      {
        what: 'value',
        from: state,
        to: password,
        text: { before: `a ${password}\n`, after: 'b\n', path: '/f' },
      },
    ],
    apply: () => sh`echo ${secret(password)} | login`,
  });

  it('are in no event and no result, even if hosts and tasks print them', async () => {
    const site = new Site((name, { id }) => {
      if (id !== 'apply') return `state ${password}`;
      if (name === 'h2') return { code: 1, stderr: `denied for ${password}` };
      return name === 'h1' ? `hello ${password}\n` : 'LOSE';
    });
    const leaking = role('leaking', () => () => [
      leaky({ name: 'x', value: '' }, { title: `set ${password}` }),
    ]);
    const result = await site.run([{ roles: [leaking({ r_password: password })] }], { diff: true });
    assert.equal(result.exitCode, 4);
    assert.ok(site.of('output').some(({ line }) => line === 'hello ***'));
    assert.ok(site.of('task').some(({ error }) => error?.why === 'denied for ***'));
    assert.ok(site.of('task').some(({ task }) => task === 'set ***'));
    assert.doesNotMatch(JSON.stringify([site.events, result]), /hunter22/);
  });

  it('are in no diff of check mode', async () => {
    const site = new Site(() => 'old');
    const leaking = role('leaking', () => () => [leaky({ name: 'x', value: '' })]);
    await site.run([{ roles: [leaking({ r_password: password })] }], { diff: true, check: true });
    assert.match(site.of('task')[0]?.diff ?? '', /^-a \*\*\*$/m);
    assert.doesNotMatch(JSON.stringify(site.events), /hunter22/);
  });

  it('that equal a fixed word or the name of a host damage no event', async () => {
    const plain = role('plain', () => () => things(1));
    for (const word of ['task', 'changed', 'h1', 'recap', 'plain', 'stdout']) {
      const site = new Site();
      const { hosts } = await site.run([{ roles: [plain({ r_password: word.padEnd(4, '1') })] }]);
      assert.deepEqual(Object.keys(hosts), names);
      assert.equal(hosts['h1']?.changed, 1, word);
      assert.deepEqual([...new Set(site.of('task').map(({ role: name }) => name))], ['plain']);
    }
  });
});

describe('invalid input of a run', () => {
  const wrong = (act: Promise<unknown>, words: RegExp) =>
    assert.rejects(act, (error) => {
      assert.ok(error instanceof PlayError);
      assert.equal(error.kind, 'input');
      assert.match(error.what, words);
      return true;
    });

  it('is refused before any host is contacted', async () => {
    const site = new Site();
    await wrong(site.run([undefined, { hosts: 'nowhere' }]), /called "nowhere"/);
    const strange = parseInventory('all: {hosts: {h1: {ansible_become: perhaps}}}', 'hosts.yml');
    await wrong(site.run([{ hosts: 'h1', become: true }], { inventory: strange }), /ansible_become must be/);
    const odd = parseInventory('all: {hosts: {h1: {ansible_connection: pigeon}}}', 'hosts.yml');
    await wrong(site.run([{ hosts: 'h1' }], { inventory: odd }), /no connection "pigeon"/);
    assert.deepEqual([site.connected, site.events], [[], []]);
  });
});
