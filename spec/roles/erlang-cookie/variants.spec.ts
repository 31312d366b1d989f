import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { cookieSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/cookie.ts';
import { candidateCookies } from '../../../roles/erlang-cookie/choose.ts';
import { cookie, earlyCookie } from '../../../roles/erlang-cookie/cookie.ts';
import { erlangCookie } from '../../../roles/erlang-cookie/index.ts';
import { lintCookie } from '../../../roles/erlang-cookie/lint.ts';
import { reachesAllMembers } from '../../../roles/erlang-cookie/live-change.ts';
import { forgetReplaced, replacementTasks } from '../../../roles/erlang-cookie/replaced.ts';
import { sharedCookie } from '../../../roles/erlang-cookie/shared.ts';
import { statesOf } from '../../resources.ts';
import { assessed, scriptOf } from '../../support/decisions.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';
import { a, b, c } from '../domain/rabbitmq/views.ts';
import {
  argumentsOf,
  assertMatches,
  type Facts,
  first,
  hostsWith,
  lintInput,
  scene,
  summarize,
  taskNamed,
  titlesOf,
  UNREACHABLE,
} from '../scene.ts';

const WEAK = 'ABCDEFGHIJKLMNOPQRST';
const STRONG = 'Strong-0123456789abcdefgh';
const UNPACKAGED = { user: 'mq', home: '/home/mq', tools: '/opt/mq/sbin' };
const VALUE = 'value of the Erlang cookie';
const STATE = 'state of the broker';
const { definition } = erlangCookie;

function brokers(vars: object = {}, facts: Facts = {}) {
  return scene(hostsWith<Vars>(cookieSettings, [vars, vars, vars]), {
    [VALUE]: STRONG,
    [STATE]: (host) => running(host),
    ...facts,
  });
}

describe('the owner of the Erlang cookie', () => {
  const state = (access: string) => `access=${access}\nsha256=${secret(STRONG).fingerprint()}`;
  const tasksFor = (vars: object, unpackaged?: typeof UNPACKAGED) =>
    brokers(vars, { [STATE]: (host) => ({ ...running(host), foreign: unpackaged }) }).tasksOf(
      first(definition.steps),
    );

  it('is the account of an unmanaged broker, with any group', async () => {
    const tasks = await tasksFor({}, UNPACKAGED);
    assertMatches(titlesOf(tasks), /cookie \/home\/mq\/.erlang.cookie$/);
    assert.deepEqual(assessed(first(tasks), state('400 mq staff')).changes, []);
    assert.match(scriptOf(first(tasks), state('644 root staff')), /^chown mq \/home\/mq\/.erlang.cookie$/m);
  });

  it('is corrected, with the mode', async () => {
    const task = async (vars: object) => taskNamed(await tasksFor(vars), 'Erlang cookie');
    assert.equal(assessed(await task({}), state('640 root root')).changes.length, 1);
    assert.match(scriptOf(await task({}), state('640 root root')), /^chown rabbitmq:rabbitmq /m);
  });

  it("is root for root's copy, which is omitted if the broker uses that file", async () => {
    const { owner, group, mode } = argumentsOf(
      taskNamed(await tasksFor({ erlang_cookie_root: true }), 'file /root'),
    );
    assert.deepEqual([owner, group, mode], ['root', 'root', '0400']);
    assertMatches(
      titlesOf(await tasksFor({ erlang_cookie_root: true }, { ...UNPACKAGED, home: '/root' })),
      /^Erlang cookie/,
    );
  });
});

describe('a generated Erlang cookie', () => {
  it('replaces a weak cookie only if the inventory sets none', async () => {
    const cases = [
      [{}, true],
      [{ erlang_cookie: WEAK }, false],
      [{ erlang_cookie_seed: 'b' }, true],
    ] as const;
    for (const [vars, expected] of cases) {
      const shared = await sharedCookie(brokers(vars, { [VALUE]: WEAK }).context);
      assert.deepEqual([shared.isNew, shared.cookie.reveal() !== WEAK], [expected, expected]);
    }
  });

  it('leaves a weak cookie that a member would keep', async () => {
    const cases: readonly Facts[] = [
      { [STATE]: (host) => (host === 'c' ? UNREACHABLE : running(host, { members: [a, b, c] })) },
      { "whether the broker's environment overrides its key file": (host) => host === 'b' },
    ];
    for (const facts of cases)
      assert.equal(
        (await sharedCookie(brokers({}, { [VALUE]: WEAK, ...facts }).context)).cookie.reveal(),
        WEAK,
      );
  });

  it('is new if no host has a cookie', async () => {
    const isNew = async (value: string) =>
      (await sharedCookie(brokers({}, { [VALUE]: value }).context)).isNew;
    assert.deepEqual([await isNew(''), await isNew(STRONG)], [true, false]);
  });

  it('shows no hash, so that a plan equals its apply', () => {
    const want = { cookie: secret(STRONG), isNew: true };
    for (const task of [cookie(want), earlyCookie(want)])
      assert.deepEqual(assessed(task, '').changes, [{ what: 'cookie', from: 'none', to: 'new' }]);
    assert.deepEqual(statesOf(earlyCookie(want)), statesOf(cookie(want)));
  });

  it('must reach every member, unless a member has the cookie already', async () => {
    const reasons = (vars: object, value: Facts[string]) =>
      reachesAllMembers.check(
        brokers(vars, {
          [VALUE]: value,
          [STATE]: (host) => (host === 'c' ? UNREACHABLE : running(host, { members: [a, b, c] })),
        }).gate,
      );
    assertMatches(await reasons({ erlang_cookie: STRONG }, WEAK), /would not reach rabbit@c/);
    assertMatches(await reasons({ erlang_cookie: STRONG }, STRONG));
    assertMatches(await reasons({}, WEAK));
    assertMatches(await reasons({ erlang_cookie: STRONG }, (host) => (host === 'b' ? STRONG : WEAK)));
    assert.ok(definition.gates?.includes(reachesAllMembers) && reachesAllMembers.at?.includes('preflight'));
  });
});

describe('the cookies of unlike hosts', () => {
  it('are linted and validated one by one', () => {
    const hosts = hostsWith<Vars>(cookieSettings, [
      { erlang_cookie_seed: 'c' },
      { erlang_cookie: WEAK },
      { erlang_cookie: STRONG },
    ]);
    assert.deepEqual(summarize(lintCookie(lintInput(hosts)[0])), ['warning cookie-weak erlang_cookie b']);
    assert.doesNotThrow(() => definition.validate?.(hosts, { playHosts: hosts, group: () => [] }));
  });

  it('conflict only if two brokers with data have one, and no seed is set', () => {
    const nodes = new Map(['a', 'b'].map((host) => [host, running(host, { queues: 1 })]));
    const candidates = (own: string | undefined, seed?: string) =>
      candidateCookies(
        [
          { host: 'a', cookie: own ? secret(own) : undefined },
          { host: 'b', cookie: secret(STRONG) },
        ],
        nodes,
        brokers().context.hosts,
        seed,
      )
        .map(({ host }) => host)
        .join();
    assert.throws(() => candidates(WEAK), { kind: 'failed' });
    assert.deepEqual([candidates(WEAK, 'b'), candidates(undefined)], ['a,b', 'a,b']);
  });
});

describe('the replaced host of a cluster on Khepri', () => {
  function memberOf(host: string, members: string[]): Snapshot {
    const node = running(host, { members, up: [a, b] });
    return { ...node, disk: { ...node.disk, khepri: true } };
  }

  it('is forgotten through a running member, in turn with the joins', async () => {
    const tasksOf = await replacementTasks(
      brokers({}, { [STATE]: (host) => (host === 'c' ? running('c') : memberOf(host, [a, b, c])) }).context,
    );
    assert.deepEqual(
      tasksOf('c').map(({ options }) => `${options.on} ${options.oneAtATime}`),
      ['a rabbit-join', 'a rabbit-join'],
    );
    assert.deepEqual([tasksOf('a'), tasksOf('unreachable')], [[], []]);
  });

  it('is not forgotten by half of the members, by a stopped member, or if it never was a member', () => {
    for (const other of [memberOf('a', [a, b, c, 'rabbit@d']), down('a', [a, b, c]), memberOf('a', [a, b])])
      assert.deepEqual(
        forgetReplaced(
          'c',
          new Map([
            ['a', other],
            ['c', running('c')],
          ]),
        ),
        [],
      );
  });
});
