import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { keptLast } from '../../../roles/rabbit-config/env-order.ts';

const OURS = `RABBITMQ_ARGS="\${RABBITMQ_ARGS:-$ARGS} ours" # ts-play\n`;

function edited(text: string): string {
  const state = { entry: { kind: 'file', mode: 0o644, uid: 0, gid: 0 }, text };
  const task = keptLast('ARGS', '^(RABBITMQ_)?ARGS=.* # ts-play');
  return task.assess({ code: 0, stdout: '', stderr: '' }, [], { state }).changes[0]?.text?.after ?? text;
}

describe('our line in rabbitmq-env.conf', () => {
  it("extends an operator's options that follow it", () => {
    for (const later of [
      'ARGS=own',
      'RABBITMQ_ARGS=own\n',
      'A=1\nif true; then\n  export ARGS="\\\nown"\nfi\n\n',
    ]) {
      const text = edited(OURS + later);
      assert.equal(
        execFileSync('sh', ['-c', `${text}echo $RABBITMQ_ARGS`], { encoding: 'utf8' }),
        'own ours\n',
      );
      assert.equal(edited(text), text);
    }
    assert.equal(edited(`${OURS}. ./more.conf\n`), `. ./more.conf\n${OURS}`);
  });

  it('stays before other variables, comments and a copy of itself', () => {
    const text = `ARGS=own\n${OURS}NODENAME=a\n# ARGS=old\n${OURS}`;
    assert.equal(edited(text), text);
  });
});
