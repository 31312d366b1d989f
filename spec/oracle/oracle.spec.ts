import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { caseCount } from '../support/sample.ts';
import { Ansible, missingAnsible } from './ansible.ts';
import { unexplained } from './ask.ts';
import type { Case } from './case.ts';
import type { Difference } from './compare.ts';
import { deliberate } from './deliberate.ts';
import type { Kind } from './kinds/kind.ts';
import { kinds } from './kinds.ts';
import { seeded } from './random.ts';
import { shrink } from './shrink.ts';

/** The number of random cases of all kinds together; `npm run fuzz` asks more. */
const CASES = caseCount('TS_PLAY_ORACLE_CASES', 2_100);
/** With the same seed, the cases are the same. */
const SEED = Number(process.env['TS_PLAY_ORACLE_SEED'] ?? 1);
/** Cases that both programs work on at the same time. */
const AT_ONCE = 8;

/** So many equal answers show that a kind is supported. */
const INACTIVE = 50;

const active = kinds.filter((kind) => kind.active);

describe('the same answers as ansible-core @ci', function () {
  this.timeout(600_000);

  const seen = new Set<string>();
  let root = '';
  let ansibles: readonly Ansible[] = [];
  before(function () {
    const reason = missingAnsible();
    if (reason !== undefined) {
      console.log(`SKIPPED: no comparison with Ansible: ${reason}`);
      this.skip();
    }
    root = mkdtempSync(join(tmpdir(), 'ts-play-oracle-'));
    ansibles = [new Ansible(), new Ansible()];
  });
  after(() => {
    for (const ansible of ansibles) ansible.close();
    if (root !== '') rmSync(root, { recursive: true, force: true });
  });

  for (const kind of active) {
    const count = Math.ceil(CASES / active.length);
    it(`for ${count} random cases: ${kind.name}`, async () => {
      let next = 0;
      const failures: string[] = [];
      const work = async (ansible: Ansible) => {
        while (next < count && failures.length === 0) {
          const seed = SEED * 1_000_000 + next;
          next += 1;
          const question = kind.make(seeded(seed));
          const [first] = await unexplained(question, ansible, root, seen);
          if (first !== undefined) failures.push(await report(kind, seed, question, first, ansible));
        }
      };
      const workers = Array.from({ length: AT_ONCE }, (_, index) => ansibles[index % ansibles.length]);
      await Promise.all(workers.flatMap((ansible) => (ansible === undefined ? [] : [work(ansible)])));
      assert.equal(failures[0], undefined, failures[0]);
    });
  }

  it('except for deliberate differences, all of which occur @full', () => {
    assert.deepEqual(
      deliberate.map(({ title }) => title).filter((title) => !seen.has(title)),
      [],
    );
  });

  for (const kind of kinds.filter((each) => !each.active)) {
    it(`not yet for ${kind.name}`, async () => {
      const [ansible] = ansibles;
      for (let seed = 0; ansible !== undefined && seed < INACTIVE; seed += 1) {
        const found = await unexplained(kind.make(seeded(seed)), ansible, root);
        if (found.length > 0) return;
      }
      assert.fail(`all answers are the same now: set active to true in spec/oracle/kinds for ${kind.name}`);
    });
  }

  /** The difference in a case as small as possible. */
  async function report(kind: Kind, seed: number, question: Case, found: Difference, ansible: Ansible) {
    const same = async (smaller: Case) => (await unexplained(smaller, ansible, root)).find(isLike(found));
    const small = await shrink(question, async (smaller) => (await same(smaller)) !== undefined);
    const { aspect, subject, ours, ansible: theirs } = (await same(small)) ?? found;
    return [
      `${kind.name}, seed ${seed}: different ${aspect} ${subject}`,
      `ts-play: ${JSON.stringify(ours)}`,
      `ansible: ${JSON.stringify(theirs)}`,
      ...Object.entries(small.files).map(([name, text]) => `--- ${name}\n${text}`),
      `-i ${small.sources.join(' -i ')}`,
      ...(small.extraVars ?? []).map((value) => `-e ${value}`),
      ...(small.patterns ?? []).map(({ pattern, limit }) => `${pattern}${limit ? ` --limit ${limit}` : ''}`),
    ].join('\n');
  }
});

/** The same aspect, and an error on the same side. */
function isLike({ aspect, ours, ansible }: Difference): (other: Difference) => boolean {
  const sides = (a: unknown, b: unknown) =>
    [a, b].map((each) => typeof each === 'object' && each !== null && 'error' in each).join();
  return (other) => other.aspect === aspect && sides(other.ours, other.ansible) === sides(ours, ansible);
}

describe('the comparison with ansible-core @ci', () => {
  it('has its deliberate differences in docs/reference/ansible-differences.md, with the reasons', () => {
    const page = readFileSync(join(packageRoot, 'docs/reference/ansible-differences.md'), 'utf8');
    const [, table = ''] =
      /## Inventories and patterns\n[\s\S]*?\| --- \| --- \|\n((?:\|.*\n)+)/.exec(page) ?? [];
    assert.deepEqual(
      table.trimEnd().split('\n'),
      deliberate.map(({ title, reason }) => `| ${title} | ${reason} |`),
    );
  });
});
