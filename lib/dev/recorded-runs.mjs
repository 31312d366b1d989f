// @ts-check
// Generated from spec/last-runs.json: the claims of the support matrix that rest on specs outside CI, and their figures.

/** @typedef {Readonly<Record<string, { version: string, failed: number, skipped?: number, figures?: string[] }>>} Runs */

/**
 * Replaces the text between each `<!-- runs: SPEC, SPEC -->` and `<!-- /runs -->` with the status of these specs.
 * @param {string} page
 * @param {Runs} runs
 */
export function withRecordedRuns(page, runs) {
  return page.replaceAll(
    /(<!-- runs: (.+?) -->).*?(?=<!-- \/runs -->)/g,
    (_, /** @type {string} */ mark, /** @type {string} */ names) => mark + statusOf(names.split(', '), runs),
  );
}

/**
 * Replaces the text between each `<!-- figures: SPEC -->` and `<!-- /figures -->`, unless the spec's last run has no figures.
 * @param {string} page
 * @param {Runs} runs
 */
export function withRecordedFigures(page, runs) {
  return page.replaceAll(/(<!-- figures: (\S+) -->).*?(?=<!-- \/figures -->)/gs, (old, mark, name) => {
    const { version, figures } = runs[name] ?? {};
    return figures
      ? `${mark}\nMeasured with ${version}:\n\n${figures.map((each) => `- ${each}\n`).join('')}`
      : old;
  });
}

/** A claim holds only if all of its specs have passed, and only for the oldest of their versions. @type {(names: string[], runs: Runs) => string} */
function statusOf(names, runs) {
  const found = names.flatMap((name) => runs[name] ?? []);
  const failed = found.find((run) => run.failed > 0);
  if (failed) return `failed outside CI with ts-play ${failed.version}`;
  if (found.length < names.length) return 'no recorded run';
  if (found.some((run) => run.skipped)) return 'the recorded run skipped tests';
  const [oldest] = found
    .map((run) => run.version)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return `tested outside CI with ts-play ${oldest}`;
}
