// The rollback of a change whose handler is a list of tasks, which undo takes from the playbook.
import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import {
  action,
  check,
  defineFact,
  definePlay,
  file,
  PlayError,
  parseInventory,
  playSteps,
  type RunEvent,
  sh,
  type Task,
  type TaskHandler,
  template,
} from '../../../lib/index.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld, rewriting, saidIn } from './world.ts';

describe('undo of a handler with tasks @full', () => {
  const world = eachWorld();
  const inventory = parseInventory(
    `all:
  hosts: { a: , b: , down: }
  vars:
    ansible_connection: local
    node: "{{ ansible_nodename | default('guess') }}"
    peer: "{{ hostvars.down.ansible_nodename | default('guess') }}"`,
    'hosts.yml',
  );
  const settings = () => ({ journal: `${world().top}/runs`, undo: `${world().top}/HOST` });
  let isDown = false;
  const connect = async ({ name }: { readonly name: string }) => {
    if (name === 'down' && isDown) throw new PlayError({ kind: 'unreachable', what: 'no route' });
    return rewriting(world(), [
      [settings().undo, `${world().top}/store-${name}`],
      ['/var/lib/ts-play/owed', `${world().top}/owed-${name}`],
    ]);
  };
  beforeEach(() => {
    isDown = false;
    world().sh('printf old | tee a b; printf 1 >version');
  });

  const log = (word: string) =>
    action({ title: `log ${word}`, run: sh`cd ${world().root}; echo ${word}\${SUFFIX-} "$(cat a)" >>log` });
  const handler = (...tasks: readonly Task[]): TaskHandler => ({ name: 'restart', tasks });
  const write = (content: string, notify = handler(log('restart')), name = 'a') =>
    file({ path: world().at(name), content }, { notify });
  const version = () =>
    defineFact({ name: 'version', script: sh`cat ${world().at('version')}`, parse: ({ stdout }) => stdout });
  type Given = Omit<Parameters<typeof definePlay>[0], 'name' | 'hosts'> & { readonly hosts?: string };
  const opening = (play: Given) => ({
    inventory,
    connect,
    playbook: { plays: [definePlay({ name: 'p', hosts: 'a', ...play })] },
  });

  async function deploy(play: Given): Promise<void> {
    const { errors } = await runRequest(
      { playbook: 'site', inventory: 'hosts', ...settings() },
      opening(play),
    );
    assert.deepEqual(errors, []);
    world().sh(': >log');
  }

  /** The exit code, the file of the host a, and the log. */
  async function undo(play: Given): Promise<string> {
    const events: RunEvent[] = [];
    const onEvent = (event: RunEvent) => void events.push(event);
    const { exitCode } = await undoRun(undefined, settings(), { ...opening(play), onEvent });
    if (/^undo cannot run the handler "restart"/m.test(saidIn(events))) {
      assert.deepEqual([exitCode, world().sh('grep -c old a || :; cat log')], [2, '0']);
      return 'refused';
    }
    assert.deepEqual([exitCode, saidIn(events), world().sh('cat a')], [0, '', 'old']);
    return world().sh('xargs <log');
  }

  const roundTrip = (play: Given) => deploy(play).then(() => undo(play));
  const steps = (...all: Parameters<typeof playSteps>[1]): Given => ({ roles: [playSteps('app', all)] });

  describe('accepts a file whose content depends on', () => {
    const cases: Record<string, () => Given> = {
      nothing: () => ({ tasks: [write('new')] }),
      'the facts of its host @ci': () => ({ tasks: ({ facts }) => [write(facts.hostname)] }),
      'a variable with a fact': () => ({ tasks: ({ vars }) => [write(String(vars['node']))] }),
      'the facts of another host': () => ({ tasks: ({ vars }) => [write(String(vars['peer']))] }),
      'a query of its host': () => ({ tasks: async ({ query }) => [write(await query(version()))] }),
      'a query and the facts': () => ({
        tasks: async (host) => [write((await host.query(version())) + host.facts.hostname)],
      }),
      'a query of its step @ci': () =>
        steps(async ({ hosts, query }) => {
          const versions = await query(hosts, version());
          return ({ name }) => [write(`v${versions.get(name)}`)];
        }),
    };
    for (const [title, play] of Object.entries(cases))
      it(title, async () => assert.equal(await roundTrip(play()), 'restart old'));

    it('a fact that has changed since the run', async () => {
      const play: Given = { tasks: async ({ query }) => [write(await query(version()))] };
      await deploy(play);
      world().sh('printf 2 >version');
      assert.equal(await undo(play), 'restart old');
    });

    it('a template with the facts of a host that is down now', async () => {
      world().sh("echo '{{ hostvars.down.ansible_nodename }}' >a.j2");
      const tasks = (word: string) => [
        template({ path: world().at('a'), source: world().at('a.j2') }, { notify: handler(log(word)) }),
      ];
      await deploy({ tasks: tasks('restart') });
      isDown = true;
      assert.equal(await undo({ tasks: tasks('corrected') }), 'corrected old');
    });
  });

  it('ignores the failed query of another step', async () => {
    const health = defineFact({
      name: 'health',
      script: sh`cat ${world().at('version')}`,
      parse: ({ stdout }) => JSON.parse(stdout),
    });
    const play = {
      ...steps(async ({ hosts, query }) => void (await query(hosts, health))),
      tasks: ({ facts }) => [write(facts.hostname)],
    } satisfies Given;
    await deploy(play);
    world().sh('rm version');
    assert.equal(await undo(play), 'restart old');
  });

  it('refuses a handler whose fact has changed, but not while it is the same @ci', async () => {
    const play: Given = {
      tasks: async ({ query }) => [write('new', handler(log(`v${await query(version())}`)))],
    };
    await deploy(play);
    world().sh('printf 2 >version');
    assert.equal(await undo(play), 'refused');
    world().sh('printf 1 >version');
    assert.equal(await undo(play), 'v1 old');
  });

  describe('never uses a guess', () => {
    /** The value is only in a function, so the records don't have it. */
    const expecting = (value: () => unknown) =>
      handler(
        check({
          that: 'it matches',
          probe: sh`uname -n`,
          holds: () => value() === hostname() || `not ${value()}`,
        }),
        log('restart'),
      );
    const withVariable = (name: string): Given => ({
      tasks: ({ vars }) => {
        const value = vars[name];
        return [
          write(
            'new',
            expecting(() => value),
          ),
        ];
      },
    });

    it('in a function @ci', async () => assert.equal(await roundTrip(withVariable('node')), 'restart old'));

    it('in a function that reads the facts when it is called', async () => {
      const play: Given = {
        tasks: (host) => [
          write(
            host.facts.hostname,
            expecting(() => host.vars['node']),
          ),
        ],
      };
      assert.equal(await roundTrip(play), 'restart old');
    });

    it('in the environment of the play', async () => {
      const play: Given = { env: ({ vars }) => ({ SUFFIX: String(vars['node']) }), tasks: [write('new')] };
      assert.equal(await roundTrip(play), `restart${hostname()} old`);
    });

    it('for the facts of a host that is down', async () => {
      await deploy(withVariable('peer'));
      isDown = true;
      assert.equal(await undo(withVariable('peer')), 'refused');
    });

    for (const [title, damage] of [
      ['lacks a host', () => (isDown = true)],
      ['fails', () => world().sh('rm version')],
    ] as const)
      it(`for a query that ${title}`, async () => {
        const play = steps(async ({ group, query }) => {
          await query(group('all'), version());
          return () => [write('new')];
        });
        await deploy(play);
        damage();
        assert.equal(await undo(play), 'refused');
      });
  });

  it('takes a corrected handler, unless its step reads facts', async () => {
    await deploy({ tasks: [write('new')] });
    assert.equal(
      await undo({ tasks: ({ facts }) => [write(facts.hostname, handler(log('fixed')))] }),
      'refused',
    );
    assert.equal(await undo({ tasks: [write('new', handler(log('fixed')))] }), 'fixed old');
  });

  it('tells handlers with one name apart, also if one of them needs facts', async () => {
    const preTasks = [write('old', handler(log('other')), 'b')];
    assert.equal(await roundTrip({ preTasks, tasks: ({ facts }) => [write(facts.hostname)] }), 'restart old');
  });

  it('refuses if the playbook has lost the handler, or has two others with its name', async () => {
    await deploy({ tasks: [write('new')] });
    assert.equal(await undo({ tasks: [file({ path: world().at('a'), content: 'new' })] }), 'refused');
    const [preTasks, tasks] = ['x', 'y'].map((word) => [write('new', handler(log(word)), word)]);
    assert.equal(await undo({ preTasks: preTasks ?? [], tasks: tasks ?? [] }), 'refused');
  });

  it('leaves the handler pending for the playbook if it fails in the rollback @ci', async () => {
    const ready = action({ title: 'ready', run: sh`[ -e ${world().at('version')} ]` });
    const play = (content: string) => ({ tasks: [write(content, handler(ready, log('restart')))] });
    await deploy(play('new'));
    world().sh('rm version');
    assert.equal((await undoRun(undefined, settings(), opening(play('new')))).exitCode, 2);
    world().sh('touch version');
    for (const _ of ['runs it', 'converges'])
      await runRequest({ playbook: 'site', inventory: 'hosts', ...settings() }, opening(play('old')));
    assert.equal(world().sh('cat log'), 'restart old');
  });

  it('refuses a handler with a template', async () => {
    world().sh('echo x >t.j2');
    const render = template({ path: world().at('t'), source: world().at('t.j2') });
    assert.equal(await roundTrip({ tasks: [write('new', handler(render))] }), 'refused');
  });

  it('finishes one host before it restores the next @ci', async () => {
    const both = action({ title: 'log', run: sh`cd ${world().root}; echo "$(cat a b)" >>log` });
    const play: Given = {
      hosts: 'b,a',
      tasks: ({ name, facts }) => [write(facts.hostname && '.', handler(both), name)],
    };
    assert.equal(await roundTrip(play), 'old. oldold');
  });
});
