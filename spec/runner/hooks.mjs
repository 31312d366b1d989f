// @ts-check
// The environment and the root hooks of all specs. With `--parallel`, Mocha runs the hooks for each file.
import { globSync, lstatSync, rmSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { inspect } from 'node:util';
import { HOST_SPECS } from '../host-specs.mjs';
import '../support/setup-process.ts';
import { needsHosts, root, sourcePath } from './files.mjs';
import { hasTestsIn, tierOf } from './tiers.mjs';

process.setSourceMapsEnabled(true);
const { prepareStackTrace } = Error;
// The specs of journals choose a directory. All other runs must not fill the user's journal.
process.env['TS_PLAY_JOURNAL'] = 'false';
// Specs without a lab use this machine as their host, which must get no records. Commands for a lab switch them on again.
process.env['TS_PLAY_UNDO'] = 'false';
// Workers and separate test runs change this machine side by side, so each process has its own leases.
process.env['TS_PLAY_APPLY_NAME'] = `tsp${process.pid}`;
process.on('exit', () => {
  const stamps = [process.pid, process.pid.toString(36)].map(
    (id) => `{/dev/shm/,/var/tmp/.}ts-play-stamp-1.tsp${id}[.-]*`,
  );
  for (const stamp of globSync(stamps))
    if (lstatSync(stamp, { throwIfNoEntry: false })?.uid === process.getuid?.())
      rmSync(stamp, { force: true });
});

// Mocha sends SIGTERM to a worker that needs more than a second to exit, and writing its coverage takes longer.
if (process.env['NODE_V8_COVERAGE']) process.on('exit', () => process.on('SIGTERM', () => {}));

/** The rejections that nothing has handled so far. @type {Map<Promise<unknown>, unknown>} */
const rejections = new Map();
/** @type {NodeJS.UnhandledRejectionListener} */
const onRejection = (reason, promise) => rejections.set(promise, reason);
process.on('unhandledRejection', onRejection);
process.on('rejectionHandled', (promise) => rejections.delete(promise));

function failEarlyExit() {
  console.error('the process has ended during a test');
  process.exitCode ||= 1;
}

/** @param {Mocha.Test} test */
function verify(test) {
  const [file, tier] = [sourcePath(test.file ?? ''), tierOf(test.fullTitle())];
  // A spec on real hosts may abandon the clients of a host that it has stopped.
  if (rejections.size > 0 && !needsHosts(file))
    throw new Error(
      `unhandled rejection, as from a missing await: ${[...rejections.values()].map((each) => inspect(each))}`,
    );
  if (!test.pending && !hasTestsIn(file, [tier]) && !HOST_SPECS[file]?.isLong)
    throw new Error(
      `the tier ${tier} would omit "${test.fullTitle()}": end its outermost title in ${file} with @quick, @ci or @full`,
    );
}

/** @type {Mocha.RootHookObject} */
export const mochaHooks = {
  beforeAll() {
    process.chdir(root);
    // Programs that specs start run the bundle, which would count as a whole. The library needs the variable to exist.
    if (process.env['NODE_V8_COVERAGE']) process.env['NODE_V8_COVERAGE'] = '';
    // Mocha would also fail for a rejection that is handled later.
    process.removeAllListeners('unhandledRejection');
    process.on('unhandledRejection', onRejection);
    process.on('exit', failEarlyExit);
  },
  /** @this {Mocha.Context} */
  async afterAll() {
    process.off('exit', failEarlyExit);
    const { resetProcess } = await import('../support/reset-process.ts');
    await resetProcess();
    // Other workers can use it at once.
    flushCompileCache();
    // Temporal's replay replaces this.
    Error.prepareStackTrace = prepareStackTrace;
    try {
      this.test?.parent?.eachTest(verify);
    } finally {
      rejections.clear();
    }
  },
};
