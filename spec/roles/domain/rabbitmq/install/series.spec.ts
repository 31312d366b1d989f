import assert from 'node:assert/strict';
import type { GateContext, Vars } from '../../../../../lib/index.ts';
import { parsePlatform } from '../../../../../roles/domain/build/platform.ts';
import { erlangAfter } from '../../../../../roles/domain/rabbitmq/install/erlang.ts';
import { otherBroker } from '../../../../../roles/domain/rabbitmq/install/gate.ts';
import { type Wanted, wantedBroker } from '../../../../../roles/domain/rabbitmq/install/source.ts';
import { layoutFor } from '../../../../../roles/domain/rabbitmq/install/upstream-layout.ts';
import { NEWEST_KNOWN } from '../../../../../roles/domain/rabbitmq/versions/capabilities.ts';
import { pathProblem } from '../../../../../roles/domain/rabbitmq/versions/upgrade-path.ts';
import { choose } from '../../../../../roles/operations/rabbit-upgrade/offer.ts';
import { knownHost } from '../../../../known-host.ts';

const NAME = 'rabbitmq-server';
const BOOKWORM = 'platform|debian|12|x86_64|glibc 2.36||bookworm';
const SOURCE = { rabbit_source: { upstream: true, series: '4.4' } };
const WANTED: Wanted = {
  source: { kind: 'repositories', repositories: [], upstream: { series: '4.4' } },
  version: undefined,
};
const hostWith = (vars: Vars) => ({ ...knownHost('a', { vars }), vars: {} });
const planOf = (version: string) => `Inst ${NAME} (${version} repo [all])`;
const answering =
  (stdoutOf: (fact: string) => string): GateContext['query'] =>
  async (_, fact) =>
    new Map([['a', fact.parse({ code: 0, stdout: stdoutOf(fact.name), stderr: '' })]]);

describe('the release series of RabbitMQ', () => {
  it('limits the upstream repository, except in an upgrade to another series', () => {
    const series = (wanted: string, version?: string) =>
      layoutFor(parsePlatform(BOOKWORM), { series: wanted }, version).repositories.map((each) => each.series);
    assert.deepEqual(series('4.4'), ['27', '4.4']);
    assert.deepEqual(series('3.12'), ['26.2', '3.12']);
    assert.deepEqual(series('4.3', '4.4.1'), ['27', '4.4']);
  });

  it('must match rabbit_version, the installed version and the version that a host would get', async () => {
    assert.throws(
      () => wantedBroker(hostWith({ ...SOURCE, rabbit_version: '4.3.6' }), NAME),
      /series is 4\.4/,
    );
    assert.equal(otherBroker({ version: '4.4.1-1', from: 'package' }, WANTED), undefined);
    assert.match(String(otherBroker({ version: '4.3.6-1', from: 'package' }, WANTED)), /"4\.3", or upgrade/);
    const query = answering(() => planOf('3.10.8-1'));
    assert.match(String(await erlangAfter({ query }, hostWith(SOURCE), NAME, WANTED)), /no release of 4\.4/);
  });

  it('decides the default version of an upgrade', async () => {
    const query = answering(() => 'installed 4.3.6-1\n4.5.0-1\n4.4.1-1\n4.4.0-1');
    assert.equal((await choose({ query }, hostWith(SOURCE), NAME, undefined))?.next, '4.4.1-1');
  });

  it('has an upgrade path if it is the newest known series', () => {
    assert.equal(pathProblem('4.3.6', `${NEWEST_KNOWN}.1`), undefined);
    assert.match(String(pathProblem('4.2.5', '4.4.1')), /upgrade to 4\.3 first/);
  });
});
