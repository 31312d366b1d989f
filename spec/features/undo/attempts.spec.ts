import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { action, authorizedKey, file, type Play, type RunEvent, sh } from '../../../lib/index.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld, saidIn } from './world.ts';

const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl leaver';

describe('undo of a run that follows a failed run @ci', () => {
  const world = eachWorld();
  const inventory = { all: { vars: { ansible_connection: 'local' }, hosts: { a: {}, b: {} } } };
  const settings = () => ({ journal: `${world().top}/runs`, undo: world().store });
  const write = (name: string, content = 'new') => file({ path: world().at(name), content });
  const test = (passes: boolean) => action({ title: 'test', run: passes ? sh`true` : sh`false` });
  const start = (...plays: readonly Partial<Play>[]) =>
    runRequest(
      { playbook: 'site', inventory: 'hosts', ...settings() },
      { inventory, playbook: { plays: plays.map((play, i) => ({ name: `p${i}`, hosts: 'a', ...play })) } },
    );
  beforeEach(() => world().sh('printf old | tee access timer'));

  /** The files after the rollback, and whether it names the failed run. */
  async function undo() {
    const events: RunEvent[] = [];
    const { exitCode } = await undoRun(undefined, settings(), {
      inventory,
      onEvent: (event) => void events.push(event),
    });
    assert.equal(exitCode, 0, saidIn(events));
    return [world().sh('grep -r . | sort | xargs'), /too: ts-play undo 1$/m.test(saidIn(events))];
  }

  it('keeps the failed run if a task that was correct has changed', async () => {
    await start({ tasks: [write('access'), write('timer', 'old'), test(false)] });
    await start({ tasks: [write('access'), write('timer'), test(true)] });
    assert.deepEqual(await undo(), ['access:new timer:old', true]);
  });

  it('keeps the failed run if a host that had finished gets a new task', async () => {
    const other = { hosts: 'b', tasks: [test(false)] };
    await start({ tasks: [write('access')] }, other);
    await start({ tasks: [write('access'), write('timer')] }, other);
    assert.deepEqual(await undo(), ['access:new timer:old', true]);
  });

  it('does not restore a revoked key, even if the failed run never reached the other change', async () => {
    world().sh(`echo ${KEY} >authorized_keys; chmod 600 authorized_keys`);
    const path = world().at('authorized_keys');
    const revoke = authorizedKey({ user: userInfo().username, path, key: KEY, state: 'absent' });
    for (const passes of [false, true]) await start({ tasks: [revoke, test(passes), write('timer')] });
    assert.deepEqual(await undo(), ['access:old timer:old', true]);
  });

  it('includes a failed run that had stopped before a later play', async () => {
    for (const passes of [false, true])
      await start(
        { tasks: [write('access'), test(true)] },
        { hosts: 'b', anyErrorsFatal: true, tasks: [test(passes)] },
        { tasks: [write('timer')] },
      );
    assert.deepEqual(await undo(), ['access:old timer:old', false]);
  });

  it('includes a failed run whose finished host only repeats an action', async () => {
    for (const passes of [false, true])
      await start(
        { tasks: [write('access'), test(true)] },
        { hosts: 'b', tasks: [test(passes), write('timer')] },
      );
    assert.deepEqual(await undo(), ['access:old timer:old', false]);
  });
});
