import assert from 'node:assert/strict';
import type { Gate, GateContext, Vars } from '../../../../../lib/index.ts';
import {
  restartable,
  unpackagedExpected,
} from '../../../../../roles/domain/rabbitmq/node/unpackaged-gates.ts';
import { knownHost } from '../../../../known-host.ts';

/** @param user of an unpackaged broker */
async function reasons(gate: Gate, user?: string, vars: Vars = {}): Promise<string> {
  const stdout = `node=rabbit@a\n${user ? `foreign-user=${user}\nforeign-tools=/srv/mq/sbin` : ''}`;
  const query: GateContext['query'] = async (hosts, fact) =>
    new Map(hosts.map(({ name }) => [name, fact.parse({ code: 0, stdout, stderr: '' })]));
  const context: unknown = { next: [knownHost('a', { vars })], query };
  return (await gate.check(context as GateContext)).join('\n');
}

describe('a broker that was started by hand from its own folder', () => {
  it('must be expected if an ordinary user runs it', async () => {
    assert.equal(await reasons(unpackagedExpected, 'root'), '');
    assert.match(await reasons(unpackagedExpected, 'mq'), /as mq from \/srv\/mq: .*rabbit_service: keep/);
    assert.equal(await reasons(unpackagedExpected, 'mq', { rabbit_service: 'keep' }), '');
  });

  it('is refused for what needs the service', async () => {
    assert.match(await reasons(unpackagedExpected, 'root', { rabbit_nofile: 4096 }), /remove rabbit_nofile/);
    assert.match(await reasons(restartable('b'), 'root'), /^b: .*use \/srv\/mq\/sbin\/rabbitmqctl/);
    assert.equal(await reasons(restartable()), '');
  });
});
