import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { adHocReporter } from '../../lib/report/ad-hoc.ts';
import { withoutLiveView } from '../../lib/report/live/suspension.ts';
import type { ReporterOptions } from '../../lib/report/options.ts';
import { WaitingLine } from '../../lib/report/stream/waiting-line.ts';
import { FakeTerminal } from '../support/fake-terminal.ts';
import { NO_TASKS } from '../support/recorded-events.ts';

const ref = (host: string) => ({ id: `exec/${host}`, play: 'exec', role: 'tasks', host, task: 'uptime' });
const output = (host: string, line: string, stream: 'stdout' | 'stderr' = 'stdout'): RunEvent => ({
  type: 'output',
  stream,
  line,
  ...ref(host),
});
const failed = (host: string, code: number): RunEvent => ({
  type: 'task',
  ...ref(host),
  status: 'failed',
  changes: [],
  durationMs: 1,
  code,
  error: { kind: 'failed', what: `exit code ${code}` },
});
const none = { ...NO_TASKS, roundTrips: 1 };
const start: RunEvent = {
  type: 'run',
  playbook: 'exec',
  check: false,
  plays: [{ play: 'exec', hosts: ['web1', 'web10', 'db1'] }],
};
const recap: RunEvent = {
  type: 'recap',
  exitCode: 4,
  durationMs: 1200,
  hosts: { web1: { ...none, ok: 1 }, web10: { ...none, failed: 1 }, db1: { ...none, unreachable: 1 } },
};

describe('the output of ad hoc commands @ci', () => {
  async function shown(
    events: readonly RunEvent[],
    {
      isTTY = false,
      results = false,
      ...options
    }: Partial<ReporterOptions> & { isTTY?: boolean; results?: boolean } = {},
  ) {
    const stdout = new FakeTerminal({ isTTY });
    const stderr = new FakeTerminal({ isTTY });
    const reporter = adHocReporter(
      { stdout, stderr, verbosity: 0, diff: false, colour: false, ...options },
      results,
    );
    for (const event of events) reporter.onEvent(event);
    await reporter.end();
    return { stdout: stdout.text, stderr: stderr.text };
  }

  it('has the name of the host in front of each line, and all else on stderr', async () => {
    const unreachable = { kind: 'unreachable', what: 'no route to db1', next: 'check the address' } as const;
    const { stdout, stderr } = await shown([
      start,
      output('web1', 'up 3 days'),
      output('web1', ''),
      output('web10', 'no such file', 'stderr'),
      failed('web10', 3),
      { type: 'unreachable', host: 'db1', error: unreachable },
      recap,
    ]);
    assert.equal(stdout, 'web1  | up 3 days\nweb1  |\n');
    assert.equal(
      stderr,
      [
        'web10 | no such file',
        'web10 | failed: exit code 3',
        'db1   | unreachable: no route to db1',
        '  next: check the address',
        '3 hosts: 1 ok, 1 failed, 1 unreachable, 1.2 s',
        '  exit code 3: web10',
        '  unreachable: db1',
        '',
      ].join('\n'),
    );
  });

  it('names the hosts of an interrupted command', async () => {
    const hosts = { web1: none };
    const { stderr } = await shown([
      { ...recap, exitCode: 130, hosts, interrupted: [ref('web1')] } as RunEvent,
    ]);
    assert.equal(stderr, '1 host: 1 not finished, 1.2 s\n  interrupted on: web1\n');
  });

  it('lists at most 20 hosts with the same error', async () => {
    const names = Array.from({ length: 25 }, (_, i) => `h${i}`);
    const { stderr } = await shown([...names.map((name) => failed(name, 1)), recap]);
    assert.match(stderr, /exit code 1: h0, .*, h19 and 5 more\n/);
  });

  it('shows what changed, if the command changes something', async () => {
    const task = (host: string, status: 'ok' | 'changed'): RunEvent => ({
      type: 'task',
      ...ref(host),
      status,
      changes: status === 'ok' ? [] : [{ what: 'mode', from: '0644', to: '0600' }],
      durationMs: 1,
    });
    const end = (host: string): RunEvent => ({
      type: 'role-end',
      play: 'copy',
      role: 'tasks',
      host,
      ok: true,
    });
    const events = [task('a', 'changed'), task('a', 'ok'), task('b', 'ok'), end('b'), end('a')];
    const { stdout } = await shown(events, { results: true });
    assert.equal(stdout, 'a | changed: uptime (mode 0644 → 0600)\nb | unchanged\n');
  });

  it('shows diffs in check mode, and counts what would change', async () => {
    const changed: RunEvent = {
      type: 'task',
      ...ref('a'),
      status: 'would change',
      changes: [{ what: 'content' }],
      diff: '-old\n+new',
      durationMs: 1,
    };
    const hosts = { a: { ...none, changed: 1 } };
    const { stdout, stderr } = await shown(
      [{ ...start, check: true } as RunEvent, changed, { ...recap, hosts } as RunEvent],
      { results: true, diff: true },
    );
    assert.equal(stdout, 'a     | would change: uptime (content)\n-old\n+new\n');
    assert.equal(stderr, 'CHECK MODE: no changes will be made\n1 host: 1 would change, 1.2 s\n');
  });

  it('shows warnings, hosts that failed and hosts that were lost', async () => {
    const { stderr } = await shown([
      { type: 'warning', text: 'old format' },
      { type: 'warning', host: 'a', text: 'new host key' },
      { type: 'host-failed', play: 'exec', host: 'a', error: { kind: 'failed', what: 'no shell' } },
      {
        ...recap,
        exitCode: 4,
        hosts: { a: { ...none, failed: 1 }, b: none },
        interrupted: [ref('b')],
      } as RunEvent,
    ]);
    assert.deepEqual(stderr.split('\n'), [
      'warning: old format',
      'warning: a | new host key',
      'a | failed: no shell',
      '2 hosts: 1 failed, 1 not finished, 1.2 s',
      '  no shell: a',
      '  running when a host was lost: b',
      '',
    ]);
  });

  it('shows connections with -vv and scripts with -vvv', async () => {
    const events: readonly RunEvent[] = [
      { type: 'connected', host: 'a', durationMs: 52 },
      { type: 'script', host: 'a', script: 'id', code: 0, stdout: '', stderr: '' },
    ];
    const texts = await Promise.all(([1, 2, 3] as const).map((verbosity) => shown(events, { verbosity })));
    assert.deepEqual(
      texts.map(({ stderr }) => stderr),
      ['', 'a | connected (0.1 s)\n', 'a | connected (0.1 s)\nscript: a | exit 0\n    $ id\n'],
    );
  });

  it('can’t control the terminal, and cuts lines that are too long for one', async () => {
    const events = [output('a', `\u001b[2J\u0007x\tdone 10 %\rdone 100 %`), output('a', 'y'.repeat(5000))];
    const { stdout } = await shown(events, { isTTY: true });
    assert.equal(stdout, `a | done 100 %\na | ${'y'.repeat(4000)}… (1000 more characters)\n`);
    const piped = await shown(events);
    assert.equal(piped.stdout, `a | x\tdone 10 %done 100 %\na | ${'y'.repeat(5000)}\n`);
  });

  it('names the hosts that a terminal waits for', () => {
    const terminal = new FakeTerminal();
    let now = 0;
    const line = new WaitingLine(terminal, () => now);
    line.take(start);
    line.take(failed('web10', 1));
    now = 12_000;
    line.draw();
    assert.equal(terminal.text, '\r\u001b[Kwaiting for web1, db1 (12 s)');
    line.take(recap);
    line.clear();
    assert.equal(terminal.text, '\r\u001b[Kwaiting for web1, db1 (12 s)\r\u001b[K');
  });

  it('leaves the terminal to a question', async () => {
    const terminal = new FakeTerminal();
    const line = new WaitingLine(terminal, () => 0);
    line.take(start);
    line.draw();
    await withoutLiveView(async () => {
      terminal.write('Roll back? ');
      line.draw();
    });
    const asked = terminal.text;
    line.draw();
    line.end();
    assert.ok(asked.endsWith('\r\u001b[KRoll back? '), asked);
    assert.match(terminal.text.slice(asked.length), /waiting for/);
  });

  it('names at most three of them, in one line of the terminal', () => {
    const terminal = new FakeTerminal({ columns: 40 });
    const line = new WaitingLine(terminal, () => 0);
    line.draw();
    line.take({ ...start, plays: [{ play: 'exec', hosts: ['a', 'b', 'c', 'd', 'e'] }] } as RunEvent);
    line.draw();
    line.end();
    assert.equal(terminal.text, '\r\u001b[Kwaiting for a, b, c and 2 more (0 s)\r\u001b[K');
  });

  it('drops output when stdout is not read, instead of filling the memory', async () => {
    const stdout = new FakeTerminal({ isTTY: false });
    Object.defineProperty(stdout, 'writableLength', { value: 65 * 1024 * 1024 });
    const { stderr } = await shown([output('a', 'one'), output('a', 'two')], { stdout });
    assert.match(stderr, /2 lines are missing/);
    assert.equal(stdout.text, '');
  });
});

describe('uploads of an ad hoc command @ci', () => {
  it('have one bar for all hosts', () => {
    const stream = new PassThrough();
    const waiting = new WaitingLine(stream, () => 0);
    waiting.take({
      type: 'run',
      playbook: 'copy',
      check: false,
      plays: [{ play: 'copy', hosts: ['a', 'b'] }],
    });
    for (const [host, sent] of [
      ['a', 1e6],
      ['b', 2e6],
      ['a', 3e6],
    ] as const)
      waiting.take({
        type: 'output',
        id: host,
        play: 'copy',
        role: 'tasks',
        task: 'file',
        host,
        stream: 'stderr',
        line: '',
        transfer: { sent, total: 1e7 },
      });
    waiting.draw();
    assert.match(String(stream.read(stream.readableLength)), /\[#{5}-{15}\] 25 % of 20 MB, waiting for a, b/);
  });
});
