import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { candidateCookies, chooseCookie } from '../../../roles/erlang-cookie/choose.ts';
import { down, known, running } from '../domain/rabbitmq/nodes.ts';

/** Chooses from the cookies of hosts in the inventory's order. */
const chosen = (cookies: Readonly<Record<string, string | undefined>>, seed = 'a') =>
  chooseCookie(
    Object.entries(cookies).map(([host, cookie]) => ({ host, cookie: cookie ? secret(cookie) : undefined })),
    seed,
  ).reveal();

describe('the choice of the cookie', () => {
  it('prefers the given host if all cookies differ', () => {
    assert.equal(chosen({ a: 'A', b: 'B', c: 'C' }), 'A');
    assert.equal(chosen({ a: 'A', b: 'B', c: 'C' }, 'c'), 'C');
    assert.equal(chosen({ b: 'B', a: 'A' }), 'A');
  });

  it('takes the most frequent cookie, even if the preferred host has another one', () => {
    assert.equal(chosen({ a: 'A', b: 'B', c: 'B' }), 'B');
    assert.equal(chosen({ a: undefined, b: 'B', c: 'B' }), 'B');
    assert.equal(chosen({ a: 'A', b: 'A', c: 'B', d: 'B' }), 'A');
  });

  it('takes the first cookie if the preferred host does not answer or has none', () => {
    assert.equal(chosen({ b: 'B', c: 'C' }), 'B');
    assert.equal(chosen({ a: undefined, b: undefined, c: 'C' }), 'C');
    // When the preferred host answers again, its cookie is the different one.
    assert.equal(chosen({ a: 'A', b: 'B', c: 'B' }), 'B');
  });

  it('creates a cookie with 256 bits if no host has one', () => {
    const made = chosen({ a: undefined, b: undefined });
    assert.match(made, /^[0-9A-F]{64}$/);
    assert.notEqual(chosen({ a: undefined }), made);
  });

  it("creates no cookie while the preferred host, which may have the cluster's, does not answer", () => {
    assert.throws(
      () => chosen({ b: undefined, c: undefined }),
      /a, whose cookie has priority, does not answer/,
    );
    assert.throws(() => chosen({}), /a, whose cookie has priority, does not answer/);
  });
});

describe('the cookies to choose from', () => {
  const [a, b] = ['rabbit@a', 'rabbit@b'];
  /** The hosts whose cookies count. The cookie of a host is its name, unless `cookies` has another one. */
  const voting = (
    nodes: Readonly<Record<string, Snapshot>>,
    seed?: string,
    vars: Readonly<Record<string, string>> = {},
    cookies: Readonly<Record<string, string>> = {},
  ) => {
    const names = Object.keys(nodes);
    const all = names.map((host) => ({ host, cookie: secret(cookies[host] ?? host) }));
    const hosts = names.map((name) => known(name, name, vars));
    return candidateCookies(all, new Map(Object.entries(nodes)), hosts, seed).map(({ host }) => host);
  };
  const blank = { a: running('a'), b: down('b', [], 0, false) };
  const queue = { queues: 1 };

  it('are those of all hosts if all are empty', () => {
    assert.deepEqual(voting({ ...blank, c: running('c') }), ['a', 'b', 'c']);
  });

  it('are only that of the host that has data, or may have data', () => {
    assert.deepEqual(voting({ ...blank, c: running('c', queue) }), ['c']);
    assert.deepEqual(voting({ ...blank, c: down('c', ['rabbit@c']) }), ['c']);
  });

  it('are those of all running members of a cluster', () => {
    const pair = { members: [a, b] };
    assert.deepEqual(voting({ c: running('c'), a: running('a', pair), b: running('b', pair) }), ['a', 'b']);
    assert.deepEqual(voting({ a: running('a', pair), b: down('b', [a, b]), c: running('c') }), ['a']);
  });

  it('include that of the host in erlang_cookie_seed', () => {
    assert.deepEqual(voting({ ...blank, c: running('c', queue) }, 'a'), ['a', 'c']);
  });

  it('are refused if several brokers have data and different cookies, unless rabbit_seed selects one', () => {
    const two = { a: running('a', queue), b: running('b'), c: running('c', { exchanges: 1 }) };
    assert.throws(() => voting(two), /a \(a standalone node with 1 queue\) and c \(.*1 exchange\)/);
    assert.deepEqual(voting(two, undefined, { rabbit_seed: 'c' }), ['c']);
    assert.deepEqual(voting(two, undefined, {}, { a: 'X', c: 'X' }), ['a']);
  });
});
