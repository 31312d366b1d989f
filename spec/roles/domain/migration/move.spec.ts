import assert from 'node:assert/strict';
import { type PlayError, Secret, sh } from '../../../../lib/index.ts';
import {
  askMoved,
  moveMessages,
  stopMoves,
  tally,
} from '../../../../roles/domain/migration/move/messages.ts';
import { relaxedChecks } from '../../../../roles/domain/migration/move/relaxed-checks.ts';
import { converge, inEveryShell, whats } from '../../../support/sandbox.ts';
import { packed } from '../rabbitmq/packed.ts';
import { jobOf } from './job-data.ts';

const to = { addresses: ['192.0.2.14:5672'], user: 'mo ver', password: new Secret('p@ss/word') };
const move = { id: 'one', queues: [{ vhost: 'a "b"', name: '$(orders)' }], to, next: 'try again' };

describe('a move of messages', () => {
  it('sends names and the login as data, and shows no password', () => {
    const [start] = moveMessages(move);
    assert.deepEqual(jobOf(start).data, {
      id: 'one',
      bases: [['amqp://mo%20ver:p%40ss%2Fword@192.0.2.14:5672', '']],
      queues: [['a "b"', '$(orders)']],
    });
    assert.doesNotMatch(String(start?.assess(packed(null), []).apply().script), /p@ss|base64:decode\("/);
  });

  it('connects with TLS on request', () => {
    const [start] = moveMessages({ ...move, to: { ...to, tls: { verify: 'verify_peer' } } });
    assert.match(JSON.stringify(jobOf(start).data.bases), /^\[\["amqps:.*,"\?verify=verify_peer"\]\]$/);
  });

  it('waits while the broker works, and fails with its reason', () => {
    const [, wait] = moveMessages(move);
    const changes = (state: object) => wait?.assess(packed(state), []).changes;
    assert.equal(changes({ state: 'running' })?.length, 1);
    assert.deepEqual(changes({ state: 'done' }), []);
    assert.throws(() => changes({ state: 'failed', why: 'it is full' }), {
      why: 'it is full',
      next: 'try again',
    });
  });

  it('fails if the broker has lost the job, except in check mode', () => {
    const [, wait] = moveMessages(move);
    for (const reply of [packed({ state: 'lost' }), { code: 0, stdout: '', stderr: '' }]) {
      assert.throws(
        () => wait?.assess(reply, []),
        (error: PlayError) => /restarted/.test(error.why ?? ''),
      );
      assert.deepEqual(wait?.assess(reply, [{ task: 'start', claims: {} }]).changes, []);
    }
  });

  it('waits for an earlier job, which only a stop interrupts', () => {
    assert.deepEqual(
      [jobOf(moveMessages(move)[0]).interrupts, jobOf(stopMoves('')[0]).interrupts],
      [false, true],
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
    const { shortfall, ...sums } = tally(askMoved('one').parse(packed(counts)) ?? []);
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
      `f=${box().path('set')}; case $(cat) in *set_env*) : >"$f" ;; esac; if [ -e "$f" ]; then echo true; else echo false; fi`,
    );
    box().standIn('systemctl');
    box().standIn('sync');
    assert.deepEqual(whats((await converge(box(), relaxedChecks({}))).changes), ['file', 'broker']);
    const { stdout } = await box().run(sh`cat /etc/rabbitmq/conf.d/*.conf`);
    assert.match(stdout, /^quorum_queue\.property_equivalence\.relaxed_checks_on_redeclaration = true$/m);
  });

  it('leave a broker alone that has them or is stopped', () => {
    const { script } = relaxedChecks({}).assess({ code: 0, stdout: 'file', stderr: '' }, []).apply();
    assert.doesNotMatch(String(script), /set_env/);
  });
});
