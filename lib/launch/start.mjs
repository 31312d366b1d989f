// Loads the program together with V8's compiled code from an earlier run: compiling takes longer than checking a
// converged host.
const fs = process.getBuiltinModule('node:fs');
const { accessSync, constants, existsSync, readFileSync, renameSync, rmSync, writeFileSync } = fs;
const { createRequire } = process.getBuiltinModule('node:module');
const { basename, dirname, join } = process.getBuiltinModule('node:path');
const { fileURLToPath } = process.getBuiltinModule('node:url');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

const path = fileURLToPath(new URL('../../dist/bundle/cli.cjs', import.meta.url));
/** Next to the program: a user who can write there could change the program itself. */
const shared = `${path}.${process.version}-${process.arch}`;
const FORMAT = 2;
const DIGEST_BYTES = 8;
/** Playbooks need different parts of the program, so the first run of each adds its code. Each sets one of these bytes. */
const PLAYBOOK_BYTES = 64;
const SHORT_RUN_MS = 5000;

/** Runs the program. @returns its exit code */
export async function start(args) {
  if (!existsSync(path)) {
    process.stderr.write(
      `error: ts-play was installed without being built\n  why: ${path} is missing; from a git URL, the script "prepare" builds it\n` +
        '  next: install it again with scripts allowed, or install the tarball that "npm pack" makes in a clone\n',
    );
    return 1;
  }
  const source = readFileSync(path);
  const compiled = isWritable(dirname(path)) ? shared : privatePath();
  const kept =
    readCompiled(source, compiled) ?? (compiled === shared ? undefined : readCompiled(source, shared));
  const cachedData = kept?.subarray(PLAYBOOK_BYTES);
  const wrapper = `(function (exports, require, module, __filename, __dirname) { ${source.toString('latin1')}\n})`;
  const script = new Script(wrapper, { filename: path, ...(cachedData ? { cachedData } : {}) });
  const playbooks =
    kept && !script.cachedDataRejected ? kept.subarray(0, PLAYBOOK_BYTES) : Buffer.alloc(PLAYBOOK_BYTES);
  const slot = crc32(basename(args.find((word) => /\.[cm]?[jt]s$/.test(word)) ?? '')) % PLAYBOOK_BYTES;
  const isWorker = args[0] === 'worker';
  const isMissing = !isWorker && playbooks[slot] === 0 && compiled !== undefined;
  // During a long run, V8 would drop the code of the start, which the next run needs most.
  if (isMissing) setV8Flag('--no-flush-bytecode');
  else if (!isWorker) tuneForShortRuns();
  Reflect.set(process, Symbol.for('ts-play.invocation'), invocation());
  const module = { exports: {} };
  script.runInThisContext()(module.exports, createRequire(path), module, path, dirname(path));
  const { main, hasRun } = module.exports;
  const exitCode = await main(args);
  // After a run, V8 has compiled everything that a run needs.
  if (hasRun() && isMissing) {
    // V8 accepts compiled code only with the flags that it was saved with.
    setV8Flag('--flush-bytecode');
    playbooks[slot] = 1;
    keepCompiled(source, compiled, Buffer.concat([playbooks, script.createCachedData()]));
  }
  return exitCode;
}

/** What the user must type to start this program again. printed-commands.mjs puts it into messages. @returns {string} */
function invocation() {
  const { npm_config_user_agent: agent, npm_lifecycle_script: script = '', PATH = '' } = process.env;
  const isInProject = process.argv[1]?.includes('/node_modules/') || script.includes('lib/bin.mjs');
  // A package manager extends PATH only for the programs that it starts.
  const isOnPath = () => !agent && PATH.split(':').some((folder) => existsSync(`${folder}/ts-play`));
  if (!isInProject || isOnPath()) return 'ts-play';
  if (agent?.startsWith('pnpm/')) return 'pnpm exec ts-play';
  return agent?.startsWith('yarn/') ? 'yarn ts-play' : 'npx ts-play';
}

/**
 * By default, V8 optimizes functions that a run of one second never calls again, and grows its heap in many small steps. That
 * takes a tenth of its time. Hot code of long runs is still optimized. Flags differ between versions: these are for Node.js 26.
 */
function tuneForShortRuns() {
  if (!process.versions.v8.startsWith('14.6.')) return;
  setV8Flag('--invocation-count-for-maglev=4000 --invocation-count-for-turbofan=30000');
  setV8Flag('--semi-space-growth-factor=16 --no-incremental-marking');
  // Incremental marking would start a full collection just before a short run ends. Long runs need its short pauses.
  setTimeout(() => setV8Flag('--incremental-marking'), SHORT_RUN_MS).unref();
}

/** @param {string} flag */
function setV8Flag(flag) {
  // After a change of flags, V8 rejects the precompiled code of Node.js's own modules.
  for (const name of ['assert', 'crypto', 'dns', 'os', 'perf_hooks', 'readline/promises', 'tty'])
    process.getBuiltinModule(name);
  process.getBuiltinModule('node:v8').setFlagsFromString(flag);
}

/**
 * V8 compares only the length of the source, and crashes on damaged code: check both with a checksum. It includes the path,
 * because the code keeps its file name for stacks, by which the engine tells its own code from the user's.
 */
function digestOf(source, code) {
  const digest = Buffer.alloc(DIGEST_BYTES);
  digest.writeUInt32BE(crc32(source, crc32(`${FORMAT} ${path}`)), 0);
  digest.writeUInt32BE(crc32(code), 4);
  return digest;
}

/** @param {string} folder */
function isWritable(folder) {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** The place for the code of a read-only installation, in the user's cache. Undefined if another user could write there. */
function privatePath() {
  try {
    const { TS_PLAY_CACHE, XDG_CACHE_HOME } = process.env;
    const caches = () => XDG_CACHE_HOME || join(process.getBuiltinModule('node:os').homedir(), '.cache');
    const folder = join(TS_PLAY_CACHE ?? join(caches(), 'ts-play'), 'program');
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    if (!isPrivate(fs.lstatSync(folder)) || !isWritable(folder)) return undefined;
    return join(folder, `${crc32(path)}.${basename(shared)}`);
  } catch {
    return undefined;
  }
}

/** @param {import('node:fs').Stats} stats */
function isPrivate({ uid, mode }) {
  return uid === process.geteuid?.() && (mode & 0o022) === 0;
}

function readCompiled(source, compiled) {
  let file;
  try {
    file = fs.openSync(compiled);
    // The owner of a parent directory could have replaced the directory since its check.
    if (compiled !== shared && !isPrivate(fs.fstatSync(file))) return undefined;
    const kept = readFileSync(file);
    const code = kept.subarray(DIGEST_BYTES);
    return digestOf(source, code).equals(kept.subarray(0, DIGEST_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) fs.closeSync(file);
  }
}

function keepCompiled(source, compiled, code) {
  const beside = `${compiled}.${process.pid}`;
  try {
    writeFileSync(beside, Buffer.concat([digestOf(source, code), code]), { flag: 'wx', mode: 0o644 });
    renameSync(beside, compiled);
  } catch {
    // The disk may be full: the next run compiles again.
    rmSync(beside, { force: true });
  }
}
