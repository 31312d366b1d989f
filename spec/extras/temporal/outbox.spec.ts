import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { Merge } from '../../../lib/extras/temporal/client/merge.ts';
import { publicKeyOf } from '../../../lib/extras/temporal/sealed.ts';
import { Attempt } from '../../../lib/extras/temporal/worker/attempt.ts';
import { Outbox } from '../../../lib/extras/temporal/worker/outbox.ts';
import type { Services } from '../../../lib/extras/temporal/worker/process/messages.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';

describe('the undo records of a lost worker @ci', () => {
  const { privateKey } = generateKeyPairSync('x25519');
  const change = (host: string): RunEvent => ({
    type: 'applying',
    id: host,
    play: 'site',
    role: 'tasks',
    host,
    task: 'file',
    record: { id: 'run', host },
  });

  /** The first worker changes web2 while it sends the event of web1. @returns what the second worker reports */
  async function recovered(isDelivered: boolean): Promise<readonly (string | undefined)[]> {
    let left: string | undefined;
    let onSend = () => {};
    const services: Pick<Services, 'save' | 'send'> = {
      async save(packed) {
        left = packed;
        return true;
      },
      async send() {
        onSend();
        return isDelivered;
      },
    };
    const start = () => {
      const attempt = new Attempt(
        { run: 'run', activityId: '1', queue: 'main', attempt: 1, left },
        services as Services,
      );
      return { attempt, outbox: new Outbox(attempt, { number: 1, share: 1 }, publicKeyOf(privateKey)) };
    };
    const lost = start();
    lost.outbox.add(change('web1'));
    await new Promise<void>((resolve) => {
      onSend = () => resolve(lost.outbox.add(change('web2')));
    });
    await lost.outbox.close();
    await lost.attempt.save();

    const { outbox } = start();
    outbox.recoverRecords();
    const chunk = await outbox.close();
    assert.ok(chunk);
    const events: RunEvent[] = [];
    new Merge(privateKey, (event) => void events.push(event)).take(chunk, true);
    return events.map((event) => (event.type === 'applying' ? event.record?.host : event.type));
  }

  it('are reported by the next worker, unless they were sent', async () => {
    assert.deepEqual(await recovered(true), ['web2', 'applied']);
  });

  it('are kept if sending failed', async () => {
    assert.deepEqual(await recovered(false), ['web1', 'applied', 'web2', 'applied']);
  });
});
