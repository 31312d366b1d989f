import assert from 'node:assert/strict';
import { execWork } from '../../lib/adhoc/exec.ts';
import { connectLocal } from '../../lib/connection/local.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import { ScriptedHost } from '../../lib/testing/scripted-host.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { sh } from '../../lib/util/sh.ts';
import { inventoryOf, runWork } from './site.ts';

describe('ad hoc commands @ci', () => {
  const command = execWork({ title: 'hello', script: sh`hello` });

  it('need one round trip for each host', async () => {
    const hosts = new Map<string, ScriptedHost>();
    const { result, lines } = await runWork(command, {
      inventory: inventoryOf(['h1', 'h2']),
      connect: async ({ name }) => {
        const host = new ScriptedHost(() => `I am ${name}\n\nbye\n`);
        hosts.set(name, host);
        return host;
      },
    });
    assert.equal(result.exitCode, 0);
    assert.deepEqual(lines, ['h1 I am h1', 'h1 ', 'h1 bye', 'h2 I am h2', 'h2 ', 'h2 bye']);
    for (const host of hosts.values()) assert.deepEqual([host.batches.length, host.closed], [1, true]);
  });

  it('report the exit code of each host, and hosts that are unreachable', async () => {
    const { result, events } = await runWork(command, {
      inventory: inventoryOf(['good', 'bad', 'gone', 'killed', 'slow']),
      connect: async ({ name }) => {
        if (name === 'gone') throw new PlayError({ kind: 'unreachable', what: 'no route' });
        return new ScriptedHost(() =>
          name === 'killed' ? 'DIE' : name === 'slow' ? 'HANG' : { code: name === 'bad' ? 3 : 0 },
        );
      },
    });
    assert.equal(result.exitCode, 4);
    const ended = events.flatMap((event) =>
      event.type === 'task' ? [[event.host, event.status, event.code, event.error?.what]] : [],
    );
    assert.deepEqual(ended.sort(), [
      ['bad', 'failed', 3, 'exit code 3'],
      ['good', 'ok', 0, undefined],
      ['killed', 'failed', undefined, 'the shell on the host was killed'],
      ['slow', 'failed', undefined, 'timed out after 1728000 s'],
    ]);
    assert.deepEqual(
      Object.entries(result.hosts).map(([name, { ok, failed, unreachable }]) => [
        name,
        ok,
        failed,
        unreachable,
      ]),
      [
        ['good', 1, 0, 0],
        ['bad', 0, 1, 0],
        ['gone', 0, 0, 1],
        ['killed', 0, 1, 0],
        ['slow', 0, 1, 0],
      ],
    );
  });

  it('begin on each host as soon as it is connected', async () => {
    let connectSlow = () => {};
    const slow = new Promise<void>((resolve) => {
      connectSlow = resolve;
    });
    const { lines } = await runWork(command, {
      inventory: inventoryOf(['slow', 'fast']),
      connect: async ({ name }) => {
        if (name === 'slow') await slow;
        return new ScriptedHost(() => 'hello\n');
      },
      // If `fast` waited for `slow`, this would never be called.
      onEvent: (event) => {
        if (event.type === 'output' && event.host === 'fast') connectSlow();
      },
    });
    assert.deepEqual(lines, ['fast hello', 'slow hello']);
  });

  it('work on as many hosts at the same time as --forks allows', async () => {
    let open = 0;
    let most = 0;
    await runWork(command, {
      inventory: inventoryOf(['h1', 'h2', 'h3', 'h4', 'h5']),
      forks: 2,
      connect: async () => {
        open += 1;
        most = Math.max(most, open);
        return new ScriptedHost(async () => {
          await new Promise((resolve) => setTimeout(resolve, 5));
          open -= 1;
          return '';
        });
      },
    });
    assert.equal(most, 2);
  });

  it('show no secret of the command', async () => {
    const { events } = await runWork(
      execWork({
        title: 'login',
        script: sh`echo ${secret('hunter22')}; echo ${secret('hunter22')} >&2; exit 1`,
      }),
      { inventory: inventoryOf(['h1']), connect: async () => connectLocal(), scripts: true },
    );
    assert.doesNotMatch(JSON.stringify(events), /hunter22/);
    assert.match(JSON.stringify(events), /\*\*\*/);
  });

  it('read no secret of the inventory that they don’t use, and hide those in plain text', async () => {
    const inventory = parseInventory(
      'all: { hosts: { h1: { a: !secret hunter22, b: !secret-env NO_SUCH_SECRET } } }',
      'hosts.yml',
    );
    const { result, lines } = await runWork(execWork({ title: 'show', script: sh`echo I am hunter22` }), {
      inventory,
      connect: async () => connectLocal(),
    });
    assert.deepEqual([result.exitCode, lines], [0, ['h1 I am ***']]);
  });

  it('end on the host when they are interrupted', async () => {
    const interrupt = new AbortController();
    const { result, lines } = await runWork(
      execWork({ title: 'sleep', script: sh`trap 'echo ended; exit 1' TERM; echo begun; sleep 30 & wait` }),
      {
        inventory: inventoryOf(['h1']),
        connect: async () => connectLocal(),
        signal: interrupt.signal,
        onEvent: (event) => {
          if (event.type === 'output' && event.line === 'begun') interrupt.abort(new Error('interrupted'));
        },
      },
    );
    assert.equal(result.exitCode, 130);
    assert.equal(lines[0], 'h1 begun');
    // The shell can report first that `sleep` was terminated.
    assert.ok(lines.includes('h1 ended'), lines.join());
    assert.deepEqual(
      result.interrupted.map(({ host, task }) => [host, task]),
      [['h1', 'sleep']],
    );
  });

  it('may print endlessly: only the lines pass through the memory', async () => {
    let count = 0;
    const interrupt = new AbortController();
    const { result } = await runWork(execWork({ title: 'yes', script: sh`yes 'one more line of output'` }), {
      inventory: inventoryOf(['h1']),
      connect: async () => connectLocal(),
      signal: interrupt.signal,
      onEvent: ({ type }) => {
        if (type === 'output') count += 1;
        if (count === 100_000) interrupt.abort(new Error('interrupted'));
      },
    });
    assert.equal(result.exitCode, 130);
  });

  it('run while an apply of another run is running, and block none', async () => {
    const { result } = await runWork(command, {
      inventory: inventoryOf(['h1']),
      connect: async () =>
        new ScriptedHost(({ code }, { parts }) => {
          // A batch with a record would begin with a check for other applies.
          assert.deepEqual([parts.length, code], [1, 'set -eu\nset +eu\nhello']);
          return '';
        }),
    });
    assert.equal(result.exitCode, 0);
  });
});
