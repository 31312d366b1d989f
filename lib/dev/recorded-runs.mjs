// @ts-check
// Generated from spec/last-runs.json: the claims of the support matrix that rest on specs outside CI, and their figures.

/** @typedef {{ release: string, runs: Readonly<Record<string, { figures?: string[] }>> }} Pass */

/**
 * Replaces the text between each `<!-- runs: SPEC, SPEC -->` and `<!-- /runs -->` with the status of these specs.
 * @param {string} page
 * @param {Pass} pass
 */
export function withRecordedRuns(page, pass) {
  return page.replaceAll(
    /(<!-- runs: (.+?) -->).*?(?=<!-- \/runs -->)/g,
    (_, /** @type {string} */ mark, /** @type {string} */ names) => mark + statusOf(names.split(', '), pass),
  );
}

/**
 * Replaces the text between each `<!-- figures: SPEC -->` and `<!-- /figures -->`, unless the pass has no figures of the spec.
 * @param {string} page
 * @param {Pass} pass
 */
export function withRecordedFigures(page, pass) {
  return page.replaceAll(/(<!-- figures: (\S+) -->).*?(?=<!-- \/figures -->)/gs, (old, mark, name) => {
    const { figures } = pass.runs[name] ?? {};
    return figures
      ? `${mark}\nMeasured with ${pass.release}:\n\n${figures.map((each) => `- ${each}\n`).join('')}`
      : old;
  });
}

/** A claim holds only if the pass had all of its specs. @type {(names: string[], pass: Pass) => string} */
function statusOf(names, { release, runs }) {
  return names.every((name) => name in runs)
    ? `tested outside CI with ts-play ${release}`
    : 'no recorded run';
}
