// spec/hosts/lock-outs.spec.ts has real logins.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  action,
  block,
  confirmed,
  fail,
  file,
  type Play,
  PlayError,
  parseInventory,
  playSteps,
  type RunOptions,
  resetConnection,
  type Script,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('the rule lock-out @full', () => {
  const world = eachWorld();
  let logins = 0;
  beforeEach(() => {
    logins = 0;
    world().sh('mkdir .ssh; printf old | tee .ssh/here .ssh/there');
  });
  const connect: RunOptions['connect'] & object = async ({ name, vars }) => {
    logins += 1;
    if (readFileSync(world().at(`.ssh/${name}`), 'utf8') === 'bad' && vars['ansible_port'] !== 2222)
      throw new PlayError({ kind: 'unreachable', code: 'login-refused', what: `${name} refused the login` });
    return rewriting(world(), [['/etc/passwd /etc/shadow', '/dev/null']]);
  };
  const keys = (content: string, name = 'here', options = {}) =>
    file({ path: world().at(`.ssh/${name}`), content }, options);
  const write = (name: string) => file({ path: world().at(name), content: '+' });
  const run = (plays: Partial<Play>[], options: Partial<RunOptions> = {}) =>
    world().run(
      { plays: plays.map((play, i) => ({ name: `p${i}`, hosts: 'all', ...play })) },
      { connect, ...options },
    );
  const inventory = parseInventory(
    'all: { hosts: { here: , there: }, vars: { ansible_connection: local } }',
    'hosts.yml',
  );
  const copies = () => world().sh("find ../store -maxdepth 1 -name 'login-*' -printf %f");

  it('restores the login, keeps other changes, and stops before the next batch @ci', async () => {
    const { exitCode, said } = await run(
      [{ serial: 1, tasks: ({ name }) => [keys('bad', name), write(name)] }],
      { inventory },
    );
    assert.deepEqual([exitCode, world().sh('cat .ssh/*; ls'), copies()], [2, 'oldoldhere', '']);
    assert.match(said, /were rolled back\nhere refused the login/);
  });

  it('logs in only after a risky change, and leaves no copies @ci', async () => {
    world().sh(
      'cd ..; mkdir -m 700 store; cd store; mkdir login-notes login-1-0123456789ab; touch login-1-0123456789ab/revert',
    );
    assert.deepEqual(
      [(await run([{ tasks: [keys('new')] }])).said, logins, copies()],
      ['', 2, 'login-notes'],
    );
    assert.deepEqual([(await run([{ tasks: [keys('new'), write('a')] }])).said, logins], ['', 3]);
  });

  for (const [when, tasks] of Object.entries({
    'after a failed task': () => [keys('bad'), fail('stop')],
    'before the connection is reset, despite a rescue': () => [
      keys('bad'),
      ...block({ tasks: [resetConnection()], rescue: [write('a')] }),
    ],
    'on a delegate': () => [keys('bad', 'there', { on: 'there' })],
  }))
    it(`restores the login ${when}`, async () => {
      const { exitCode } = await run([{ hosts: 'here', tasks: tasks() }], { inventory });
      assert.deepEqual([exitCode, world().sh('cat .ssh/*')], [2, 'oldold']);
    });

  it('fails if a script has closed the login', async () => {
    const { exitCode, said } = await run([
      { tasks: [action({ title: 'a', run: sh`printf bad >${world().at('.ssh/here')}` })] },
    ]);
    assert.equal(exitCode, 2);
    assert.match(said, /after "a"; the login could not be restored/);
  });

  for (const [kind, handler] of Object.entries({
    script: (script: Script) => ({ name: 'apply', script }),
    'list of tasks': (run: Script) => ({ name: 'apply', tasks: [action({ title: 'load', run })] }),
  }))
    it(`tests the login after a handler that is a ${kind}, whatever its name @ci`, async () => {
      world().sh('printf old >rules');
      const notify = handler(sh`cat ${world().at('rules')} >${world().at('.ssh/here')}`);
      const { exitCode, said } = await run([
        { tasks: [file({ path: world().at('rules'), content: 'bad' }, { notify })] },
      ]);
      // The host can't repeat a list of tasks.
      const expected = kind === 'script' ? 'oldold' : 'oldbad';
      assert.deepEqual([exitCode, world().sh('cat rules .ssh/here')], [2, expected], said);
    });

  for (const [how, wrap] of Object.entries({
    'the test': (tasks: Task[]) => tasks,
    confirmed: (tasks: Task[]) => confirmed({ within: 20, tasks }),
  }))
    it(`names each key that ${how} has put back @ci`, async () => {
      const key = (name: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5${name.repeat(4)} ${name}@example.com\n`;
      writeFileSync(
        world().at('.ssh/there'),
        `${key('ann')}no-pty ${key('bob')}# ${key('old')}${key('eve')}`,
      );
      const { said, events } = await run([{ tasks: wrap([keys(key('eve'), 'there'), keys('bad')]) }]);
      assert.deepEqual(said.match(/(?<=valid again in \S+\/there: ).*/g), [
        'ssh-ed25519 …annannannann ann@example.com',
        'ssh-ed25519 …bobbobbobbob bob@example.com',
      ]);
      if (how === 'the test') assert.match(JSON.stringify(events), /confirmed\(\{ login.*allow: /);
    });

  const allow = ['lock-out'] as const;
  for (const [who, play] of Object.entries({
    'a play': () => ({ allow, tasks: [keys('bad')] }),
    'a role': () => ({ roles: [playSteps('r', [() => () => [keys('bad')]], { allow })] }),
    confirmed: () => ({
      tasks: [write('.ssh/a'), ...confirmed({ login: { port: 2222 }, tasks: [keys('bad')] })],
    }),
  }))
    it(`lets ${who} close the login, and does not blame a later play${who === 'a play' ? ' @ci' : ''}`, async () => {
      const { exitCode, said } = await run([play(), { tasks: [write('.ssh/b')] }]);
      assert.deepEqual([exitCode, world().sh('cat .ssh/here .ssh/b')], [0, 'bad+'], said);
      assert.equal(
        said.match(/a new login fails after .* permits/g)?.length,
        who === 'confirmed' ? undefined : 1,
      );
    });
});
