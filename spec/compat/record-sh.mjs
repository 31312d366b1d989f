// @ts-check
// `node spec/compat/record-sh.mjs` records what `sh` of each release renders for the corpus, and whether the value arrives exactly.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { prepareClone } from '../../lib/launch/setup.mjs';

/** @typedef {(literals: TemplateStringsArray, ...values: string[]) => { reveal(): string }} Tag */

const root = fileURLToPath(new URL('../../', import.meta.url));
await prepareClone({ specs: true });
/** @type {typeof import('./releases.ts')} */
const { RELEASES } = await import(`${root}dist/spec/compat/releases.js`);
/** @type {typeof import('./sh-record.ts')} */
const { areExact, cases, RECORD, render } = await import(`${root}dist/spec/compat/sh-record.js`);

const tags = await Promise.all(RELEASES.map(tagOf));
const renderings = cases().flatMap((each) => {
  const scripts = tags.map((tag) => render(tag, each));
  return [...new Set(scripts)].map((script) => ({
    ...each,
    script,
    releases: RELEASES.filter((_, index) => scripts[index] === script),
  }));
});
const exact = areExact(renderings);
const rows = renderings.map((each, index) => JSON.stringify({ ...each, isExact: exact[index] }));
writeFileSync(RECORD, `{"version":1,"renderings":[\n${rows.join(',\n')}\n]}\n`);

/**
 * Bundles only the `sh` module of a release, which is much faster than building the release.
 * @param {string} commit
 * @returns {Promise<Tag>}
 */
async function tagOf(commit) {
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-sh-'));
  try {
    const input = execFileSync('git', ['archive', commit, 'lib', 'package.json'], {
      cwd: root,
      maxBuffer: 2 ** 28,
    });
    execFileSync('tar', ['-x', '-C', directory], { input });
    const entryPoints = ['lib/util/sh.ts', 'lib/sh.ts']
      .map((file) => join(directory, file))
      .filter(existsSync);
    const outfile = join(directory, 'sh.mjs');
    await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
    return (await import(outfile)).sh;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
