import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { lines } from '../../../../lib/index.ts';
import { differences } from '../../../../lib/testing/host-snapshot.ts';
import { packageRoot } from '../../../../lib/util/package.ts';
import { seeded } from '../../../oracle/random.ts';
import { caseCount } from '../../../support/sample.ts';
import { folder, PREPARE, RESET } from '../world.ts';
import type { Case, Difference, Kind } from './kind.ts';
import { kinds } from './kinds.ts';
import { Twins } from './twins.ts';

/** The least number of cases of all kinds together; `npm run fuzz` asks for more. */
const CASES = caseCount('TS_PLAY_TASK_CASES', 100);
const SEED = process.env['TS_PLAY_ORACLE_SEED'] ?? '1';
/** Numbers of cases, as in `7,12`: only these run. */
const ONLY = process.env['TS_PLAY_TASK_CASE']?.split(',').map(Number);
/** A kind gets at most so many further cases until both programs have made the same change once. */
const SPARE = 10;

/** Needs a lab with two hosts. */
export function compareWithAnsible(): void {
  describe("leave the same state as Ansible's modules", function () {
    this.timeout('30m');
    let twins: Twins;
    before(async () => {
      twins = await Twins.open();
      await twins.onBoth(PREPARE);
    });
    after(() => twins?.close());

    const total = kinds.reduce((sum, { weight }) => sum + weight, 0);
    for (const kind of kinds) {
      const count = Math.ceil((CASES * kind.weight) / total);
      it(`${kind.name}: ${count} cases of seed ${SEED}`, async () => {
        await twins.onBoth(lines(RESET, kind.setup));
        try {
          await compare(twins, kind, count);
        } finally {
          await twins.onBoth(lines(kind.reset, RESET));
        }
      });
    }

    it('except for the differences that the manual lists', () => {
      const page = readFileSync(`${packageRoot}/docs/reference/ansible-differences.md`, 'utf8');
      const titles = new Set(kinds.flatMap(({ deliberate = {} }) => Object.keys(deliberate)));
      assert.deepEqual(
        [...titles].filter((title) => !page.includes(`| ${title} |`)),
        [],
      );
    });
  });
}

async function compare(twins: Twins, kind: Kind, count: number): Promise<void> {
  const reports: string[] = [];
  const tally = { changed: 0, ok: 0, failed: 0, different: 0 };
  for (let number = 0; number < count + (tally.changed === 0 ? SPARE : 0); number += 1) {
    if (ONLY && !ONLY.includes(number)) continue;
    const seed = createHash('sha256').update(`${SEED} ${kind.name} ${number}`).digest().readUInt32BE();
    const sources = `${folder}/${seed}`;
    const each = kind.make(seeded(seed), sources);
    const outcome = await twins.play(kind, each, sources);
    const keys = differingKeys(outcome);
    const rules = Object.values(kind.deliberate ?? {});
    const open = keys.filter((key) => !rules.some((explains) => explains({ ...outcome, key })));
    if (open.length > 0) reports.push(`case ${number}: ${report(each, outcome, open)}`);
    tally[keys.length > 0 ? 'different' : outcome.ours.status] += 1;
  }
  console.log(`      ${kind.name}:`, tally);
  assert.ok(reports.length === 0, `${reports.length} cases differ\n${reports.join('\n\n')}`);
  assert.ok(ONLY || tally.changed > 0, 'in no case did both programs make the same change');
}

/** Ansible's `changed` is no judge: ours must say whether the state changed. */
function differingKeys({ before, ours, ansible }: Omit<Difference, 'key'>): readonly string[] {
  const from = (other: typeof before) =>
    differences(new Map(Object.entries(other)), new Map(Object.entries(ours.state)));
  const isTrue = ansible.status !== 'failed' && ours.status === (from(before).length > 0 ? 'changed' : 'ok');
  return [...(ours.status === ansible.status || isTrue ? [] : ['status']), ...from(ansible.state)];
}

function report(
  each: Case,
  { before, ours, ansible }: Omit<Difference, 'key'>,
  keys: readonly string[],
): string {
  const values = (key: string) =>
    [before, ours.state, ansible.state].map((state) => JSON.stringify(state[key]));
  return [
    String(lines(each.given, each.sources)),
    JSON.stringify(each.ansible),
    `ts-play: ${ours.status} ${ours.error}; Ansible: ${ansible.status} ${ansible.error}`,
    ...keys
      .filter((key) => key !== 'status')
      .map((key) => {
        const [old, own, other] = values(key);
        return `${key}: was ${old}, ts-play ${own}, Ansible ${other}`;
      }),
  ].join('\n');
}
