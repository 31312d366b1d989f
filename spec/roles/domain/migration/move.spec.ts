import assert from 'node:assert/strict';
import { type PlayError, Secret, sh } from '../../../../lib/index.ts';
import { tally } from '../../../../roles/domain/migration/move/messages.ts';
import { relaxedChecks } from '../../../../roles/domain/migration/move/relaxed-checks.ts';
import { SILENT } from '../../../../roles/domain/rabbitmq/erlang/evaluate.ts';
import {
  earlierMoveEnded,
  moveMessages,
  stopMoves,
} from '../../../../roles/operations/rabbit-blue-green/mover.ts';
import { converge, inEveryShell, whats } from '../../../support/sandbox.ts';
import { packed } from '../rabbitmq/packed.ts';
import { jobOf } from './job-data.ts';
import { queue } from './surveyed.ts';

const to = { bases: ['amqp://mover:p4ssword@192.0.2.14:5672'], secrets: [new Secret('p4ssword')] };
const queues = [queue('$(orders)', { vhost: 'a "b"' }), queue('log', { type: 'stream' })];
const move = () => moveMessages('one', { queues }, to, { title: 'move', next: 'try again' });

describe('a move of messages', () => {
  it('sends names and the login as data, and shows no password', () => {
    const [start] = move();
    assert.deepEqual(jobOf(start).data, {
      id: 'one',
      bases: to.bases,
      queues: [['a "b"', '$(orders)']],
    });
    assert.doesNotMatch(String(start?.assess(packed(null), []).apply().script), /p4ss|base64:decode\("/);
  });

  it('waits while the broker works, and fails with its reason', () => {
    const [, wait] = move();
    const changes = (state: object) => wait?.assess(packed(state), []).changes;
    assert.equal(changes({ state: 'running' })?.length, 1);
    assert.deepEqual(changes({ state: 'done' }), []);
    assert.throws(() => changes({ state: 'failed', why: 'it is full' }), {
      why: 'it is full',
      next: 'try again',
    });
  });

  it('fails if the broker has lost the job, except in check mode', () => {
    const [, wait] = move();
    for (const reply of [packed({ state: 'lost' }), { code: 0, stdout: '', stderr: '' }]) {
      assert.throws(
        () => wait?.assess(reply, []),
        (error: PlayError) => /restarted/.test(error.why ?? ''),
      );
      assert.deepEqual(wait?.assess(reply, [{ task: 'start', resources: [] }]).changes, []);
    }
  });

  it('does not take a silent broker for a stopped one', () => {
    assert.throws(() => move()[1]?.assess({ code: 0, stdout: SILENT, stderr: '' }, []), {
      why: /may still be running the migration job/,
    });
  });

  it('waits for an earlier job, which only a stop interrupts', () => {
    assert.deepEqual(
      [
        jobOf(move()[0]).interrupts,
        jobOf(earlierMoveEnded()[0]).interrupts,
        jobOf(stopMoves()[0]).interrupts,
      ],
      [false, false, true],
    );
  });

  it('counts duplicates and names queues with fewer messages, but not those with consumers', () => {
    const moved = (name: string, taken: number, arrived: number, consumed = false) => ({
      vhost: '/',
      name,
      taken,
      arrived,
      consumed,
    });
    const counts = [moved('a', 5, 7), moved('a', 1, 1), moved('b', 4, 1), moved('c', 9, 0, true)];
    const { shortfall, ...sums } = tally(counts);
    assert.deepEqual(sums, { queues: 3, messages: 19, duplicates: 2 });
    assert.match(shortfall ?? '', /: b on \/ \(3\)$/);
    assert.equal(tally([moved('a', 1, 1)]).shortfall, undefined);
  });
});

inEveryShell('relaxed checks on redeclaration', (box) => {
  it('are set in a file and in the running broker, once', async () => {
    box().rebase('/etc/rabbitmq');
    box().standIn(
      'erl_call',
      `f=${box().path('set')}; case $(cat) in *set_env*) : >"$f" ;; esac; if [ -e "$f" ]; then echo ts_play_done TSPLAY=true:END; else echo TSPLAY=false:END; fi`,
    );
    box().standIn('hostname', 'echo a');
    box().standIn('systemctl');
    box().standIn('sync');
    assert.deepEqual(whats((await converge(box(), relaxedChecks({}))).changes), ['file', 'broker']);
    const { stdout } = await box().run(sh`cat /etc/rabbitmq/conf.d/*.conf`);
    assert.match(stdout, /^quorum_queue\.property_equivalence\.relaxed_checks_on_redeclaration = true$/m);
  });

  it('fail if the broker is silent', () => {
    assert.throws(
      () => relaxedChecks({}).assess({ code: 0, stdout: 'unknown', stderr: '' }, []),
      /does not answer/,
    );
  });

  it('leave a broker alone that has them or is stopped', () => {
    const { script } = relaxedChecks({}).assess({ code: 0, stdout: 'file', stderr: '' }, []).apply();
    assert.doesNotMatch(String(script), /set_env/);
  });
});
