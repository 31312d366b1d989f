import assert from 'node:assert/strict';
import { runsTable } from '../../lib/cli/commands/journal/runs.ts';
import type { RunSummary } from '../../lib/journal/list.ts';
import { EXIT } from '../../lib/model/results/exit-code.ts';

describe('the table of runs @ci', () => {
  const NONE = { ok: 0, changed: 0, unknown: 0, failed: 0, unreachable: 0, skipped: 0 };
  const resultOf = (check: boolean, exitCode?: number, counts: object = {}) => {
    const event = { type: 'recap', exitCode, hosts: { a: { ...NONE, ...counts }, b: NONE } };
    const start = { started: '2026-01-01T00:00:00Z', playbook: 'site.ts', check };
    const run = { id: 1, start, last: exitCode === undefined ? undefined : { at: 1000, event } };
    return runsTable([run as unknown as RunSummary])
      .split(/ {2,}/)
      .at(-1);
  };
  const cases: readonly (readonly [string, ...Parameters<typeof resultOf>])[] = [
    ['not finished: it is running or was killed', false],
    ['ok', false, EXIT.ok],
    ['ok, 2 changed', false, EXIT.ok, { changed: 2 }],
    ['ok, 2 would change, 1 unknown (check mode)', true, EXIT.ok, { changed: 2, unknown: 1 }],
    ['1 of 2 hosts failed', false, EXIT.failed, { failed: 1 }],
    ['interrupted, 1 of 2 hosts unreachable', false, EXIT.aborted, { unreachable: 1 }],
    ['stopped by a gate', false, EXIT.failed],
  ];
  for (const [expected, ...run] of cases)
    it(`says "${expected}"`, () => assert.equal(resultOf(...run), expected));
});
