import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

interface Tester {
  run(request: { mutant?: string; spec?: string }, timeoutMs: number): Promise<{ status: string }>;
  stop(): void;
}
interface Plan {
  isStatic: boolean;
  steps: { spec: string; titles?: string[] }[];
}
const load = <T>(name: string): Promise<T> => import(new URL(`./${name}.mjs`, import.meta.url).href);
const { judge } = await load<{
  judge(id: string, plan: Plan, testers: Record<string, Tester>): Promise<string>;
}>('judge');
const { planFor } = await load<{ planFor(mutant: object, all: object[], baseline: object[]): Plan }>(
  'related',
);
const worker = await load<{ Tester: new (wrapper: string[]) => Tester }>('tester');

/** A module that counts hits and switches mutants on, as instrumented code does. */
const PRODUCT = `export function isOn(id) {
  const hits = __stryker__.mutantCoverage.static;
  hits[id] = (hits[id] ?? 0) + 1;
  return __stryker__.activeMutant === id;
}
export const constant = isOn('static');`;
const LATE = `import { isOn } from './product.mjs';
const end = __stryker__.beginModule();
export const late = isOn('late');
end();`;
const SPEC = `import assert from 'node:assert';
import { constant, isOn } from './product.mjs';
let runs = 0;
before(() => assert(!isOn('hook')));
it('first', () => assert(++runs === 1 && !isOn('asserted') && !constant));
it('dependent', () => { isOn('dependent'); assert(runs === 1); });
it('imports', async () => assert(!(await import('./late.mjs')).late));
it('weak', () => { isOn('unasserted'); if (isOn('crash')) process.exit(1); });
it('waits', function (done) { if (isOn('slow')) this.timeout(1); else if (!isOn('hang')) done(); });`;

describe('the verdict on a mutant @ci', () => {
  const VERDICTS = {
    asserted: 'caught',
    hook: 'caught',
    static: 'caught',
    late: 'caught',
    unasserted: 'survived',
    unused: 'not reached',
    dependent: 'survived',
    slow: 'timed out or crashed',
    crash: 'timed out or crashed',
  };
  const file = 'lib/run/x.ts';
  const mutants = Object.keys(VERDICTS).map((id) => ({ id, file }));
  let directory = '';
  let baseline: object;

  function makeTester(): Tester {
    const tester = new worker.Tester([]);
    return {
      run: (request, timeoutMs) => tester.run({ ...request, spec: join(directory, 'spec.mjs') }, timeoutMs),
      stop: () => tester.stop(),
    };
  }
  const testers = { shared: makeTester(), isolated: makeTester() };

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-mutation-'));
    writeFileSync(join(directory, 'product.mjs'), PRODUCT);
    writeFileSync(join(directory, 'spec.mjs'), SPEC);
    writeFileSync(join(directory, 'late.mjs'), LATE);
    baseline = { spec: 'spec/run/x.spec.ts', imports: [file], ...(await testers.shared.run({}, 120_000)) };
  });
  after(() => {
    testers.shared.stop();
    rmSync(directory, { recursive: true });
  });

  for (const [id, verdict] of Object.entries(VERDICTS))
    it(`is "${verdict}" for the mutant "${id}"`, async () =>
      assert.equal(await judge(id, planFor({ id, file }, mutants, [baseline]), testers), verdict));

  it('does not treat a hanging spec as failed', async () =>
    assert.equal((await testers.shared.run({ mutant: 'hang' }, 1)).status, 'aborted'));

  it('does not trust a spec that also fails without the mutant', async () => {
    const broken = { run: async () => ({ status: 'failed' }), stop() {} };
    assert.equal(
      await judge('x', { isStatic: false, steps: [{ spec: 'x' }] }, { shared: broken, isolated: broken }),
      'unstable spec',
    );
  });

  it('comes from the tests that reach the mutant, with the cheapest spec first', () => {
    const { steps } = planFor({ id: 'asserted', file }, mutants, [
      { ...baseline, spec: 'spec/run/slow.spec.ts', ms: Infinity },
      baseline,
    ]);
    assert.deepEqual(
      steps.map(({ spec, titles }) => `${spec} ${titles}`),
      ['spec/run/x.spec.ts first', 'spec/run/slow.spec.ts first'],
    );
  });
});
