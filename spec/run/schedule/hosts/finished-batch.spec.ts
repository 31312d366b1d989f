import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Connection } from '../../../../lib/connection/connection.ts';
import { action, check, type Play, parseInventory, type RunOptions, run, sh } from '../../../../lib/index.ts';
import { APPLIES, rebasedLocal } from '../../../host/hosts.ts';
import { until } from '../../../support/polling.ts';

describe('the connections of finished batches @ci', () => {
  let folder: string;
  let cases = 0;
  /** The hosts of the open connections, and of all logins. */
  let open: Map<Connection, string>;
  let logins: string[];
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-batches-'));
    cases += 1;
    [open, logins] = [new Map(), []];
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Each host has its own leases. */
  const connectTo = (host: string) =>
    rebasedLocal('/run/lock', folder, `${APPLIES}-batches-${cases}-${host}`);
  const connect: NonNullable<RunOptions['connect']> = async ({ name }) => {
    const connection = connectTo(name);
    open.set(connection, name);
    logins.push(name);
    return {
      run: (...given) => connection.run(...given),
      close: () => connection.close().finally(() => open.delete(connection)),
    };
  };
  const inventory = parseInventory(`all: { hosts: { 'h[01:14]': } }`, 'hosts.yml');
  const probe = check({ that: 'it answers', probe: sh`true`, holds: ({ code }) => code === 0 || 'no' });
  const note = (host: string, word: string) =>
    action({ title: `note ${word}`, run: sh`printf %s ${word} >>${join(folder, host)}` });
  /** A failed login test would restore the login files of this machine. */
  const allow = ['lock-out' as const];
  const connected = () => [...new Set(open.values())].sort();
  /** Calls a function when the last batch has run its tasks. */
  const atEnd = (look: () => unknown) => ({
    name: 'look',
    at: ['after' as const],
    check: async () => {
      await look();
      return [];
    },
  });

  it('are closed, and opened again for a later play', async () => {
    let seen: string[] = [];
    // The next batch does not wait until they have ended.
    const gates = [
      atEnd(
        async () =>
          (seen = await until(
            async () => connected(),
            ({ length }) => length <= 2,
            20,
          )),
      ),
    ];
    const plays: Play[] = [
      { name: 'read', hosts: 'all', serial: 2, tasks: [probe], gates },
      { name: 'again', hosts: 'h01', tasks: [check({ that: 'again', probe: sh`:`, holds: () => true })] },
    ];
    const { exitCode, warnings, tasks } = await run({ plays }, { inventory, connect });
    assert.deepEqual([exitCode, warnings, tasks.length], [0, [], 15]);
    assert.deepEqual([seen, logins.length, connected()], [['h13', 'h14'], 15, []]);
  });

  it('stay open in a small play', async () => {
    const plays = ['one', 'two'].map((name) => ({ name, hosts: 'h0*', serial: 3, tasks: [probe] }));
    assert.equal((await run({ plays }, { inventory, connect })).exitCode, 0);
    assert.equal(logins.length, 9);
  });

  it('stay open if the host cannot keep the lease without them @full', async () => {
    let seen: string[] = [];
    const gates = [atEnd(() => (seen = connected()))];
    const plays: Play[] = [
      { name: 'change', hosts: 'all', allow, serial: 7, tasks: ({ name }) => [note(name, 'A')], gates },
    ];
    const withoutClaims: typeof connect = async (host, signal) => {
      const { run, close } = await connect(host, signal);
      const isRefused = (command: string) =>
        host.name === 'h01' &&
        Buffer.from(/printf %s (\S+)/.exec(command)?.[1] ?? '', 'base64').includes('"claim":');
      return { run: (command, options) => run(isRefused(command) ? 'exit 1' : command, options), close };
    };
    assert.equal((await run({ plays }, { inventory, connect: withoutClaims })).exitCode, 0);
    assert.deepEqual(seen.slice(0, 2), ['h01', 'h08']);
  });

  it('are closed on changed hosts, which no other run gets before this one has ended', async () => {
    const other = async () => {
      const plays = [{ name: 'other', hosts: 'h01', allow, tasks: [note('h01', 'B')] }];
      const { errors } = await run({ plays }, { inventory, connect: async ({ name }) => connectTo(name) });
      return errors.map(({ code }) => code);
    };
    let seen: unknown;
    const gates = [atEnd(async () => (seen = [connected(), await other()]))];
    const plays: Play[] = [
      { name: 'change', hosts: 'all', allow, serial: 2, tasks: ({ name }) => [note(name, 'A')], gates },
      { name: 'again', hosts: 'h02', allow, tasks: [note('h02', 'C')] },
    ];
    const { exitCode, warnings } = await run({ plays }, { inventory, connect });
    assert.deepEqual([exitCode, warnings, seen], [0, [], [['h13', 'h14'], ['locked']]]);
    assert.deepEqual(await other(), []);
    assert.deepEqual(
      ['h01', 'h02', 'h14'].map((host) => readFileSync(join(folder, host), 'utf8')),
      ['AB', 'AC', 'A'],
    );
  });
});
