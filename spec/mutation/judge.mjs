// @ts-check
// Decides whether the specs catch a mutant: a spec must fail with the mutant, and then pass without it.

/** @typedef {Pick<import('./tester.mjs').Tester, 'run' | 'stop'>} Tester */
/** @typedef {{ spec: string, titles?: readonly string[] | undefined, ms: number }} Step */
/** @typedef {'caught' | 'survived' | 'not reached' | 'timed out or crashed' | 'unstable spec'} Verdict */

const timeoutOf = (/** @type {Step} */ { ms }) => 45_000 + 5 * ms;

/**
 * @param {string} mutant its id
 * @param {{ isStatic: boolean, steps: readonly Step[] }} plan
 * @param {{ shared: Tester, isolated: Tester }} testers the isolated tester gets a new process for each mutant
 * @returns {Promise<Verdict>}
 */
export async function judge(mutant, { isStatic, steps }, { shared, isolated }) {
  if (steps.length === 0) return 'not reached';
  try {
    const verdict = await runSteps(mutant, steps, isStatic ? isolated : shared, isStatic);
    if (verdict !== 'unstable spec') return verdict;
    // A test may depend on an earlier test, or a mutant may have damaged the state of a module.
    const wholeSpecs = steps.map((step) => ({ ...step, titles: undefined }));
    return await runSteps(mutant, wholeSpecs, isolated, true);
  } finally {
    isolated.stop();
  }
}

/**
 * @param {string} mutant
 * @param {readonly Step[]} steps
 * @param {Tester} tester
 * @param {boolean} isIsolated whether the run without the mutant needs a new process too
 * @returns {Promise<Verdict>}
 */
async function runSteps(mutant, steps, tester, isIsolated) {
  for (const step of steps) {
    const request = { spec: step.spec, titles: step.titles };
    const { status } = await tester.run({ ...request, mutant }, timeoutOf(step));
    if (status === 'passed') continue;
    if (status === 'aborted') return 'timed out or crashed';
    if (isIsolated) tester.stop();
    if ((await tester.run(request, timeoutOf(step))).status === 'passed') return 'caught';
    tester.stop();
    return 'unstable spec';
  }
  return 'survived';
}
