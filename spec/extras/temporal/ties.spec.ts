import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { type Affinities, affinitiesOf, affinityOf } from '../../../lib/extras/temporal/worker/affinity.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import {
  action,
  defineRole,
  fetchFile,
  file,
  type Gate,
  type Play,
  parallel,
  parseInventory,
  type RunOptions,
  sh,
  type TaskOptions,
} from '../../../lib/index.ts';
import { asRun } from '../../../lib/util/as-run.ts';

function affinitiesOfPlay(play: Partial<Play>, options: Partial<RunOptions> = {}): Promise<Affinities> {
  const inventory = parseInventory(
    `all: {hosts: {a: , b: }, vars: {peer: '{{ hostvars.b.ansible_hostname }}', broken: '{{ nothing }}'}}`,
    'hosts.yml',
  );
  return asRun(async () => {
    const playbook = { plays: [{ name: 'p', hosts: 'all', ...play }] };
    const prepared = await prepareRun(playbook, { inventory, ...options }, true);
    const [planned] = prepared.plays;
    assert.ok(planned);
    return affinitiesOf(planned, prepared);
  });
}

const NO_VARS = { type: 'object', additionalProperties: false, properties: {} } as const;
const task = (options: TaskOptions = {}) => action({ title: 't', run: sh`:` }, options);
const tasks = (options?: TaskOptions) => ({ tasks: [task(options)] });
const gate = (more: Partial<Gate> = {}): Gate => ({ name: 'g', check: () => [], ...more });
const plain = (name = 'r', gates: readonly Gate[] = []) =>
  defineRole({
    name,
    gates,
    description: name,
    vars: NO_VARS,
    prefix: 'r_',
    steps: [() => () => [task()]],
  })();
const reading = () =>
  defineRole({
    name: 'reads',
    description: 'r',
    vars: NO_VARS,
    prefix: 'r_',
    steps: [(_context) => () => [task({ on: 'b' })]],
  })();
const notify = (more = {}) => ({ name: 'h', script: sh`:`, ...more });
const twoSteps = (more: Partial<Play> = {}) => ({ roles: [plain()], ...tasks(), ...more });
const check = { check: true };

describe('what ties the hosts of a play to one worker @ci', () => {
  /** A title, the play, a pattern for the reason, the other findings, and the options of the run. */
  const CASES: readonly (readonly [
    string,
    () => Partial<Play>,
    RegExp | undefined,
    string,
    Partial<RunOptions>?,
  ])[] = [
    ['plain tasks and roles', () => twoSteps({ order: 'sorted', undo: [task()] }), undefined, ''],
    ['a plain handler', () => tasks({ notify: notify() }), undefined, ''],
    ['once', () => ({ tasks: [task({ once: true }), task()] }), undefined, 'once'],
    ['on', () => tasks({ on: 'b' }), undefined, 'b'],
    ['on in check mode', () => tasks({ on: 'b' }), /predicts/, 'b', check],
    ['on localhost', () => tasks({ on: 'localhost' }), /localhost/, 'writesHere localhost'],
    ['oneAtATime', () => tasks({ oneAtATime: 'x' }), /oneAtATime/, 'isShared'],
    [
      'a handler with oneAtATime',
      () => tasks({ notify: notify({ oneAtATime: 'x' }) }),
      /oneAtATime/,
      'isShared',
    ],
    ['a fetched file', () => ({ tasks: [fetchFile({ path: '/a', to: '/b' })] }), /fetches/, 'writesHere'],
    [
      'a source on the worker',
      () => ({ tasks: [file({ path: '/a', source: fileURLToPath(import.meta.url) })] }),
      undefined,
      'readsHere',
    ],
    [
      'a task that the tags exclude',
      () => tasks({ oneAtATime: 'x', tags: ['x'] }),
      undefined,
      '',
      { skipTags: ['x'] },
    ],
    ['a task of undo', () => ({ ...tasks(), undo: [task({ once: true })] }), undefined, 'once'],
    [
      'undo with --role',
      () => ({ roles: [plain()], undo: [task({ once: true })] }),
      undefined,
      'once',
      { roles: ['r'] },
    ],
    ['undo in check mode', () => ({ ...tasks(), undo: [task({ once: true })] }), undefined, '', check],
    ['a gate', () => ({ ...tasks(), gates: [gate()] }), /gates/, 'isShared'],
    [
      'a preflight gate of a role',
      () => ({ roles: [plain('r', [gate(), gate({ at: ['preflight'] })])] }),
      /gates/,
      'isShared hasPreflight',
    ],
    ['a step with a context', () => ({ roles: [plain(), reading()] }), /the role reads/, 'isShared'],
    [
      'roles in parallel',
      () => ({ roles: [plain('z'), ...parallel([plain('x')], [plain('y')])] }),
      /roles in parallel/,
      '',
    ],
    [
      'a play in parallel',
      () =>
        parallel([{ name: 'p', hosts: 'a', ...tasks() }], [{ name: 'q', hosts: 'b', ...tasks() }])[0] ?? {},
      /other plays/,
      '',
    ],
    ['throttle', () => ({ ...tasks(), throttle: 1 }), /throttle/, ''],
    ['a random order', () => ({ ...tasks(), order: 'shuffle' }), undefined, ''],
    ['a play for localhost', () => ({ ...tasks(), hosts: 'localhost' }), /localhost/, 'writesHere'],
    ['maxFailed', () => twoSteps({ maxFailed: 1 }), undefined, ''],
    ['maxFailed in check mode', () => twoSteps({ maxFailed: 1 }), /maxFailed/, '', check],
    ['maxFailed for one step in check mode', () => ({ ...tasks(), maxFailed: 1 }), undefined, '', check],
    ['several steps in check mode', twoSteps, undefined, '', check],
    [
      'its own facts',
      () => ({ tasks: ({ facts }) => (facts.os ? [task()] : []) }),
      undefined,
      'needsFacts once',
    ],
    [
      'the facts of another host',
      () => ({ tasks: ({ vars }) => (vars['peer'] ? [task()] : []) }),
      /facts of other/,
      'needsFacts once',
    ],
    [
      'tasks that are not known yet',
      () => ({
        tasks: () => {
          throw new Error('an earlier play makes the file');
        },
      }),
      /not known/,
      'isShared readsHere',
    ],
  ];
  for (const [title, play, reason, findings, options] of CASES)
    it(`is ${reason ? 'found' : 'nothing'} for ${title}`, async () => {
      const {
        why,
        others,
        once,
        factSources,
        barriers: _,
        ...flags
      } = await affinitiesOfPlay(play(), options);
      if (reason) assert.match(why ?? '', reason);
      else assert.equal(why, undefined);
      const set = Object.entries(flags).flatMap(([name, isSet]) => (isSet ? [name] : []));
      assert.equal([...set, ...others, ...factSources, ...once.map(() => 'once')].join(' '), findings);
    });

  it('is found in a task alone, without the task of its handler', () =>
    assert.match(affinityOf(task({ notify: notify({ oneAtATime: 'x' }) })) ?? '', /oneAtATime/));

  it("is an error for a template that the worker can't read", () =>
    assert.rejects(affinitiesOfPlay({ tasks: ({ vars }) => (vars['broken'] ? [task()] : []) }), /nothing/));

  it('lets the hosts wait for each other between steps, except in check mode and with the strategy free', async () => {
    const play = () => ({ roles: [plain('x'), plain('y')], ...tasks() });
    assert.deepEqual((await affinitiesOfPlay(play())).barriers, [0, 1, 2, 3]);
    assert.deepEqual((await affinitiesOfPlay(play(), check)).barriers, [0, 3]);
    assert.deepEqual((await affinitiesOfPlay({ ...play(), strategy: 'free' })).barriers, [0, 3]);
  });
});
