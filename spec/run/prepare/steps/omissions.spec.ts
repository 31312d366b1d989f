import assert from 'node:assert/strict';
import { defineHandoff } from '../../../../lib/model/flow/handoff.ts';
import type { Proposal } from '../../../../lib/run/options.ts';
import { sh } from '../../../../lib/util/sh.ts';
import { role, Site } from '../../site.ts';
import { action, thing } from '../../things.ts';

const actions = (...names: readonly string[]) => names.map((name) => action({ name }));
const doneOn = (site: Site) => ['h1', 'h2', 'h3'].map((name) => (site.hosts.get(name)?.done ?? []).join(''));

describe('startAtTask', () => {
  const plays = [{ tasks: actions('a', 'b', 'c') }, { tasks: actions('b', 'd') }];

  it('skips the tasks before the first one with this title, on all hosts', async () => {
    const site = new Site();
    const result = await site.run(plays, { startAtTask: 'b' });
    assert.equal(result.exitCode, 0);
    assert.deepEqual(doneOn(site), ['bcbd', 'bcbd', 'bcbd']);
    assert.equal(site.of('task')[0]?.reason, 'before --start-at-task');
  });

  it('begins every batch of the play at this task', async () => {
    const site = new Site();
    await site.run([{ serial: 1, tasks: actions('a', 'b', 'c') }], { startAtTask: 'c*' });
    assert.deepEqual(doneOn(site), ['c', 'c', 'c']);
  });

  it('skips the step on hosts that do not have the task', async () => {
    const site = new Site();
    const tasks = ({ name }: { readonly name: string }) => actions('a', name === 'h1' ? 'x' : 'b', 'c');
    await site.run([{ tasks }, { tasks: actions('d') }], { startAtTask: 'x' });
    assert.deepEqual(doneOn(site), ['xcd', 'd', 'd']);
  });

  it('still runs the steps before, because others need the values that they hand on', async () => {
    const value = defineHandoff<string>({ name: 'v', from: 'the role one', scope: 'play' });
    const one = role('one', ({ handOff }) => {
      handOff(value, 'handed');
      return () => actions('a');
    });
    const two = role('two', async ({ received }) => {
      const name = await received(value);
      return () => actions(name);
    });
    const site = new Site();
    assert.equal((await site.run([{ roles: [one(), two()] }], { startAtTask: 'handed' })).exitCode, 0);
    assert.deepEqual(doneOn(site), ['handed', 'handed', 'handed']);
  });

  it('still runs handlers that are pending from an earlier run', async () => {
    let isBroken = true;
    const site = new Site((_, { code }) =>
      isBroken && code.includes('do restart') ? { code: 1 } : undefined,
    );
    const notify = { name: 'restart', script: sh`do restart` };
    const tasks = [thing({ name: 't', value: 'new' }, { notify })];
    assert.equal((await site.run([{ tasks }])).exitCode, 2);
    isBroken = false;
    await site.run([{ tasks }, { tasks: actions('a') }], { startAtTask: 'a' });
    assert.deepEqual(doneOn(site), ['restarta', 'restarta', 'restarta']);
  });

  it('fails with a similar title if no task has it', async () => {
    const site = new Site();
    const result = await site.run([{ tasks: actions('restart web') }], { startAtTask: 'restart wbe' });
    assert.equal(result.exitCode, 1);
    assert.deepEqual(doneOn(site), ['', '', '']);
    assert.match(
      site.of('warning')[0]?.text ?? '',
      /no task is called "restart wbe".* did you mean "restart web"/,
    );
  });
});

describe('confirm', () => {
  it('is asked only before changes; without consent, the task is skipped', async () => {
    const site = new Site();
    site.host('h1').values.set('t', 'new');
    const asked: Proposal[] = [];
    const result = await site.run(
      [{ hosts: 'h1,h2', tasks: [thing({ name: 't', value: 'new' }), ...actions('a')] }],
      {
        confirm: async (proposal) => {
          asked.push(proposal);
          return proposal.task === 'a';
        },
        forks: 1,
      },
    );
    assert.deepEqual(
      asked.map(({ host, task }) => `${host} ${task}`),
      ['h1 a', 'h2 t', 'h2 a'],
    );
    assert.deepEqual(asked[1]?.changes, [{ what: 'value', from: 'old', to: 'new' }]);
    assert.equal(site.host('h2').values.get('t'), undefined);
    assert.deepEqual(
      result.tasks.map(({ status }) => status),
      ['ok', 'changed', 'skipped', 'changed'],
    );
  });
});
