import assert from 'node:assert/strict';
import {
  defineRole,
  type Play,
  PlayError,
  playSteps,
  type RunOptions,
  type Task,
} from '../../../../lib/index.ts';
import type { TaskHost } from '../../../../lib/model/play.ts';
import { Site } from '../../site.ts';
import { action } from '../../things.ts';

describe('the login to a host that a delegated task creates', () => {
  const create = (options = {}) => action({ name: 'create' }, { on: 'h9', ...options });
  const own = action({ name: 'own' });
  const once = action({ name: 'migrate' }, { once: true });
  const role = (tasks: readonly Task[], more = {}) => defineRole({ name: 'r', tasks, ...more })();

  /** What h9, h1 and h2 have done. h1 is down until h9 has done something. */
  async function run(
    play: Partial<Play>,
    options: Partial<RunOptions> = {},
    kind: PlayError['kind'] = 'unreachable',
  ) {
    const site = new Site();
    const connect = async ({ name }: { readonly name: string }) => {
      if (name === 'h1' && site.host('h9').done.length === 0)
        throw new PlayError({ kind, what: 'it is down' });
      return site.host(name);
    };
    await site.run([{ hosts: 'h1', ...play }], { connect, ...options });
    return ['h9', 'h1', 'h2'].map((name) => site.host(name).done.join()).join('|');
  }

  const forH1 = ({ name }: TaskHost) => (name === 'h1' ? [create(), own] : [own]);
  const onlyH2 = { appliesTo: ({ name }: { readonly name: string }) => name === 'h2' };
  const deferred: Record<string, readonly [Partial<Play>, string, Partial<RunOptions>?]> = {
    'a function gives only this host the task': [{ hosts: 'h2,h1', tasks: forH1 }, 'create|own|own'],
    'the host is not the first of a list that all hosts share': [
      { hosts: 'h2,h1', tasks: [create({ title: 'create' }), own] },
      'create,create|own|own',
    ],
    'the host is in a later batch': [{ hosts: 'h2,h1', serial: 1, tasks: forH1 }, 'create|own|own'],
    'an earlier step has no tasks': [{ preTasks: [], tasks: [create(), own] }, 'create|own|'],
    'the tags skip an earlier task': [
      { tasks: [action({ name: 'early' }, { tags: ['early'] }), create(), own] },
      'create|own|',
      { skipTags: ['early'] },
    ],
    'an earlier role with once applies only to another host': [
      { hosts: 'h2,h1', roles: [role([once], onlyH2)], tasks: forH1 },
      'create|own|migrate,own',
    ],
    'the task is in a role': [{ roles: [role([create()])], tasks: [own] }, 'create|own|'],
    'the task is in a step with a context': [
      {
        roles: [
          playSteps('r', [
            ({ hosts }) =>
              () =>
                hosts.map(() => create()),
          ]),
        ],
        tasks: [own],
      },
      'create|own|',
    ],
  };
  for (const [title, [play, expected, options]] of Object.entries(deferred))
    it(`is deferred if ${title}`, async () => assert.equal(await run(play, options), expected));

  const immediate: Record<string, Partial<Play>> = {
    'its own task comes first': { tasks: [own, create()] },
    'its own task is in an earlier step': { preTasks: [own], tasks: [create()] },
    'the task is delegated to the host itself': { tasks: [create({ on: 'h1' }), create()] },
    'the play ignores unreachable hosts': { ignoreUnreachable: true, tasks: [create(), own] },
    'the task is in a self-contained role': { roles: [role([create()], { selfContained: true })], tasks: [] },
    'the play has a failure limit': { maxFailed: 1, tasks: [create(), own] },
    'one of several steps has a task with once': { preTasks: [create()], tasks: [once] },
  };
  for (const [title, play] of Object.entries(immediate))
    it(`comes first if ${title}`, async () => assert.equal(await run(play), '||'));

  it('comes first for a host whose function begins with its own task', async () => {
    const tasks = ({ name }: TaskHost) => (name === 'h2' ? [own] : [own, create()]);
    assert.equal(await run({ hosts: 'h2,h1', tasks }), '||own');
  });

  it('is not deferred after an error that a new host does not explain', async () => {
    assert.equal(await run({ tasks: [create(), own] }, {}, 'failed'), '||');
  });

  it('is not needed if the host has only delegated tasks', async () => {
    const site = new Site(undefined, ['h1']);
    const { exitCode } = await site.run([{ hosts: 'h1', tasks: [create()] }]);
    assert.deepEqual([exitCode, site.host('h9').done], [0, ['create']]);
  });

  it('fails only the host that stays down, and skips its later tasks', async () => {
    const site = new Site(undefined, ['h1']);
    const { hosts } = await site.run([
      { hosts: 'h1,h2', tasks: [create(), own, action({ name: 'late' }, { on: 'h3' })] },
    ]);
    assert.deepEqual(
      [hosts['h1']?.outcome, hosts['h2']?.outcome, site.host('h9').done, site.host('h3').done],
      ['unreachable', 'changed', ['create', 'create'], ['late']],
    );
  });
});
