import assert from 'node:assert/strict';
import { ledgerOf } from '../../../roles/proof/ledger/ledger.ts';
import { renderPage } from '../../../roles/proof/ledger/page.ts';
import type { RunRecord } from '../../../roles/proof/ledger/record.ts';
import { renderLedger } from '../../../roles/proof/ledger/render.ts';
import { control, figures, queue, record } from './records.ts';

const names = ['control-1', 'kill-leader-1'];
const against = (...runs: readonly RunRecord[]) => ledgerOf(names, runs).against;

describe('the ledger', () => {
  it('is a proof when no message was lost and the control failed', () => {
    const ledger = ledgerOf(names, [control, record()]);
    assert.deepEqual(ledger.against, []);
    assert.match(renderLedger(ledger), /PROVEN: no confirmed message was lost/);
    assert.match(renderPage(ledger), /<b>Proven:<\/b>/);
  });

  it('lists repairs of the cluster, and is still a proof', () => {
    const helped = record({
      settled: { at: 99_000, reasons: [], helped: ['no broker runs on n3: start-cluster.ts was run'] },
    });
    const ledger = ledgerOf(names, [control, helped]);
    assert.deepEqual([ledger.against, ledger.rows.map((row) => row.helped)], [[], [0, 1]]);
    const repair = /kill-leader-1 did not recover by itself: no broker runs on n3: start-cluster\.ts was run/;
    assert.match(renderLedger(ledger), repair);
    assert.match(renderPage(ledger), repair);
  });

  it('is no proof when a message was lost', () => {
    const lossy = record({ figures: figures(queue(), queue({ kind: 'mirrored', lost: 3 })) });
    assert.deepEqual(against(control, lossy), [
      'kill-leader-1: 3 of 1000 confirmed messages of the mirrored queue were lost',
    ]);
    assert.match(renderLedger(ledgerOf(names, [control, lossy])), /^NOT PROVEN$/m);
    assert.match(renderPage(ledgerOf(names, [control, lossy])), /Not proven/);
  });

  it('is no proof when a message was later than the limit of its scenario', () => {
    const late = { figures: figures(queue({ delay: 5000 }), queue({ kind: 'retry', delay: 5100 })) };
    assert.deepEqual(against(control, record(late)), []);
    assert.deepEqual(against(control, record({ ...late, maxDelay: 5000 })), [
      'kill-leader-1: a message of the retry queue was 5.1 s late, and the limit is 5.0 s (see --max-delay)',
    ]);
    const [, row] = ledgerOf(names, [control, record(late)]).rows;
    assert.deepEqual([row?.delay, row?.retryDelay], [5000, 5100]);
  });

  it('is no proof when clients waited too long after the fault, whenever their wait began', () => {
    const waited = (from: number, to: number, kind = 'quorum') =>
      against(
        control,
        record({ maxWaitAfter: 5000, figures: figures(queue({ kind, waits: [{ from, to }] })) }),
      );
    assert.deepEqual(
      [waited(20_000, 45_000), waited(50_000, 55_000), waited(0, 105_000, 'fanout')],
      [[], [], []],
    );
    for (const from of [20_000, 40_000])
      assert.deepEqual(waited(from, 45_100), [
        'kill-leader-1: clients of the quorum queue waited 5.1 s after the fault had ended, and the limit is 5.0 s (see --max-delay)',
      ]);
    assert.match(waited(50_000, 56_000).join(), /waited 6.0 s/);
  });

  it('reports a blocked fanout exchange separately, and allows it one more minute', () => {
    const blocked = (to: number) =>
      record({
        maxDelay: 20_000,
        figures: figures(queue(), queue({ kind: 'fanout', outages: [{ from: 0, to }] })),
      });
    const ledger = ledgerOf(names, [control, blocked(80_000)]);
    assert.deepEqual(
      [ledger.against, ledger.rows[1]?.outage.max, ledger.rows[1]?.fanoutDelay],
      [[], 1000, 80_000],
    );
    assert.match(against(control, blocked(81_000)).join(), /fanout queue was 81.0 s late/);
    const asymmetric = { ...blocked(21_000), scenario: 'asymmetric-partition' };
    assert.match(
      ledgerOf(['asymmetric-partition-1'], [asymmetric]).against.join(),
      /fanout queue was 21.0 s late/,
    );
  });

  it('is no proof when the control did not fail', () => {
    const holds = record({
      scenario: 'control',
      figures: figures(queue(), queue({ kind: 'control-durable', control: true })),
    });
    assert.match(against(holds, record()).join('\n'), /the control did not fail/);
  });

  it('counts a control as failed that lost messages, or was unavailable for most of the fault', () => {
    const failed = (differs: Parameters<typeof queue>[0]) =>
      ledgerOf(
        ['control-1'],
        [record({ scenario: 'control', figures: figures(queue(), queue({ control: true, ...differs })) })],
      ).control[0]?.failed;
    assert.equal(failed({ lost: 1 }), true);
    assert.equal(failed({ outages: [{ from: 20_000, to: 33_000 }] }), true);
    assert.equal(failed({ outages: [{ from: 20_000, to: 30_000 }] }), false);
    // A control that never worked shows nothing.
    assert.equal(failed({ confirmed: 0, outages: [{ from: 0, to: 60_000 }] }), false);
  });

  const wrong: readonly (readonly [string, Partial<RunRecord>, RegExp])[] = [
    ['no message was confirmed', { figures: figures(queue({ confirmed: 0 })) }, /no message was confirmed/],
    ['a message was never sent', { figures: figures(queue({ unexpected: 2 })) }, /2 messages .* never sent/],
    [
      'the cluster did not settle',
      { settled: { at: null, reasons: ['n3 is down'], helped: [] } },
      /did not settle: n3 is down/,
    ],
    ['no host recorded a fault', { faults: [] }, /no host recorded a fault/],
    ['a playbook failed', { failures: ['x.ts ended with exit code 2'] }, /x\.ts ended with exit code 2/],
    [
      'two hosts had the address after the cluster had settled',
      {
        vip: {
          holdings: [{ from: 44_000, to: 46_000, holders: ['a', 'b'] }],
          gap: { from: 0, to: 0 },
          doubleMs: 2000,
          ticks: 9,
        },
      },
      /two hosts had the virtual IP for 1000 ms after the cluster had settled/,
    ],
  ];
  for (const [name, differs, words] of wrong) {
    it(`is no proof when ${name}`, () => assert.match(against(control, record(differs)).join('\n'), words));
  }

  it('is no proof when a run is missing', () => {
    assert.deepEqual(against(control), ['kill-leader-1 did not finish']);
  });

  it('allows the address on two hosts during the fault', () => {
    const vip = {
      holdings: [{ from: 21_000, to: 30_000, holders: ['a', 'b'] }],
      gap: { from: 0, to: 0 },
      doubleMs: 9000,
      ticks: 9,
    };
    assert.deepEqual(against(control, record({ vip })), []);
  });

  it('combines the runs of a scenario', () => {
    const longer = record({
      run: 2,
      settled: { at: 52_000, reasons: [], helped: [] },
      figures: figures(
        queue({ outages: [{ from: 0, to: 7000 }] }),
        queue({ kind: 'mirrored', duplicated: 4, outages: [{ from: 0, to: 3000 }] }),
      ),
    });
    const [row] = ledgerOf(['kill-leader-1', 'kill-leader-2'], [record(), longer]).rows;
    assert.equal(row?.runs, 2);
    assert.equal(row?.confirmed, 3000);
    assert.equal(row?.duplicated, 4);
    assert.deepEqual(row?.outage, { p50: 3000, max: 7000 });
    assert.equal(row?.settledAfter, 12_000);
  });

  it('is a page that loads no other files and escapes text', () => {
    const page = renderPage(ledgerOf(names, [control, record({ title: 'a <b> & "c"' })]));
    assert.doesNotMatch(page, /<script|<link|https?:\/\/|src=/);
    assert.match(page, /a &lt;b&gt; &amp; &quot;c&quot;/);
  });
});
