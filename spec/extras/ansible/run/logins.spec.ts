import assert from 'node:assert/strict';
import type { ExternalJob } from '../../../../lib/extras/ansible/run/jobs.ts';
import { defineRole, type Play, PlayError, parseInventory, type RunOptions } from '../../../../lib/index.ts';
import type { LoginVars } from '../../../../lib/model/external.ts';
import { role, Site } from '../../../run/site.ts';
import { action } from '../../../run/things.ts';
import { elapsed, simulateSleep } from '../../../support/simulated-clock.ts';
import { command, externalPlay, externalRole, relaying } from './stand-ins.ts';

const tasks = [action({ name: 'later' })];
const DOWN = new PlayError({ kind: 'unreachable', what: 'no route' });
const REFUSED = new PlayError({ kind: 'unreachable', code: 'login-refused', what: 'refused' });

describe('the new logins after the changes of another program', () => {
  simulateSleep();
  /** The program uses h1 and h2, only names h3, and then tests all hosts with another port. The test fails with `failure`. */
  async function verify(failure: PlayError | undefined, allowed: string[] = [], play: Partial<Play> = {}) {
    const [site, tested] = [new Site(), new Set<string>()];
    const connect: RunOptions['connect'] = async ({ name, vars }) => {
      if (vars['ansible_port'] === undefined) return relaying(site.host(name));
      tested.add(`${name}:${vars['ansible_port']}`);
      if (failure) throw failure;
      return new Site().host(name);
    };
    const program = externalRole(async (job) => {
      for (const name of ['h1', 'h2']) await job.host(name, {}).run(command);
      job.host('h3', {});
      const logins = ['h1', 'h2', 'h3', 'h9'].map((name) => [name, { ansible_port: 2222 }] as const);
      await job.verifyLogins(logins, allowed);
    });
    await site.run([{ roles: [program], ...play }, { tasks }], { connect });
    return {
      tested: [...tested].join(),
      continues: site.host('h1').done.length > 0,
      warned: site.of('warning').map(({ code, host }) => `${code} ${host}`),
      error: site.of('error')[0]?.error.why,
      text: site.of('warning')[0]?.text ?? '',
    };
  }
  const passed = { tested: 'h1:2222,h2:2222', continues: true, warned: [], error: undefined, text: '' };
  const both = ['lock-out h1', 'lock-out h2'];

  it('are tested only on the hosts that it has used, with the settings that it gives', async () => {
    assert.deepEqual(await verify(undefined), passed);
  });

  it('end the run if they fail, and name each host', async () => {
    assert.deepEqual(await verify(REFUSED), {
      ...passed,
      continues: false,
      error: 'h1: refused\nh2: refused',
    });
  });

  it('may fail on the hosts that the program names', async () => {
    const { warned, error, text } = await verify(REFUSED, ['h1']);
    assert.deepEqual([warned, error], [['lock-out h1'], 'h2: refused']);
    assert.match(text, /fails after Ansible's changes, .*refused/);
  });

  it('may fail on all hosts of a play that allows it, which does not wait for them', async () => {
    const { warned, continues } = await verify(DOWN, [], { allow: ['lock-out'] });
    assert.deepEqual([warned.sort(), continues, elapsed() <= 10], [both, true, true]);
  });

  it('are retried while a host may be rebooting', async () => {
    assert.deepEqual([(await verify(DOWN)).continues, elapsed() > 100], [false, true]);
  });

  it('only cause a warning if the controller is at fault', async () => {
    const { warned, continues, text } = await verify(
      new PlayError({ kind: 'failed', code: 'connection-settings', what: 'the key file is gone' }),
    );
    assert.deepEqual([warned, continues], [both, true]);
    assert.match(text, /can't be tested .* the key file is gone/);
  });

  it('count as working if sudo only needs a terminal', async () => {
    const why = 'sudo: sorry, you must have a tty to run sudo';
    assert.deepEqual(await verify(new PlayError({ kind: 'failed', what: 'sudo failed', why })), passed);
  });
});

describe('a connection variable that a task of another program sets', () => {
  const inventory = parseInventory(
    'web: { hosts: { h1: { ansible_port: 22, ansible_user: ops }, h2: , h3: }, vars: { later: "{{ nothing }}" } }',
    'hosts.yml',
  );
  async function refused(
    plays: (program: Partial<Play>) => Partial<Play>[],
    settings: LoginVars = { ansible_port: 2 },
  ) {
    const site = new Site();
    const program = externalRole(async (job) => {
      for (const _ of [1, 2]) job.noteSettings('h1', settings);
    });
    const { exitCode } = await site.run(plays({ roles: [program] }), { inventory });
    const names =
      /Ansible task has changed (.*?), but/.exec(JSON.stringify(site.events))?.[1]?.split(', ') ?? [];
    assert.equal(exitCode, names.length > 0 ? 2 : 0);
    if (names.length > 0) assert.deepEqual(site.host('h1').done, []);
    return names;
  }
  const typed = role('typed', () => () => tasks)();

  it('fails its host before a typed task', async () => {
    for (const later of [{ tasks }, { preTasks: tasks }, { roles: [externalRole(async () => {}), typed] }])
      assert.deepEqual(await refused((own) => [own, { ...later, hosts: 'h2,h1' }]), ['ansible_port']);
    assert.equal((await refused((own) => [{ ...own, tasks }])).length, 1);
  });

  it('can be allowed', async () =>
    assert.deepEqual(await refused((own) => [own, { tasks, allow: ['ignored-login'] }]), []));

  it('does not matter if typed tasks run only earlier or on other hosts', async () => {
    const elsewhere = defineRole({ name: 'elsewhere', tasks, appliesTo: ({ name }) => name === 'h2' })();
    assert.deepEqual(
      await refused((own) => [{ tasks }, own, { hosts: 'h2', tasks }, { roles: [elsewhere] }]),
      [],
    );
  });

  it('matters only if it differs, or if ts-play cannot evaluate it', async () => {
    const plays = (own: Partial<Play>) => [own, { tasks }];
    assert.deepEqual(await refused(plays, { ansible_port: '22', ansible_user: 'ops' }), []);
    assert.deepEqual(await refused(plays, { ansible_user: 'ann', later: 'x' }), ['ansible_user', 'later']);
  });
});

describe('a host that another program borrows', () => {
  simulateSleep();
  /** Returns the error of the work, or `done`. */
  async function borrow(site: Site, work: (job: ExternalJob) => Promise<unknown>, options = {}) {
    let outcome = '';
    const program = externalPlay(async (job) => {
      outcome = await work(job).then(
        () => 'done',
        (error: PlayError) => error.what,
      );
      return { failed: [], isAborted: false };
    });
    await site.run([program], { connect: async ({ name }) => relaying(site.host(name)), ...options });
    return outcome;
  }

  for (const [fault, what] of [
    ['DIE', 'a command has killed the shell on the host'],
    ['HANG', 'a command has timed out'],
  ] as const)
    it(`reports that ${what}`, async () => {
      const site = new Site((_, { code }) => (code.includes('echo module') ? fault : undefined));
      assert.equal(await borrow(site, (job) => job.host('h1', {}).run(command)), what);
    });

  it('is tried again after a failed login, and for as long as the program waits', async () => {
    const site = new Site();
    const connect: RunOptions['connect'] = async ({ name }) =>
      elapsed() < 20 ? Promise.reject(DOWN) : relaying(site.host(name));
    const work = async (job: ExternalJob) => {
      await assert.rejects(job.host('h1', {}).run(command), /no route/);
      await job.host('h1', {}).logIn(60, command.signal);
      await job.host('h1', {}).run(command);
    };
    assert.equal(await borrow(site, work, { connect }), 'done');
  });
});
