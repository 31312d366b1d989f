import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { plugins } from '../../../../../roles/domain/rabbitmq/node/plugins.ts';
import type { Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { inEveryShell, type Sandbox } from '../../../../support/sandbox.ts';
import { callsIn } from '../calls.ts';
import { answer, down, running } from '../nodes.ts';

const names = ['rabbitmq_management', 'rabbitmq_shovel'];

/** A host with erl_call, which answers what is in `answer`, and the distribution's rabbitmq-plugins. */
function machine(box: Sandbox): void {
  box.rebase('/usr/sbin/rabbitmq-plugins', '/etc/rabbitmq');
  mkdirSync(box.path('usr/sbin'), { recursive: true });
  mkdirSync(box.path('etc/rabbitmq'), { recursive: true });
  box.standIn('systemctl', 'exit 3');
  box.standIn('hostname', 'echo mq1');
  box.standIn('runuser', '[ "$1 $2 $3" = "-u rabbitmq --" ] || exit 1; shift 3; exec "$@"');
  box.standIn('erl_call', 'cat >@ROOT@/expression; cat @ROOT@/answer');
  box.standIn('rabbitmq-plugins');
  writeFileSync(
    box.path('usr/sbin/rabbitmq-plugins'),
    `#!/bin/sh\nexec ${box.path('.sandbox/bin/rabbitmq-plugins')} "$@"\n`,
    { mode: 0o755 },
  );
}

inEveryShell('plugins', (box) => {
  const enable = (node: Snapshot, wanted = names) =>
    box().run(plugins({ names: wanted }).assess(answer(node), []).apply().script, { setE: true });
  /** The relevant programs that were started. */
  const started = () =>
    box()
      .calls()
      .filter(([name]) => name === 'erl_call' || name === 'rabbitmq-plugins');
  const sent = () => callsIn(readFileSync(box().path('expression'), 'utf8'));
  const slow = ['rabbitmq-plugins', '-q', 'enable', ...names];

  beforeEach(() => machine(box()));

  it('are enabled by the running broker itself, without another program', async () => {
    writeFileSync(box().path('answer'), '{ok, ts_play_done}');
    assert.equal((await enable(running('mq1'))).code, 0);
    assert.deepEqual(
      started().map(([name]) => name),
      ['erl_call'],
    );
    assert.deepEqual(sent(), [['plugins:enable', names]]);
  });

  it('are not enabled again when they already run', async () => {
    writeFileSync(box().path('answer'), '{ok, ts_play_done}');
    await enable(running('mq1', { applications: ['rabbit', 'rabbitmq_management'] }));
    assert.deepEqual(sent(), [['plugins:enable', ['rabbitmq_shovel']]]);
  });

  it('are enabled by the distribution’s tool when the broker gives any other answer', async () => {
    for (const reply of ['', '{error, {badmatch, []}}', '{ok, "TS-PLAY FAILED: undef"}']) {
      writeFileSync(box().path('answer'), reply);
      assert.equal((await enable(running('mq1'))).code, 0, reply);
      assert.deepEqual(
        started().map(([name]) => name),
        ['erl_call', 'rabbitmq-plugins'],
        reply,
      );
    }
  });

  it('are enabled by the distribution’s tool when erl_call is missing or rejected', async () => {
    box().standIn('erl_call', 'cat >/dev/null; echo "failed to connect" >&2; exit 1');
    assert.deepEqual([(await enable(running('mq1'))).code, started().at(-1)], [0, slow]);
    box().remove('erl_call');
    assert.deepEqual([(await enable(running('mq1'))).code, started()], [0, [slow]]);
  });

  it('are enabled only by the distribution’s tool when the broker is down', async () => {
    assert.equal((await enable(down('mq1', ['rabbit@mq1']))).code, 0);
    assert.deepEqual(started(), [slow]);
  });

  it('fail when neither way works', async () => {
    writeFileSync(box().path('answer'), '{error, badmatch}');
    box().standIn('rabbitmq-plugins', 'echo "no such plugin" >&2; exit 2');
    const { code, stderr } = await enable(running('mq1'));
    assert.deepEqual([code, stderr], [2, 'no such plugin']);
    rmSync(box().path('answer'));
    assert.equal((await enable(down('mq1'))).code, 2);
  });
});
