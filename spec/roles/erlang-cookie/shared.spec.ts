import assert from 'node:assert/strict';
import type { StepContext } from '../../../lib/index.ts';
import { askBootedBroker, type Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/cookie.ts';
import { sharedCookie } from '../../../roles/erlang-cookie/shared.ts';
import { answer, context, down, known, running } from '../domain/rabbitmq/nodes.ts';

const WEAK = 'ABCDEFGHIJKLMNOPQRST';

async function outcome(stdout: string, queues: number, rest: Partial<StepContext<Vars>> = {}) {
  const hosts = ['a', 'b'].map((name) => ({
    ...known(name, name),
    vars: {} as Vars,
  }));
  const reply = (host: string, fact: string) =>
    fact.includes('cookie')
      ? { code: 0, stdout, stderr: '' }
      : answer(running(host, { queues: host === 'a' ? queues : 0 }));
  const made = context(
    hosts,
    {},
    {
      query: async (asked, fact) =>
        new Map(asked.map(({ name }) => [name, fact.parse(reply(name, fact.name))])),
      ...rest,
    },
  );
  if ((await sharedCookie(made.context)).cookie.reveal() !== stdout) return 'replaced';
  return made.warnings.join().includes('cookie is weak') ? 'warned' : 'kept';
}

describe('a weak Erlang cookie', () => {
  it('is replaced, also in a cluster with data', async () => {
    assert.equal(await outcome(WEAK, 0), 'replaced');
    assert.equal(await outcome(WEAK, 1), 'replaced');
    assert.equal(await outcome(`${WEAK}+4kQ`, 0), 'kept');
  });

  it('is judged after the boot of a broker that is still booting', async () => {
    const afterBoot = (booted: Snapshot) =>
      outcome(WEAK, 0, {
        async query(asked, fact) {
          const slow = fact.name === askBootedBroker.name ? booted : { ...down('b'), unit: 'activating' };
          const reply = (host: string) =>
            fact.name.includes('cookie')
              ? { code: 0, stdout: WEAK, stderr: '' }
              : answer(host === 'b' ? slow : running(host));
          return new Map(asked.map(({ name }) => [name, fact.parse(reply(name))]));
        },
      });
    assert.equal(await afterBoot(running('b')), 'replaced');
    assert.equal(await afterBoot(running('b', { members: ['rabbit@b', 'rabbit@unlisted'] })), 'warned');
    assert.equal(await afterBoot({ ...down('b'), unit: 'activating' }), 'warned');
  });

  it('stays in a limited run', async () => {
    const playHosts = ['a', 'b', 'c'].map((name) => known(name, name));
    assert.equal(await outcome(WEAK, 0, { playHosts }), 'warned');
  });
});
