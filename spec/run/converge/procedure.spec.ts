import assert from 'node:assert/strict';
import {
  action,
  block,
  confirmed,
  definePlaybook,
  file,
  parseInventory,
  type RunOptions,
  sh,
  type TaskList,
} from '../../../lib/index.ts';
import { eachWorld, rewriting } from '../../features/undo/world.ts';

describe('handlers on several hosts @ci', () => {
  const world = eachWorld();
  const inventory = parseInventory(
    'all: { vars: { ansible_connection: local }, hosts: { a: , b: , c: , lb: } }',
    'hosts.yml',
  );
  /** Fails while a file has the name of its entry. */
  const script = (word: string) =>
    sh`cd ${world().root}; echo ${word}@THIS_HOST >>log; test ! -e ${word}@THIS_HOST`;
  const log = (word: string, options = {}) => action({ title: word, run: script(word) }, options);
  let titles: readonly string[] = [];
  async function run(tasks: (name: string) => TaskList, options: Partial<RunOptions> = {}): Promise<string> {
    world().sh(': >log');
    const { exitCode, events, said } = await world().run(
      definePlaybook({ plays: [{ name: 'p', hosts: '!lb', tasks: ({ name }) => tasks(name) }] }),
      {
        inventory,
        undo: false,
        connect: async ({ name }) =>
          rewriting(world(), [
            ['THIS_HOST', name],
            ['/var/lib/ts-play/owed', `${world().top}/of-${name}`],
          ]),
        ...options,
      },
    );
    titles = events.flatMap((event) => (event.type === 'task' && event.host === 'a' ? event.task : []));
    return `${exitCode} ${world().sh('echo $(cat log)')} ${exitCode === 0 ? said : ''}`.trim();
  }

  const rolling = (name: string) => {
    const tasks = [
      log(`drain-${name}`, { on: 'lb', tags: ['lb'] }),
      log('restart'),
      log(`resume-${name}`, { on: 'lb' }),
    ];
    return [
      file(
        { path: world().at(name), content: '' },
        { tags: ['lb'], notify: { name: 'safe', oneAtATime: 'app', tasks } },
      ),
    ];
  };
  const turn = (name: string) => `drain-${name}@lb restart@${name} resume-${name}@lb`;

  it('lists the tasks of a handler in a dry run', async () => {
    assert.equal(await run(rolling, { check: true }), '0');
    assert.deepEqual(titles.slice(1), ['drain-a (on lb)', 'restart', 'resume-a (on lb)', 'safe']);
  });

  it('finishes an interrupted list on its host first, regardless of tags', async () => {
    world().sh('touch restart@c');
    assert.equal(await run(rolling, { limit: 'c' }), '2 drain-c@lb restart@c');
    assert.equal(await run(rolling), '2 drain-c@lb restart@c');
    world().sh('rm restart@c');
    const orders = ['cab', 'cba'].map((order) => `0 ${[...order].map(turn).join(' ')}`);
    assert.match(await run(rolling, { skipTags: ['lb'] }), new RegExp(`^(?:${orders.join('|')})$`));
    assert.equal(await run(rolling), '0');
  });

  it('runs blocks within the list', async () => {
    world().sh('touch try@a');
    const tasks = block({ tasks: [log('try')], rescue: [log('rescue')], always: [log('always')] });
    assert.match(
      await run(() => [log('x', { notify: { name: 'h', tasks } })], { limit: 'a' }),
      /^0 x@a try@a rescue@a always@a the change failed/,
    );
  });

  it('rejects a list that would wait forever, or that a timer would have to run', () => {
    const notifying = (options: object) =>
      log('x', { notify: { name: 'h', oneAtATime: 'app', tasks: [log('y', options)] } });
    assert.throws(() => notifying({ oneAtATime: 'app' }), /already holds the lock/);
    assert.throws(() => notifying({ once: true }), /can't contain "y"/);
    const task = file({ path: world().at('a'), content: '' }, { notify: { name: 'h', tasks: [] } });
    assert.throws(() => confirmed({ tasks: [task] }), /its handler is a list of tasks/);
  });

  for (const [kind, body] of Object.entries({
    script: () => ({ script: script('reload') }),
    list: () => ({ tasks: [log('reload')] }),
  })) {
    const backends = (name: string) => [
      name === 'b' && action({ title: 'wait', run: sh`sleep 0.3` }),
      file({ path: world().at(name), content: '' }, { on: 'lb', notify: { name: 'reload', ...body() } }),
    ];

    it(`runs the ${kind} of a delegated handler once, and keeps it pending on the changed host`, async () => {
      assert.equal(await run(backends), '0 reload@lb');
      world().sh('test ! b -nt log; rm a; touch reload@lb');
      assert.equal(await run(backends, { limit: 'a' }), '2 reload@lb');
      world().sh('rm reload@lb');
      assert.equal(await run(backends, { limit: 'b,c' }), '0 reload@lb');
      assert.equal(await run(backends), '0');
    });
  }
});
