import assert from 'node:assert/strict';
import { sh } from '../../../lib/index.ts';
import { askNotes, hostPaused, inject } from '../../../roles/proof/fault.ts';
import { limitsOf } from '../../../roles/proof/ledger/limits.ts';
import { SCENARIOS, scenarioNamed } from '../../../roles/proof/scenarios.ts';
import { inEveryShell } from '../../support/sandbox.ts';

describe('a fault', () => {
  it('is ended by its host after a time limit', () => {
    const script = inject({ on: 'n1', what: 'x', start: sh`touch 'a b'`, undo: sh`rm 'a b'` }, 20).reveal();
    assert.match(script, /--property=RuntimeMaxSec=21 /);
    assert.match(script, /ExecStopPost='\/bin\/sh \/run\/ts-play-prove\/undo'/);
    // The script that ends the fault exists before the fault starts.
    assert.ok(script.indexOf('>undo') < script.indexOf('systemd-run'));
  });

  it('is recorded with its times and the holder of the virtual address', () => {
    const notes = askNotes.parse({
      code: 0,
      stderr: '',
      stdout: 'began=1700000000123\nended=1700000020123\ntick=1 0\ntick=2 1\ntick=',
    });
    assert.deepEqual(notes, {
      began: 1700000000123,
      ended: 1700000020123,
      ticks: [
        { at: 1, held: false },
        { at: 2, held: true },
      ],
    });
    assert.deepEqual(askNotes.parse({ code: 0, stdout: '', stderr: '' }), {
      began: undefined,
      ended: undefined,
      ticks: [],
    });
  });
});

inEveryShell('the pause of a host', (box) => {
  const { start, undo } = hostPaused('n1');
  const FILTER = '/proc/sys/net/ipv4/conf/all/rp_filter';

  /** @returns the calls, the reverse path filter, and whether the fault counts as injected */
  async function after(script: typeof start) {
    const { stdout } = await box().run(sh`${script}
cat ${FILTER}; ls began`);
    const calls = box().calls();
    return [...calls.map((call) => call.join(' ')), ...stdout.trim().split('\n')];
  }
  const signals = (name: string) =>
    ['rabbitmq-server', 'epmd', 'haproxy', 'keepalived'].map(
      (unit) => `systemctl kill --signal=${name} ${unit}`,
    );

  beforeEach(async () => {
    box().rebase('/proc/sys/net/');
    box().standIn('systemctl', 'exit 1');
    await box().run(sh`mkdir -p /proc/sys/net/ipv4/conf/all; echo 2 >${FILTER}; touch began`);
  });

  it('stops the services and all packets, and restores both', async () => {
    box().standIn('ip');
    assert.deepEqual(await after(start), [
      ...signals('STOP'),
      ...['ip rule add pref 1 blackhole', 'ip -6 rule add pref 1 blackhole', '1', 'began'],
    ]);
    assert.deepEqual(await after(undo), [
      ...['ip -4 rule del pref 1 blackhole', 'ip -6 rule del pref 1 blackhole'],
      ...[...signals('CONT'), '2', 'began'],
    ]);
  });

  it('does not count as a fault if the packets cannot be dropped', async () => {
    box().standIn('ip', 'exit 2');
    assert.ok(!(await after(start)).includes('began'));
    assert.deepEqual((await after(undo)).slice(2), [...signals('CONT'), '2']);
  });
});

describe('the scenarios', () => {
  it('have time limits that depend on rabbit_failover, unless max_delay replaces them', () => {
    const limits = (name: string) => [
      limitsOf(scenarioNamed(name), undefined, true),
      limitsOf(scenarioNamed(name), undefined, false),
      limitsOf(scenarioNamed(name), 9, false),
    ];
    for (const name of ['pause-host', 'pause-host-briefly'])
      assert.deepEqual(limits(name), [{ maxWaitAfter: 5000 }, {}, { maxDelay: 9000, maxWaitAfter: 9000 }]);
    assert.deepEqual(limits('minority-partition'), [{ maxDelay: 20_000 }, {}, { maxDelay: 9000 }]);
    assert.deepEqual(limits('scale'), [{ maxDelay: 5000 }, { maxDelay: 5000 }, { maxDelay: 9000 }]);
  });

  it('include all that a proof needs, the control first', () => {
    const names = SCENARIOS.map(({ name }) => name);
    for (const name of [
      'control',
      'kill-leader',
      'freeze-node',
      'kill-haproxy',
      'stop-keepalived',
      'kill-keepalived',
      'cut-link',
      'pause-host',
      'pause-host-briefly',
      'minority-partition',
      'asymmetric-partition',
      'rolling-restart',
      'scale',
      'stop-start',
      'reload-haproxy',
    ]) {
      assert.ok(names.includes(name), name);
    }
    assert.equal(names[0], 'control');
  });
});
