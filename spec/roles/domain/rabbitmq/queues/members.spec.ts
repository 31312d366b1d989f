import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { lines } from '../../../../../lib/index.ts';
import { addMember, addMembers, removeMembers } from '../../../../../roles/domain/rabbitmq/queues/members.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';
import { callsIn } from '../calls.ts';
import { queue } from '../views.ts';

inEveryShell('a member of a queue', (box) => {
  const runuser = (body: string) => {
    box().standIn('hostname', 'echo a');
    box().standIn('sleep');
    box().standIn('systemctl');
    box().standIn('erl_call');
    box().standIn('runuser', body);
  };
  const words = () =>
    box()
      .calls()
      .filter(([name]) => name === 'runuser')
      .map((call) => call.slice(call.findIndex((word) => word.includes('/bin/')) + 1).join(' '));

  it("is added by the tool for the queue's type", async () => {
    runuser('');
    for (const type of ['quorum', 'stream'])
      assert.equal((await box().run(addMember({ type, vhost: 'v', name: 'q 1' }, 'rabbit@d'))).code, 0);
    assert.deepEqual(words(), [
      '-q add_member --vhost=v q 1 rabbit@d',
      '-q add_replica --vhost=v q 1 rabbit@d',
    ]);
  });

  it('is added to quorum queues in groups by node and virtual host, and to streams one by one', () => {
    const many = Array.from({ length: 101 }, (_, i) => ({
      queue: queue({ name: `q${i}` }),
      node: 'rabbit@d',
    }));
    const scripts = addMembers([
      ...many,
      { queue: queue({ vhost: 'v' }), node: 'rabbit@d' },
      { queue: queue(), node: 'rabbit@e' },
      { queue: queue({ type: 'stream', name: 'log' }), node: 'rabbit@d' },
    ]).map(String);
    assert.deepEqual(
      scripts.map((script) => /rabbit@\w all|add_replica/.exec(script)?.[0]),
      ['rabbit@d all', 'rabbit@d all', 'rabbit@d all', 'rabbit@e all', 'add_replica'],
    );
  });

  if (box.canReplaceTools)
    it("is tried several times, and then fails with the broker's error", async () => {
      runuser('echo no leader >&2; exit 1');
      const { code, stderr } = await box().run(
        addMember({ type: 'quorum', vhost: '/', name: 'q' }, 'rabbit@d'),
        { setE: true },
      );
      assert.equal(code, 1);
      assert.match(stderr, /no leader/);
    });

  if (box.canReplaceTools)
    it('is added to many quorum queues at once, and tried again when the tool reports an error for one of them', async () => {
      runuser('printf "vhost\\tname\\tsize\\tresult\\n"');
      const planned = ['a.b', 'c'].map((name) => ({ queue: queue({ name, vhost: 'v' }), node: 'rabbit@d' }));
      const script = lines(...addMembers(planned));
      assert.equal((await box().run(script, { setE: true })).code, 0);
      assert.deepEqual(words(), [
        '-q grow --vhost-pattern=^v$ --queue-pattern=^(a\\.b|c)$ --errors-only rabbit@d all',
      ]);
      runuser('printf "vhost\\tname\\tsize\\tresult\\n/\\tq\\t4\\terror: {error,non_stable_members}\\n"');
      const { code, stderr } = await box().run(script, { setE: true });
      assert.equal(code, 1);
      assert.match(stderr, /non_stable_members/);
      assert.equal(words().length, 5);
    });

  it('is removed from all queues at once, with queue names that are never run as code', async () => {
    runuser("cat >>@ROOT@/stdin; echo '{ok, ts_play_done}'");
    const queues = [
      { type: 'stream', vhost: '/', name: '"}, os:cmd("x"), {"' },
      { type: 'quorum', vhost: 'v', name: 'q' },
    ];
    assert.equal((await box().run(removeMembers(queues, 'rabbit@d'), { setE: true })).code, 0);
    const sent = readFileSync(box().path('stdin'), 'utf8');
    assert.ok(!sent.includes('os:cmd'));
    assert.deepEqual(callsIn(sent), [['queue_members:remove', queues, 'rabbit@d']]);
  });

  if (box.canReplaceTools)
    it('is not removed when the broker refuses it', async () => {
      runuser(`echo '{ok, "TS-PLAY FAILED: last_stream_member"}'`);
      const queue = { type: 'stream', vhost: '/', name: 'q' };
      const { code, stderr } = await box().run(removeMembers([queue], 'rabbit@d'), { setE: true });
      assert.equal(code, 1);
      assert.match(stderr, /last_stream_member/);
    });
});
