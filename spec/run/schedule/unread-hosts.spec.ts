import assert from 'node:assert/strict';
import {
  defineFact,
  definePlaybook,
  type Gate,
  PlayError,
  parseInventory,
  type RunEvent,
  run,
  sh,
} from '../../../lib/index.ts';

describe('a gate that fails without the answer of a host', () => {
  it("is followed by that host's error and its remedy", async () => {
    const fact = defineFact({ name: 'anything', script: sh`:`, parse: () => true });
    const gate: Gate = {
      name: 'it answers',
      check: async ({ query, playHosts }) => ((await query(playHosts, fact)).size > 0 ? [] : ['no answer']),
    };
    const events: RunEvent[] = [];
    await run(definePlaybook({ plays: [{ name: 'play', hosts: 'all', gates: [gate] }] }), {
      inventory: parseInventory('all: {hosts: {new: {}}}', 'hosts.yml'),
      connect: () =>
        Promise.reject(
          new PlayError({ kind: 'unreachable', what: 'unknown host key', next: 'add --accept-new' }),
        ),
      onEvent: (event) => void events.push(event),
    });
    assert.deepEqual(
      events.flatMap((event) => (event.type === 'warning' && event.host ? [event.host, event.text] : [])),
      ['new', 'unknown host key; add --accept-new'],
    );
  });
});
