// The scripts with which a run finds the timers of other runs. No timer runs here.
import assert from 'node:assert/strict';
import { pendingTimers } from '../../../lib/features/undo/confirmed/pending.ts';
import { askOthers, discard, forget } from '../../../lib/features/undo/confirmed/timer.ts';
import { eachWorld } from './world.ts';

describe('the timer of another run', () => {
  const world = eachWorld();
  const timer = (id: string, run?: string) => ({ store: world().root, id, within: 60, ...(run && { run }) });
  const run = (script: unknown) => world().sh(`set +e; ( ${script}\n) 2>&1; echo "exit $?"; ls`).split('\n');
  /** A process with the id in its file `pid` exists, but is another program. */
  const createDead = () =>
    world().sh('mkdir confirm-dead; cd confirm-dead; touch revert unguarded; echo $PPID >pid');
  const createPending = () => world().sh('mkdir confirm-live; touch confirm-live/revert');
  beforeEach(() => world().sh('chmod 700 .; mkdir confirm-over; touch confirm-over/done'));

  it('is reported as pending or dead, unless it has finished', () => {
    createDead();
    createPending();
    const { script } = pendingTimers(world().root, () => {});
    assert.deepEqual(
      run(`mark() { echo "$*"; }\n${script}`).filter((line) => line.includes(world().root)),
      [`notice dead ${world().at('confirm-dead')}`, `notice pending ${world().at('confirm-live')}`],
    );
  });

  it('is deleted if it is dead', () => {
    createDead();
    assert.deepEqual(run(askOthers(timer('own'))), ['exit 0', 'confirm-over']);
  });

  it('stops other changes while it is pending, but not its own', () => {
    createPending();
    assert.match(run(askOthers(timer('own'))).join(), /about to revert .*confirm-live.*exit 1/);
    assert.equal(run(askOthers(timer('live')))[0], 'exit 0');
  });

  it('is forgotten only after it has finished', () => {
    createPending();
    run(forget(timer('live')));
    assert.deepEqual(run(forget(timer('over'))), ['exit 0', 'confirm-live']);
  });

  it('stays when a login guard discards its own copies', () => {
    world().sh('mkdir login-r-over; touch login-r-over/revert');
    assert.deepEqual(run(discard(timer('over', 'r'))), ['exit 0', 'confirm-over']);
  });
});
