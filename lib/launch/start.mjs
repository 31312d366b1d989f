// Loads the program together with V8's compiled code from an earlier run: compiling takes longer than checking a
// converged host. Node.js 20 does not cache compiled code by itself.
const { existsSync, readFileSync, renameSync, rmSync, writeFileSync } = process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const { dirname } = process.getBuiltinModule('node:path');
const { fileURLToPath } = process.getBuiltinModule('node:url');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

const path = fileURLToPath(new URL('../../dist/bundle/cli.cjs', import.meta.url));
/** Next to the program: a user who can write there could change the program itself. */
const compiled = `${path}.${process.version}-${process.arch}`;
const DIGEST_BYTES = 8;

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
  const cachedData = readCompiled(source);
  const wrapper = `(function (exports, require, module, __filename, __dirname) { ${source.toString('latin1')}\n})`;
  const script = new Script(wrapper, { filename: path, ...(cachedData ? { cachedData } : {}) });
  const isMissing = cachedData === undefined || script.cachedDataRejected;
  // During a long run, V8 would drop the code of the start, which the next run needs most.
  if (isMissing) setV8Flag('--no-flush-bytecode');
  const module = { exports: {} };
  script.runInThisContext()(module.exports, createRequire(path), module, path, dirname(path));
  const { main, hasRun } = module.exports;
  const exitCode = await main(args);
  // After a run, V8 has compiled everything that a run needs.
  if (hasRun() && isMissing) {
    // V8 accepts compiled code only with the flags that it was saved with.
    setV8Flag('--flush-bytecode');
    keepCompiled(source, script.createCachedData());
  }
  return exitCode;
}

/** @param {string} flag */
function setV8Flag(flag) {
  process.getBuiltinModule('node:v8').setFlagsFromString(flag);
}

/**
 * V8 compares only the length of the source, and crashes on damaged code: check both with a checksum. It includes the path,
 * because the code keeps its file name for stacks, by which the engine tells its own code from the user's.
 */
function digestOf(source, code) {
  const digest = Buffer.alloc(DIGEST_BYTES);
  digest.writeUInt32BE(crc32(source, crc32(path)), 0);
  digest.writeUInt32BE(crc32(code), 4);
  return digest;
}

function readCompiled(source) {
  try {
    const kept = readFileSync(compiled);
    const code = kept.subarray(DIGEST_BYTES);
    return digestOf(source, code).equals(kept.subarray(0, DIGEST_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function keepCompiled(source, code) {
  const beside = `${compiled}.${process.pid}`;
  try {
    writeFileSync(beside, Buffer.concat([digestOf(source, code), code]));
    renameSync(beside, compiled);
  } catch {
    // The folder is read-only for this user, or the disk is full: the next run compiles again.
    rmSync(beside, { force: true });
  }
}
