import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import type { Chunk, Part } from '../../../lib/extras/temporal/protocol.ts';
import { pack, publicKeyOf, unseal } from '../../../lib/extras/temporal/sealed.ts';
import { Attempt, type Checkpoint } from '../../../lib/extras/temporal/worker/attempt.ts';
import { Outbox } from '../../../lib/extras/temporal/worker/outbox.ts';
import type { Services } from '../../../lib/extras/temporal/worker/process/messages.ts';
import type { Loaded, OwnRun } from '../../../lib/extras/temporal/worker/project.ts';
import { reported } from '../../../lib/extras/temporal/worker/reported-part.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';

const KEY = generateKeyPairSync('x25519').privateKey;
const PART = { number: 1, share: 1, work: { hosts: ['h1', 'h2'] } } as unknown as Part;
const shown = (chunks: readonly (Chunk | undefined)[]) =>
  chunks
    .flatMap((chunk) => (chunk ? unseal(chunk, KEY).events : []))
    .map((event) => (event.type === 'warning' ? event.text : event.type));

/** @param isAway whether the server takes no events */
function attemptAfter(left: Partial<Checkpoint>, isAway = false) {
  const sent: Chunk[] = [];
  const worker = { save: async () => true, send: async (chunk: Chunk) => !isAway && sent.push(chunk) > 0 };
  const info = { run: 'r', activityId: 'a', queue: 'q', attempt: 2, left: pack(left) };
  return { sent, attempt: new Attempt(info, worker as unknown as Services) };
}

describe('output that a run on Temporal drops @ci', () => {
  /** The last attempt gives up before it needs a playbook. */
  async function givenUp(isSent: boolean, isAway = false) {
    const { sent, attempt } = attemptAfter({ attempts: 25, isSent }, isAway);
    const loaded = { ticket: { key: publicKeyOf(KEY) }, missing: [] } as unknown as Loaded;
    const run = { worker: 'w', withInputs: (_, work) => work() } as OwnRun;
    await assert.rejects(reported(run, loaded, PART, attempt), /25 workers were lost/);
    return { warnings: shown(sent), isSent: attempt.checkpoint.isSent };
  }

  it('is noted if the lost worker had not sent all events', async () => {
    const continues = 'a worker was lost or has left; w continues its hosts';
    const missing = 'output and diffs of h1, h2 that the lost worker had not sent are missing';
    assert.deepEqual(await givenUp(false), { warnings: [continues, missing], isSent: true });
    assert.deepEqual(await givenUp(true), { warnings: [continues], isSent: true });
    assert.deepEqual(await givenUp(true, true), { warnings: [], isSent: false });
  });

  it('is noted if the history has no room, and results stay', async () => {
    const outbox = new Outbox(attemptAfter({ bytes: 25_000_000 }).attempt, PART, publicKeyOf(KEY));
    const at = { id: 'a', play: 'p', role: 'r', host: 'h', task: 't' };
    const events: readonly RunEvent[] = [
      { type: 'output', ...at, stream: 'stdout', line: 'text' },
      { type: 'task', ...at, status: 'changed', changes: [], durationMs: 1 },
    ];
    for (const event of events) outbox.add(event);
    assert.match(
      shown([await outbox.close()]).join('|'),
      /^further diffs and output .* no room for them\|task$/,
    );
  });
});
