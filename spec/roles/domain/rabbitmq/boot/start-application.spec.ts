import assert from 'node:assert/strict';
import { sh } from '../../../../../lib/index.ts';
import { startApplication } from '../../../../../roles/domain/rabbitmq/boot/start-application.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';

inEveryShell("the start of a broker's application", (box) => {
  /** The broker reports these states in turn, and repeats the last one. Each sleep advances the clock by 50 s. */
  function start(...states: readonly string[]) {
    const count = (name: string) => `echo >>"$0.${name}"; n=$(wc -l <"$0.${name}")`;
    const cases = states.map(
      (state, index) => `${index === states.length - 1 ? '*' : index + 1}) s=${state} ;;`,
    );
    box().standIn('hostname', 'echo a');
    box().standIn(
      'erl_call',
      `cat >/dev/null; ${count('calls')}; case $n in ${cases.join(' ')} esac; echo "TSPLAY=$s:END"`,
    );
    box().standIn('runuser', 'case "$*" in *start_app*) echo started ;; esac');
    box().standIn('systemctl', ':');
    return box().run(
      sh`now=0
date() { echo "$now"; }
sleep() { now=$((now + 50)); }
${startApplication()}`,
      { setE: true },
    );
  }

  it('is made for an idle broker', async () => {
    assert.equal((await start('idle')).stdout, 'started');
  });

  it('is left to a paused broker, which may resume', async () => {
    const { code, stdout } = await start('paused', 'paused', 'booting');
    assert.deepEqual([code, stdout], [0, '']);
  });

  it('fails if the broker stays paused', async () => {
    const { code, stdout, stderr } = await start('paused');
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(stderr, /is paused/);
  });
});
