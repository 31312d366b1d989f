import assert from 'node:assert/strict';
import { parseInventory } from '../../../../lib/inventory/load.ts';
import type { Connect } from '../../../../lib/run/options.ts';
import { type ErrorCode, PlayError } from '../../../../lib/util/errors.ts';
import { Site } from '../../site.ts';
import { action, thing } from '../../things.ts';

const own = thing({ name: 't', value: 'new' });

/** Connects to the hosts of a site. The login to h1 fails while `isDown` returns true. */
function starting(site: Site, isDown: (attempt: number) => boolean, code: ErrorCode = 'connection-refused') {
  const seen = { attempts: 0 };
  const connect: Connect = async ({ name }) => {
    if (name === 'h1' && isDown(++seen.attempts))
      throw new PlayError({ kind: 'unreachable', code, what: 'it is down' });
    return site.host(name);
  };
  return { seen, connect };
}

describe('the first login @ci', () => {
  const play = { hosts: 'h1', tasks: [own] };

  it('is retried with waitForLogin, and reports its progress', async () => {
    const site = new Site();
    const { connect } = starting(site, (attempt) => attempt < 2);
    assert.equal((await site.run([play], { connect, waitForLogin: 60 })).exitCode, 0);
    assert.equal(site.host('h1').values.get('t'), 'new');
    const [warning] = site.of('warning');
    assert.deepEqual([warning?.code, warning?.host], ['login-wait', 'h1']);
    assert.match(warning?.text ?? '', /^waiting for the login \(\d+ of 60 s\): it is down$/);
  });

  it('fails with the last error when the time is over', async () => {
    const site = new Site();
    const { connect, seen } = starting(site, () => true);
    const inventory = parseInventory('all: {hosts: {h1: {ansible_ssh_retries: 2}}}', 'hosts.yml');
    const [error] = (await site.run([play], { connect, inventory })).errors;
    assert.equal(error?.code, 'connection-refused');
    assert.ok(seen.attempts >= 3);
    assert.match(error?.why ?? '', new RegExp(`^gave up after ${seen.attempts} login attempts`));
  });

  for (const [code, options] of [
    ['connection-refused', {}],
    ['host-key-changed', { waitForLogin: 60 }],
    ['password-refused', { waitForLogin: 60 }],
  ] as const)
    it(`is not retried after ${code} with ${JSON.stringify(options)}`, async () => {
      const site = new Site();
      const { connect, seen } = starting(site, () => true, code);
      const { errors } = await site.run([play], { connect, ...options });
      assert.deepEqual([seen.attempts, errors[0]?.code], [1, code]);
    });

  it('pauses after a refused key, and reports it even if sshd then blocks the address', async function () {
    this.timeout('1m');
    const site = new Site();
    let attempts = 0;
    const connect: Connect = async () => {
      const code = ++attempts === 1 ? 'login-refused' : 'connection-lost';
      throw new PlayError({ kind: 'unreachable', code, what: code });
    };
    const { errors } = await site.run([play], { connect, waitForLogin: 3 });
    assert.equal(errors[0]?.code, 'login-refused');
    assert.ok(attempts <= 3, `${attempts} attempts`);
  });

  it('ends an attempt that outlasts waitForLogin', async function () {
    this.timeout('1m');
    const connect: Connect = () => new Promise(() => {});
    const { errors, exitCode } = await new Site().run([play], { connect, waitForLogin: 1 });
    assert.deepEqual([exitCode, errors[0]?.code, errors[0]?.host], [4, 'connection-timeout', 'h1']);
  });

  it('stops waiting when the run is interrupted', async () => {
    const site = new Site();
    const stop = new AbortController();
    const { connect } = starting(site, () => true);
    const onEvent = ({ type }: { type: string }) => void (type === 'warning' && stop.abort());
    const result = await site.run([play], { connect, onEvent, signal: stop.signal, waitForLogin: 3600 });
    assert.deepEqual([result.exitCode, result.hosts['h1']?.outcome], [130, 'not started']);
  });
});

describe('a play that begins with a delegated task @ci', () => {
  const create = action({ name: 'create' }, { on: 'h9' });

  for (const [title, play] of [
    ['in the same step', { tasks: [create, own] }],
    ['in a later step', { preTasks: [create], tasks: [own] }],
  ] as const)
    it(`logs in at the first task of the host ${title}`, async () => {
      const site = new Site();
      const { connect } = starting(site, () => site.host('h9').done.length === 0);
      const { exitCode } = await site.run([{ hosts: 'h1', ...play }], { connect, waitForLogin: 3600 });
      assert.deepEqual([exitCode, site.host('h1').values.get('t'), site.of('warning')], [0, 'new', []]);
    });

  it('reports a host that stays unreachable', async () => {
    const site = new Site(undefined, ['h1']);
    const { hosts } = await site.run([{ hosts: 'h1', tasks: [create, own] }]);
    assert.deepEqual([hosts['h1']?.outcome, site.host('h9').done], ['unreachable', ['create']]);
  });

  it('still logs in first if it has a failure limit or a task with once', async () => {
    const once = action({ name: 'migrate' }, { once: true });
    for (const play of [{ tasks: [create], maxFailed: 0 }, { tasks: [create, once] }]) {
      const site = new Site(undefined, ['h1']);
      assert.equal((await site.run([{ hosts: 'h1', ...play }])).exitCode, 4);
      assert.deepEqual(site.host('h9').done, []);
    }
  });
});
