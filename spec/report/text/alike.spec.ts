import assert from 'node:assert/strict';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import { adHocReporter } from '../../../lib/report/ad-hoc.ts';
import { driftReporter } from '../../../lib/report/drift.ts';
import { summary } from '../../../lib/report/live/summary.ts';
import { painter } from '../../../lib/report/text/paint.ts';
import { Tracker } from '../../../lib/report/track.ts';
import { FakeTerminal } from '../../support/fake-terminal.ts';
import { NO_TASKS } from '../../support/recorded-events.ts';
import { draw } from '../draw.ts';

describe('the errors of many hosts @ci', () => {
  const hosts = Array.from({ length: 50 }, (_, index) => `h${index}`);
  const runWith = (event: (host: string, index: number) => RunEvent): readonly RunEvent[] => [
    { type: 'run', playbook: 'site', check: false, plays: [{ play: 'p', hosts }] },
    { type: 'play', play: 'p', hosts },
    ...hosts.map(event),
    { type: 'play-end', play: 'p' },
    {
      type: 'recap',
      exitCode: 4,
      durationMs: 1,
      hosts: Object.fromEntries(hosts.map((host) => [host, { ...NO_TASKS, unreachable: 1 }])),
    },
  ];
  const lost = runWith((host) => ({
    type: 'unreachable',
    host,
    error: { kind: 'unreachable', what: `no route to ${host}`, next: 'start sshd' },
  }));

  it('are explained three times in the summary of the live view, if they are the same', () => {
    const tracker = new Tracker();
    for (const event of lost) tracker.take(event, 0);
    const text = summary({ tracker, paint: painter(false), now: 0 }, { verbosity: 0, diff: false });
    assert.equal(text.match(/start sshd/g)?.length, 3);
    assert.match(text, /47 more hosts, unreachable for the same reasons\n\n50 hosts, 50 unreachable/);
  });

  async function shownBy(make: typeof driftReporter): Promise<string> {
    const terminal = new FakeTerminal({ isTTY: false });
    const reporter = make({ stdout: terminal, stderr: terminal, verbosity: 0, diff: false, colour: false });
    for (const event of lost) reporter.onEvent(event);
    await reporter.end();
    return terminal.text;
  }

  it('are explained three times by ad hoc commands, which name every host', async () => {
    const text = await shownBy(adHocReporter);
    assert.equal(text.match(/start sshd/g)?.length, 3);
    assert.equal(text.match(/no route to h/g)?.length, 50);
  });

  it('are explained once by drift, with all hosts', async () => {
    assert.match(
      await shownBy(driftReporter),
      /^✖ unreachable: no route to <host> \[50 hosts \(h0 to h49\)\]\n +next: start sshd\n\n50 hosts, 50 unreachable/,
    );
  });

  it("do not present one host's key as the key of all hosts in the recap", async () => {
    const recapOf = async (keyOf: (index: number) => string) => {
      const events = runWith((host, index) => ({
        type: 'unreachable',
        host,
        error: { kind: 'unreachable', what: 'unknown key', why: `10.0.0.${index} presents ${keyOf(index)}` },
      }));
      return (await draw('plain', events)).split('RECAP')[1] ?? '';
    };
    assert.match(await recapOf((index) => `key${index}`), /why: 10.0.0.0 presents key0\s+\(this is for h0;/);
    assert.match(await recapOf(() => 'key'), /why: <address> presents key\s*$/);
  });

  it('are listed once in the log and once in the recap if several plays share a preflight gate', async () => {
    const events = runWith((play, index) => ({
      type: 'gate',
      play,
      gate: 'addresses',
      moment: 'preflight',
      reasons: index < 9 ? ['fault A'] : ['fault A', 'fault B'],
      durationMs: 1,
    }));
    const once = ['does not hold', 'fault A', 'does not hold', 'fault B'];
    assert.deepEqual((await draw('plain', events)).match(/does not hold|fault ./g), [...once, ...once]);
  });

  it('are explained again if a script fails for another reason', async () => {
    const failed = runWith((host, index) => ({
      type: 'host-failed',
      play: 'p',
      host,
      error: { kind: 'failed', what: 'exit code 1', why: index === 40 ? 'disk full' : 'no such file' },
    }));
    const [text = ''] = (await draw('plain', failed)).split('RECAP');
    assert.equal(text.match(/no such file/g)?.length, 3);
    assert.match(text, /disk full/);
  });
});
