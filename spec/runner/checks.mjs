// @ts-check
// The checks that are single commands: each one passes or fails as a whole.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeBuildCoverage } from './coverage.mjs';
import { root } from './files.mjs';
import { nodeLine } from './node-line.mjs';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

const MAX_REASON_LENGTH = 300;

/**
 * @typedef {object} Check
 * @property {string} name
 * @property {() => Promise<Result>} run
 * @property {import('./tiers.mjs').Tier} [tier] its first tier, by default `ci`
 * @property {boolean} [needsMicromamba]
 * @property {boolean} [needsTarball] it waits for `npm pack`
 * @property {boolean} [isExclusive] it runs specs, so no other check runs beside it
 */

/**
 * @param {string} name
 * @param {() => readonly string[]} prepare returns the command line
 * @returns {Check}
 */
export function check(name, prepare) {
  const run = async () => {
    console.log(`\n== ${name}`);
    const started = performance.now();
    const [command = '', ...args] = prepare();
    const child = spawn(command, args, { stdio: ['inherit', 'inherit', 'pipe'] });
    let errors = '';
    child.stderr.on('data', (chunk) => {
      process.stderr.write(chunk);
      errors = `${errors}${chunk}`.replaceAll(/\s+/g, ' ').slice(-MAX_REASON_LENGTH);
    });
    const failures = await once(child, 'close').then(
      ([status, signal]) => (status === 0 ? [] : [`${signal ?? `exit code ${status}`} ${errors}`.trim()]),
      (error) => [error.message],
    );
    const seconds = (performance.now() - started) / 1000;
    return makeResult(name, {
      passed: failures.length === 0 ? 1 : 0,
      failures,
      seconds,
    });
  };
  return { name, run };
}

/** @type {(name: string, ...args: string[]) => Check} */
const script = (name, ...args) => check(name, () => [process.execPath, ...args]);

/**
 * A check with a program of an installed package.
 * @type {(name: string, path: string, ...args: string[]) => Check}
 */
const tool = (name, path, ...args) => script(name, join('node_modules', path), ...args);

const TSC = 'typescript/bin/tsc';
const PACKAGES = join(root, '.ts-play/tests');
const TARBALL = join(
  PACKAGES,
  `ts-play-${JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version}.tgz`,
);

/** One entry point of each form: fixed, and a pattern. */
const SAMPLE_ENTRY_POINTS = ['.', './operations/rabbit-grow'];

/** Specs that start after this check reuse its tarball. @type {Check} */
const PACK = {
  name: 'npm pack',
  async run() {
    mkdirSync(PACKAGES, { recursive: true });
    const argv = ['npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', PACKAGES];
    const result = await check(PACK.name, () => argv).run();
    if (result.passed > 0) process.env['TS_PLAY_TEST_TARBALL'] = TARBALL;
    return result;
  },
};

export const COVERAGE = check('coverage', () => {
  removeBuildCoverage(join(root, 'coverage/raw'));
  return [process.execPath, 'node_modules/c8/bin/c8.js', 'report', '--check-coverage'];
});

/** The checks of each part, in the order in which they run. @type {Readonly<Record<string, readonly Check[]>>} */
const CHECKS = {
  // The tarball that would be published: its files, and its types for ESM, CommonJS and bundlers.
  package: [
    PACK,
    ...[
      check('types resolve', () => [
        process.execPath,
        'node_modules/@arethetypeswrong/cli/dist/index.js',
        TARBALL,
        ...(process.env['TS_PLAY_TEST_TIER'] === 'full' ? [] : ['--entrypoints', ...SAMPLE_ENTRY_POINTS]),
      ]),
      tool('content of the package', 'publint/src/cli.js', TARBALL, '--strict'),
    ].map((each) => ({ ...each, needsTarball: true })),
  ],
  lint: [
    {
      ...tool(
        'lint, format, floating promises',
        '@biomejs/biome/bin/biome',
        'check',
        '--error-on-warnings',
        '.',
      ),
      tier: 'quick',
    },
    { ...script('layers and cycles', 'lib/dev/layers.mjs'), tier: 'quick' },
    tool('unused files, exports and packages', 'knip/bin/knip.js', '--no-progress', '--no-config-hints'),
    script('generated files', 'lib/dev/generate.mjs', '--check'),
  ],
  types: [
    {
      ...tool(
        'types',
        TSC,
        '-p',
        '.',
        '--noEmit',
        '--incremental',
        '--tsBuildInfoFile',
        'dist/types.tsbuildinfo',
      ),
      tier: 'quick',
    },
    tool('types of scripts with @ts-check', TSC, '-p', 'spec/tsconfig.scripts.json'),
    tool('types of code for browsers', TSC, '-p', 'lib/extras/html-report/client'),
  ],
  scripts: [
    { ...script('Python, shell scripts and workflows', 'spec/checks/scripts.mjs'), needsMicromamba: true },
  ],
  api: [{ ...check('API reference', () => ['npm', 'run', '--silent', 'api']), tier: 'full' }],
  'newest-ansible': [
    {
      ...script('the newest Ansible', 'spec/checks/newest-ansible.mjs'),
      tier: 'full',
      needsMicromamba: true,
      isExclusive: true,
    },
  ],
};

/**
 * The checks that the parts select. Other versions of Node.js run the specs of the ci tier that need no hosts.
 * @param {readonly string[]} parts
 * @param {readonly string[]} tiers
 * @returns {readonly Check[]}
 */
export function checksOf(parts, tiers) {
  const given = parts.filter((word) => /^\d+$/.test(word));
  const versions = parts.includes('node') && given.length === 0 ? ['26'] : given;
  return [
    ...Object.entries(CHECKS).flatMap(([part, checks]) =>
      checks.filter(
        ({ tier = 'ci' }) => parts.includes(part) || (parts.includes('checks') && tiers.includes(tier)),
      ),
    ),
    ...versions.map((version) => ({
      ...check(`Node.js ${version}`, () => [nodeLine(root, version), 'spec/run.mjs', 'specs', 'sample']),
      isExclusive: true,
    })),
  ];
}

/**
 * Runs two checks at a time. The checks of the tarball stay in one lane, because their order matters.
 * @param {readonly Check[]} checks
 * @param {(result: Result) => void} record
 */
export async function runChecks(checks, record, hasTimeFor = (/** @type {string} */ _name) => true) {
  const drain = async (/** @type {Check[]} */ waiting) => {
    for (let next = waiting.shift(); next; next = waiting.shift())
      if (hasTimeFor(next.name)) record(await next.run());
  };
  const ordered = checks.filter((each) => each === PACK || each.needsTarball);
  const others = checks.filter((each) => !ordered.includes(each) && !each.isExclusive);
  await Promise.all([drain(ordered).then(() => drain(others)), drain(others)]);
  await drain(checks.filter(({ isExclusive }) => isExclusive));
}
