import assert from 'node:assert/strict';
import type { Reply } from '../../../lib/index.ts';
import { founderView } from '../../../roles/domain/rabbitmq/membership/founding-node.ts';
import { blank, discovered } from '../../../roles/rabbit-config/formation.ts';
import { statesOf } from '../../resources.ts';
import { answer, down, running, user } from '../domain/rabbitmq/nodes.ts';

const founder = running('a');
const want = { host: 'b', founder: founderView(founder), harmlessUsers: ['guest', 'admin'] };
const both = { members: ['rabbit@a', 'rabbit@b'], up: ['rabbit@a', 'rabbit@b'] };
const whats = (make: typeof blank, reply: Reply) =>
  make(want)
    .assess(reply, [])
    .changes.map(({ what }) => what);

describe('formation by peer discovery', () => {
  it('resets an empty broker, and no other', () => {
    assert.deepEqual(whats(blank, answer(running('b'))), ['database']);
    assert.deepEqual(whats(blank, answer(running('b', both))), []);
    assert.deepEqual(whats(blank, answer(founder)), []);
    assert.deepEqual(whats(blank, answer(down('b', [], 0, false))), []);
  });

  it('refuses a broker with data', () => {
    for (const state of [
      { queues: 1 },
      { users: [user('guest', 'x'), user('app', 'x')] },
      { vhosts: ['/', 'v'] },
    ]) {
      assert.throws(
        () => whats(blank, answer(running('b', state))),
        /b can't join by peer discovery.*standalone node with 1.*rabbit-join/,
      );
    }
    assert.throws(() => whats(blank, answer(down('b', ['rabbit@b'], 2))), /only for brokers without data/);
  });

  it('moves the database aside and deletes nothing', () => {
    const script = blank(want)
      .assess(answer(running('b')), [])
      .apply()
      .script.reveal();
    assert.match(script, /mv .*\$aside/);
    assert.ok(!script.includes('rm '));
  });

  it('continues after a run that was killed', () => {
    assert.deepEqual(whats(discovered, answer(down('b', [], 0, false))), ['membership']);
    assert.deepEqual(whats(discovered, answer(running('b', both))), []);
    assert.deepEqual(whats(discovered, answer(founder)), []);
  });

  it('starts one node at a time, and manages the same as the role rabbit-join', () => {
    const task = discovered(want);
    assert.equal(task.options.oneAtATime, 'rabbit-discovery');
    assert.deepEqual(statesOf(task), { 'rabbitmq membership': 'rabbit@a disc' });
  });
});
