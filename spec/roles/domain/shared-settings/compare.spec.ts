import assert from 'node:assert/strict';
import {
  BROKER_CONFIG,
  ENTITIES,
  HAPROXY,
  LEFTOVERS,
  type Part,
  type Status,
} from '../../../../roles/domain/role-parts.ts';
import { Comparison } from '../../../../roles/domain/shared-settings/compare.ts';
import type { SharedSetting, Side } from '../../../../roles/domain/shared-settings/model.ts';
import { knownHost } from '../../../known-host.ts';

const [a, b, c] = [knownHost('a'), knownHost('b'), knownHost('c')];
type Port = number | undefined;
/** By host. Other hosts are excluded from the run. */
type Run = Readonly<Record<string, Status>>;
const FULL: Run = { a: 'selected', b: 'selected' };

/** A port that any one of the parts changes. */
function side(deployed: Port, wanted: Port, parts: readonly Part[] = [HAPROXY]): Side<number> {
  return {
    program: 'program',
    parts,
    read: async () => ({ deployed, after: (isSelected) => (parts.some(isSelected) ? wanted : deployed) }),
  };
}

/** By default, hosts `a` and `b` need the same port, which changes from 1 to 2. @returns each cause with the missing parts */
async function conflicts(run: Run, overrides: Partial<SharedSetting> = {}): Promise<string> {
  const setting: SharedSetting = {
    name: 'port',
    otherwise: 'clients fail',
    between: { candidates: () => [[a, b]] },
    sides: [side(1, 2), side(1, 2)],
    agree: (first, second) => first === second,
    ...overrides,
  };
  const comparison = new Comparison(
    [setting],
    { brokers: [b, c], proxies: [a] },
    { group: () => [b, c], query: () => assert.fail() },
  );
  const found = await comparison.conflicts(({ name }) => run[name] ?? 'excluded');
  return found
    .flatMap(({ cause, missing }) => [cause, ...missing.map(({ host, part }) => `${host.name} ${part.role}`)])
    .join(', ');
}

describe('the comparison of a shared setting', () => {
  const neverRead: Side<number> = { ...side(1, 2), read: () => assert.fail('the host was contacted') };

  // With --start-at-task, it is uncertain whether the tasks of a role run.
  for (const [first, second, expected] of [
    ['selected', 'selected', ''],
    ['excluded', 'excluded', ''],
    ['selected', 'excluded', 'partial, b haproxy-build'],
    ['selected', 'uncertain', 'partial, b haproxy-build'],
    ['excluded', 'selected', 'partial, a haproxy-build'],
    ['uncertain', 'selected', 'partial, a haproxy-build'],
    ['uncertain', 'excluded', 'partial, a haproxy-build, b haproxy-build'],
    ['excluded', 'uncertain', 'partial, a haproxy-build, b haproxy-build'],
    ['uncertain', 'uncertain', 'partial, a haproxy-build, b haproxy-build'],
  ] as const)
    it(`${expected ? 'rejects' : 'accepts'} a change whose sides are ${first} and ${second}`, async () => {
      assert.equal(await conflicts({ a: first, b: second }), expected);
    });

  it('contacts no host in a full run, and no excluded host if the setting does not change', async () => {
    assert.equal(await conflicts(FULL, { sides: [neverRead, neverRead] }), '');
    for (const wanted of [1, undefined])
      assert.equal(await conflicts({ a: 'selected' }, { sides: [side(1, wanted), neverRead] }), '');
  });

  it('accepts a change of one side that the other side supports', async () => {
    assert.equal(await conflicts({ a: 'selected' }, { agree: () => true }), '');
  });

  it('accepts a disagreement with more than half of the related brokers, if a majority is enough', async () => {
    const majority: SharedSetting['majority'] = {
      counts: (port) => port === 2,
      total: async (hosts) => hosts.length,
    };
    assert.equal(await conflicts({ b: 'selected', c: 'selected' }, { majority }), '');
    assert.match(await conflicts({ b: 'selected' }, { majority }), /^partial/);
    const between: SharedSetting['between'] = {
      candidates: () => [[a, b]],
      holds: async ([, peer]) => peer !== c,
    };
    assert.equal(await conflicts({ b: 'selected' }, { majority, between }), '');
  });

  it('accepts a run if the sides disagree already', async () => {
    assert.equal(await conflicts({ a: 'selected' }, { sides: [side(1, 2), side(3, 2)] }), '');
  });

  it('rejects a first installation that disagrees with the deployed side', async () => {
    assert.match(await conflicts({ a: 'selected' }, { sides: [side(undefined, 2), side(1, 2)] }), /^partial/);
    assert.match(await conflicts({ b: 'selected' }, { sides: [side(1, 2), side(undefined, 2)] }), /^partial/);
  });

  it('reports contradicting variables, unless another check does', async () => {
    const sides = [side(1, 2), side(1, 1)] as const;
    assert.equal(await conflicts({ a: 'selected' }, { sides }), 'inventory');
    assert.equal(await conflicts({ a: 'selected' }, { sides, isValidatedElsewhere: true }), '');
  });

  it('compares only hosts that confirm their relation', async () => {
    for (const isRelated of [true, false]) {
      const between = { candidates: () => [[a, b] as const], holds: async () => isRelated };
      assert.equal((await conflicts({ a: 'selected' }, { between })) !== '', isRelated);
    }
  });

  it('rejects a change while a peer with the same deployed setting is unreachable', async () => {
    const withoutB = (given: Side<number>): Side<number> => ({
      ...given,
      read: async (host, ...rest) => (host === b ? undefined : given.read(host, ...rest)),
    });
    const [deployed, fresh] = [withoutB(side(1, 2)), withoutB(side(undefined, 2))];
    assert.equal(
      await conflicts({ a: 'selected', b: 'uncertain' }, { sides: [deployed, deployed] }),
      'unreachable',
    );
    assert.equal(await conflicts({ a: 'selected' }, { sides: [fresh, fresh] }), '');
    assert.equal(await conflicts({ a: 'selected' }, { sides: [side(1, 2), deployed] }), '');
  });

  it('notices that any broker changes a cluster-wide value', async () => {
    const sides = [side(1, 2), { ...side(1, 2), isClusterWide: true }] as const;
    assert.equal(await conflicts({ c: 'selected' }, { sides }), 'partial, a haproxy-build');
  });

  it('reads a value once for each host, or for each peer if it depends on the peer', async () => {
    for (const isPerPeer of [false, true]) {
      const peers: string[] = [];
      const read: Side<number>['read'] = (host, context, peer) => {
        peers.push(peer.name);
        return side(1, 2).read(host, context, peer);
      };
      await conflicts(
        { a: 'selected' },
        {
          between: {
            candidates: () => [
              [a, b],
              [a, c],
            ],
          },
          sides: [{ ...side(1, 2), isPerPeer, read }, side(1, 2)],
        },
      );
      assert.deepEqual(peers, isPerPeer ? ['b', 'c'] : ['b']);
    }
  });

  for (const [how, quantifier] of [
    ['alone', 'some'],
    ['together', 'every'],
  ] as const)
    it(`names the excluded roles that change the value ${how}, except for the cleanup`, async () => {
      const writers = [BROKER_CONFIG, ENTITIES, LEFTOVERS];
      const second: Side<number> = {
        program: 'broker',
        parts: [HAPROXY, ...writers],
        read: async () => ({ deployed: 1, after: (isSelected) => (writers[quantifier](isSelected) ? 2 : 1) }),
      };
      assert.equal(
        await conflicts({ a: 'selected' }, { sides: [side(1, 2), second] }),
        'partial, b rabbit-config, b rabbit-entities',
      );
    });
});
