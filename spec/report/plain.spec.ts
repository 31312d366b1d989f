import assert from 'node:assert/strict';
import type { RunEvent } from '../../lib/model/results/events.ts';
import {
  checkRun,
  convergedRun,
  failingRun,
  firstRun,
  interruptedRun,
  NO_TASKS,
  parallelRun,
  RECORDINGS,
  rescuedRun,
} from '../support/recorded-events.ts';
import { draw } from './draw.ts';

const ESCAPE = '\u001b';

async function drawLines(
  events: readonly RunEvent[],
  options: Parameters<typeof draw>[2] = {},
): Promise<string[]> {
  return (await draw('plain', events, { clock: () => 0, ...options })).split('\n');
}

function has(lines: readonly string[], line: string): void {
  assert(lines.includes(line), `no line ${JSON.stringify(line)} in\n${lines.join('\n')}`);
}

describe('plain @ci', () => {
  it('lists the auxiliary tasks of a dry run only with -v', async () => {
    const events = checkRun.map((event) => (event.type === 'task' ? { ...event, auxiliary: true } : event));
    const count = async (verbosity: 0 | 1) =>
      (await drawLines(events, { verbosity })).filter((line) => line.startsWith('~ change:')).length;
    assert.deepEqual([await count(0), (await count(1)) > 0], [0, true]);
  });

  it('counts the changes that only -v lists', async () => {
    const auxiliary = (run: readonly RunEvent[]) =>
      run.map((event) => (event.type === 'task' ? { ...event, auxiliary: true } : event));
    has(
      await drawLines(auxiliary(checkRun)),
      '1 host, 2 auxiliary (see -v), 1 unknown, 0.6 s, nothing was changed',
    );
    const events = auxiliary(firstRun);
    const note = 'note: the recap includes 5 changes that only a verbose log (-v) lists';
    has(await drawLines(events), note);
    assert(!(await drawLines(events, { verbosity: 1 })).includes(note));
    assert(!(await drawLines(firstRun)).some((line) => line.startsWith('note: the recap')));
  });

  it('prints the code of a warning', async () => {
    const warning = { type: 'warning', code: 'unknown-group', host: 'h', text: 'a' } as const;
    has(await drawLines([...checkRun, warning]), 'warning: h | a [unknown-group]');
  });

  it('prints a repeated warning of a dry run once', async () => {
    const warning = { type: 'warning', text: 'a' } as const;
    const lines = await drawLines([...checkRun, warning, warning, { ...warning, host: 'h' }]);
    assert.deepEqual(
      lines.filter((line) => line.startsWith('warning:')),
      ['warning: a', 'warning: h: a'],
    );
  });

  it('says that a gate does not hold, because its name states the opposite', async () => {
    const gate = {
      type: 'gate',
      play: 'p',
      gate: 'nothing is lost',
      moment: 'before',
      durationMs: 1,
    } as const;
    has(await drawLines([{ ...gate, reasons: ['a'] }]), 'stop: gate "nothing is lost" does not hold');
  });

  it('explains an error of many hosts only for the first ones', async () => {
    const hosts = Array.from({ length: 20 }, (_, index) => `h${index}`);
    const lines = await drawLines([
      { type: 'play', play: 'p', hosts },
      ...hosts.map((host) => {
        const what = `${host} refused the connection on 192.0.2.1:22`;
        return {
          type: 'unreachable',
          host,
          error: { kind: 'unreachable', what, next: 'start sshd' },
        } as const;
      }),
      {
        type: 'recap',
        exitCode: 4,
        durationMs: 1,
        hosts: Object.fromEntries(hosts.map((host) => [host, { ...NO_TASKS, unreachable: 1 }])),
      },
    ]);
    assert.equal(lines.filter((line) => line.includes('start sshd')).length, 3);
    assert.equal(lines.filter((line) => /^unreachable: h\d+ /.test(line)).length, 10);
    has(lines, '  20 hosts (h0, h1, h2, h3, h4, h5, h6, h7, h8, h9, h10, h11, h12, h13, h14,');
    has(lines, '    <host> refused the connection on <address>:22');
    assert.ok(lines.length < 35, lines.join('\n'));
  });

  it('shows the diff of a reason below its sentence', async () => {
    const reasons = ['f would be replaced\n-old\n+new'];
    const gate = {
      type: 'gate',
      play: 'p',
      gate: 'own files',
      moment: 'preflight',
      reasons,
      durationMs: 1,
    } as const;
    const lines = await drawLines([gate]);
    for (const line of ['  why: f would be replaced', '    -old', '    +new']) has(lines, line);
  });

  it('names the plays that run side by side, and counts the tasks of each', async () => {
    const lines = await drawLines(parallelRun);
    has(lines, 'PLAY RabbitMQ cluster (2 hosts), side by side with Sources');
    has(lines, 'hadoop001 | haproxy-build: 4 ok (0.0 s)');
    has(lines, 'Sources | hadoop001 | haproxy-build: 1 changed (0.0 s)');
  });

  it('prints the title of a play without tasks only with -v', async () => {
    const events: readonly RunEvent[] = [
      { type: 'play', play: 'idle', hosts: ['h'] },
      { type: 'play-end', play: 'idle' },
    ];
    assert.deepEqual((await drawLines(events)).filter(Boolean), []);
    has(await drawLines(events, { verbosity: 1 }), 'PLAY idle (1 host)');
  });

  it('omits the failure and the recap after a report of the outcome, unless other roles ran', async () => {
    const place = { play: 'p', role: 'status', host: 'h' };
    const output = async (role: string) =>
      (
        await drawLines([
          { type: 'play', play: 'p', hosts: ['h'] },
          { type: 'report', ...place, title: 'STATUS', text: 'broken', data: {}, isOutcome: true },
          ...failingRun.flatMap((event) =>
            event.type === 'task' && event.status === 'failed' ? { ...event, ...place, role } : [],
          ),
          ...failingRun.slice(-1),
        ])
      )
        .join('\n')
        .trim();
    assert.equal(await output('status'), 'PLAY p (1 host)\n\nSTATUS\nbroken');
    assert.match(await output('other'), /^failed: .*^RECAP$/ms);
  });

  it('prints once that a host is unreachable, also if several plays need it', async () => {
    const event = {
      type: 'unreachable',
      host: 'h1',
      error: { kind: 'unreachable', what: 'no route' },
    } as const;
    const lines = await drawLines([event, event, { ...event, host: 'h2' }]);
    assert.deepEqual(lines.filter(Boolean), ['unreachable: h1 — no route', 'unreachable: h2 — no route']);
  });

  it('counts ok tasks, with one line for each host and role', async () => {
    assert.deepEqual(await drawLines(convergedRun), [
      '',
      'PLAY RabbitMQ cluster (3 hosts)',
      'hadoop001 | erlang-cookie: 3 ok (0.0 s)',
      'hadoop002 | erlang-cookie: 3 ok (0.0 s)',
      'hadoop003 | erlang-cookie: 3 ok (0.0 s)',
      'hadoop001 | haproxy-build: 4 ok (0.0 s)',
      'hadoop002 | haproxy-build: 4 ok (0.0 s)',
      'hadoop003 | haproxy-build: 4 ok (0.0 s)',
      '',
      'RECAP',
      'host       ok  changed  unknown  failed  unreachable  skipped  round trips',
      'hadoop001   7        0        0       0            0        0            2',
      'hadoop002   7        0        0       0            0        0            2',
      'hadoop003   7        0        0       0            0        0            2',
      '',
      '3 hosts, nothing changed, 0.8 s',
      '',
    ]);
  });

  it('shows each change, and how long a role took', async () => {
    let now = 0;
    const lines = await drawLines(firstRun, { clock: () => (now += 100) });
    has(
      lines,
      'changed: hadoop001 | erlang-cookie | file /var/lib/rabbitmq/.erlang.cookie — mode 0600 → 0400, content (1.2 s)',
    );
    has(
      lines,
      'changed: hadoop001 | haproxy-build | link /usr/local/haproxy — target (empty) → /opt/haproxy-2.6.12',
    );
    has(lines, 'hadoop001 | erlang-cookie: 2 ok, 1 changed (1.0 s)');
    has(lines, 'warning: hadoop001 | accepted the new host key SHA256:pWq0');
    has(lines, '2 hosts, 5 changed, 44 s');
  });

  it('shows ok tasks and the output of applies with -v, their start and connections with -vv', async () => {
    const ok = 'ok: hadoop001 | erlang-cookie | user rabbitmq';
    const progress = 'hadoop001 | 100% unpacked';
    const quiet = await drawLines(firstRun);
    assert(!quiet.includes(ok) && !quiet.includes(progress));
    const verbose = await drawLines(firstRun, { verbosity: 1 });
    for (const line of [ok, progress, 'hadoop001 |   CC      src/cfgparse.o']) has(verbose, line);
    has(verbose, 'skipped: hadoop001 | haproxy-build | service haproxy — not a systemd host');
    const started = 'applying: hadoop001 | haproxy-build | source haproxy-2.6.12';
    assert(!verbose.includes(started));
    const all = await drawLines(firstRun, { verbosity: 2 });
    for (const line of [started, 'connected: hadoop001 (0.1 s)']) has(all, line);
  });

  it('shows in check mode what would change, what is unknown, and that nothing was changed', async () => {
    const lines = await drawLines(checkRun);
    has(lines, '~ change:  link /usr/local/haproxy — target → /opt/haproxy-2.6.12');
    has(
      lines,
      '? unknown: file /etc/haproxy/haproxy.cfg — "source haproxy-2.6.12" has to be applied first: haproxy: not found',
    );
    has(lines, 'RabbitMQ cluster on hadoop001');
    has(lines, 'haproxy-build:');
    has(lines, '1 host, 2 to change, 1 unknown, 0.6 s, nothing was changed');
    assert(!lines.some((line) => line.startsWith('changed:')));
  });

  it('shows what failed, why and what to do next, and repeats it at the end', async () => {
    const lines = await drawLines(failingRun);
    const at = lines.indexOf(
      'failed: hadoop002 | haproxy-build | source haproxy-2.6.12 — the apply ended with code 2',
    );
    assert.deepEqual(lines.slice(at + 1, at + 6), [
      '  at: host hadoop002, role haproxy-build, task "source haproxy-2.6.12"',
      '  why: src/ssl_sock.c:41:10: fatal error: openssl/ssl.h: No such file or directory',
      '       compilation terminated.',
      '       make: *** [Makefile:1013: src/ssl_sock.o] Error 1',
      '  next: add libssl-dev to haproxy_build_packages, then run again with --role haproxy-build',
    ]);
    has(lines, "failed: hadoop003 — can't tell the platform");
    has(lines, 'hadoop002 | haproxy-build: 1 failed, not finished (0.0 s)');
    has(lines, '  hadoop002: haproxy-build | source haproxy-2.6.12 — the apply ended with code 2');
  });

  it('shows the errors of ignored and rescued tasks', async () => {
    const lines = await drawLines(rescuedRun);
    const at = lines.indexOf(
      'ignored: hadoop002 | haproxy-build | source haproxy-2.6.12 — the apply ended with code 2',
    );
    assert.match(lines[at + 2] ?? '', /^ {2}why: src\/ssl_sock/);
    has(
      lines,
      'rescued: hadoop002 | haproxy-build | link /usr/local/haproxy — the change failed with exit code 1',
    );
    has(lines, 'hadoop002 | haproxy-build: 1 ok, 1 ignored, 1 rescued (0.0 s)');
    has(lines, '1 host, nothing changed, 1 ignored, 1 rescued, 0.9 s');
  });

  it('lists the tasks that were running when it was interrupted', async () => {
    const lines = await drawLines(interruptedRun);
    has(lines, 'interrupted; these tasks were running:');
    has(lines, '  hadoop001 | haproxy-build | source haproxy-2.6.12');
  });

  it('prints no colour unless it is switched on, whatever hosts print', async () => {
    for (const events of Object.values(RECORDINGS)) {
      assert(!(await draw('plain', events, { verbosity: 3, diff: true })).includes(ESCAPE));
    }
    const coloured = await draw('plain', firstRun, { diff: true, colour: true });
    assert(coloured.includes(`${ESCAPE}[33mchanged:${ESCAPE}[39m hadoop001`));
    assert(coloured.includes(`${ESCAPE}[32m+    daemon${ESCAPE}[39m`));
    assert(coloured.includes(`${ESCAPE}[31m-    maxconn 2000${ESCAPE}[39m`));
  });

  it('keeps each line one line and removes escape sequences of hosts', async () => {
    const at = { id: '1', play: 'p', role: 'r', host: 'h', task: 'file a\nRECAP' };
    const evil: RunEvent = {
      type: 'task',
      ...at,
      status: 'changed',
      changes: [{ what: 'mode', from: '\u001b]0;title\u0007x', to: `${'y'.repeat(80)}` }],
      durationMs: 0,
    };
    has(await drawLines([evil]), `changed: h | r | file a ⏎ RECAP — mode x → ${'y'.repeat(59)}…`);
  });

  it('shows reports in full, and gates that hold with -v', async () => {
    const gate = { type: 'gate', play: 'p', gate: 'one\ncluster', reasons: [], durationMs: 1 } as const;
    const report = { type: 'report', play: 'p', role: 'r', title: 'Status', data: null } as const;
    const events: readonly RunEvent[] = [
      { ...gate, moment: 'between' },
      { ...report, text: 'a\n\u001b[2Jb' },
    ];
    assert.deepEqual(await drawLines(events), ['', 'Status', 'a', 'b', '']);
    has(await drawLines(events, { verbosity: 1 }), 'holds: one ⏎ cluster (between)');
  });

  it('shows scripts and their raw answers with -vvv', async () => {
    const script = { type: 'script', host: 'h', as: 'app', script: 'id\nfalse', stderr: '' } as const;
    const events: readonly RunEvent[] = [
      { ...script, code: 1, stdout: 'uid=1\n' },
      { ...script, stdout: '' },
    ];
    assert.deepEqual(await drawLines(events, { verbosity: 2 }), ['']);
    assert.deepEqual(await drawLines(events, { verbosity: 3 }), [
      'script: h | as app | exit 1',
      '    $ id',
      '    $ false',
      '    > uid=1',
      '    >',
      'script: h | as app | did not end',
      '    $ id',
      '    $ false',
      '',
    ]);
  });

  it('counts all steps of a role together, and hides a role without tasks', async () => {
    const at = { play: 'p', role: 'r', host: 'h' };
    const step = (task: string): readonly RunEvent[] => [
      { type: 'role', ...at, tasks: [task] },
      { type: 'task', id: task, ...at, task, status: 'ok', changes: [], durationMs: 1 },
    ];
    const end: RunEvent = { type: 'role-end', ...at, ok: true };
    has(await drawLines([...step('a'), ...step('b'), end]), 'h | r: 2 ok (0.0 s)');
    const empty: readonly RunEvent[] = [{ type: 'role', ...at, tasks: [] }, end];
    assert.deepEqual(await drawLines(empty), ['']);
    has(await drawLines(empty, { verbosity: 1 }), 'h | r: 0 ok (0.0 s)');
  });

  it('shows a value that was removed, and a failed task without an error', async () => {
    const task = {
      type: 'task',
      id: '1',
      play: 'p',
      role: 'r',
      host: 'h',
      task: 't',
      durationMs: 1,
    } as const;
    const lines = await drawLines([
      { ...task, status: 'changed', changes: [{ what: 'owner', from: 'root' }] },
      { ...task, status: 'changed', changes: [{ what: 'block', from: 'old' }] },
      { ...task, status: 'failed', changes: [], reason: 'not possible' },
      { ...task, status: 'failed', changes: [] },
    ]);
    has(lines, 'changed: h | r | t — owner root → none');
    has(lines, 'changed: h | r | t — block old → new content');
    has(lines, 'failed: h | r | t — not possible');
    has(lines, 'failed: h | r | t — failed');
  });
});
