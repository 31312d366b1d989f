import assert from 'node:assert/strict';
import type { Reply } from '../../../../lib/index.ts';
import { warnOfDeadLetters } from '../../../../roles/operations/rabbit-upgrade/dead-letters.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';

async function warnings(reply: Reply, running = ['b1', 'b2']): Promise<readonly string[]> {
  const given: string[] = [];
  await warnOfDeadLetters(
    {
      query: async (asked, fact) => new Map(asked.map(({ name }) => [name, fact.parse(reply)])),
      warn: (text) => void given.push(text),
    },
    running,
  );
  return given;
}

describe('the warning of an upgrade about dead letters', () => {
  it('names the queues once, with the remedy', async () => {
    const [text = '', ...more] = await warnings(packed(['jobs on /', 'work on shop']));
    assert.match(text, /lose dead letters of jobs on \/, work on shop; .*at-least-once/);
    assert.deepEqual(more, []);
  });

  it('is not given without such queues, or without a broker that answers', async () => {
    assert.deepEqual(await warnings(packed([])), []);
    assert.deepEqual(await warnings({ code: 0, stdout: '', stderr: '' }), []);
    assert.deepEqual(await warnings(packed(['jobs on /']), []), []);
  });
});
