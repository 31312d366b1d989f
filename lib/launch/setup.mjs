// Prepares a clone to run: installs packages and compiles TypeScript. An installed package needs neither.
import './node-version.mjs';

const { spawnSync } = process.getBuiltinModule('node:child_process');
const {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} = process.getBuiltinModule('node:fs');
const { join } = process.getBuiltinModule('node:path');
const { setTimeout: sleep } = process.getBuiltinModule('node:timers/promises');
const { fileURLToPath } = process.getBuiltinModule('node:url');

const root = fileURLToPath(new URL('../..', import.meta.url));
const stamp = join(root, 'dist', '.built');
const playbookStamp = `${stamp}-playbooks`;
const buildInfo = join(root, 'dist', '.tsbuildinfo');
const isClonedByNpm = root.includes('/_cacache/');
const PRODUCT = ['lib', 'roles'];
const WITH_PLAYBOOKS = [...PRODUCT, 'playbooks'];

/**
 * Installs and compiles only what is missing or older than its source. The check takes a few milliseconds.
 * `specs` prepares what the specs need, which themselves run from their source.
 * `beforeBuild` runs after the installation, and only if a build follows.
 */
export async function prepareClone({
  specs = false,
  playbooks = specs,
  tools = specs,
  install = true,
  beforeBuild = async () => {},
} = {}) {
  if (!existsSync(join(root, 'tsconfig.json'))) return;
  if (install) await installPackages(tools);
  const isBuilt = () =>
    isCompiled(stamp, PRODUCT) && (!playbooks || isCompiled(playbookStamp, WITH_PLAYBOOKS));
  await ensure(isBuilt, async () => {
    await beforeBuild();
    await build(playbooks);
  });
}

/** @param {boolean} withTools whether to install the contributors' tools too */
async function installPackages(withTools) {
  const modules = join(root, 'node_modules');
  // A symbolic link points to another checkout's packages: `npm ci` would delete them.
  if (lstatSync(modules, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  await ensure(
    () => modified(join(modules, '.package-lock.json')) >= modified(join(root, 'package-lock.json')),
    () => npmCi('installing packages', root),
  );
  if (!withTools) return;
  const { hasTools, installTools } = await import('./tools.mjs');
  await ensure(
    () => hasTools(root),
    () => {
      // An earlier build lacked Temporal's types, so `npm run build` must write its declarations again.
      rmSync(playbookStamp, { force: true });
      installTools(root, (prefix) => npmCi("installing the contributors' tools", prefix));
    },
  );
}

/** @param {string} what @param {string} prefix */
function npmCi(what, prefix) {
  // As a script of npm, this inherits the options of the outer command.
  const here = [
    '--global=false',
    '--location=project',
    '--include=dev',
    '--dry-run=false',
    `--prefix=${prefix}`,
  ];
  step(what, 'npm', ['ci', '--ignore-scripts', '--no-fund', '--no-audit', ...here]);
}

/** @param {boolean} withPlaybooks */
async function build(withPlaybooks) {
  const isBundled = isCompiled(stamp, PRODUCT);
  removeOutdated();
  compile(withPlaybooks ? WITH_PLAYBOOKS : PRODUCT);
  const { describeTypes } = await import('./describe-types.mjs');
  describeTypes(join(root, 'dist', 'roles'));
  if (!isBundled) {
    rmSync(join(root, 'dist', 'bundle'), { recursive: true, force: true });
    const { bundle } = await import('./bundle.mjs');
    await bundle(root, { sourcemap: !isClonedByNpm });
    writeFileSync(stamp, '');
  }
  if (!withPlaybooks) return;
  (await import('./private-types.mjs')).ignorePrivateTypes(root);
  writeFileSync(playbookStamp, '');
}

/** `npm run types` checks the types, together with those of the specs. @param {readonly string[]} folders */
function compile(folders) {
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const project = join(root, 'dist', 'tsconfig.build.json');
  const include = folders.map((name) => `../${name}`);
  const compilerOptions = {
    noCheck: true,
    types: ['node'],
    incremental: true,
    tsBuildInfoFile: buildInfo,
    // npm packs its temporary clone and deletes it, so nobody reads source maps there.
    ...(isClonedByNpm && { sourceMap: false, inlineSources: false }),
  };
  mkdirSync(join(root, 'dist'), { recursive: true });
  writeFileSync(project, JSON.stringify({ extends: '../tsconfig.json', include, compilerOptions }));
  step('compiling', process.execPath, [tsc, '-p', project]);
}

/** Removes what was compiled from files that were deleted or renamed. The compiler reuses the rest. */
function removeOutdated() {
  const dist = join(root, 'dist');
  if (!existsSync(dist)) return;
  for (const file of readdirSync(dist, { recursive: true })) {
    if (file.startsWith('bundle/')) continue;
    const source = file.replace(/\.(js|js\.map|d\.ts)$/, '.ts');
    if (source !== file && !existsSync(join(root, source))) rmSync(join(dist, file));
  }
}

/** Asks `find`, which takes a third of the time that Node.js needs for a thousand files. */
function isCompiled(marker, folders) {
  const sources = [...folders, 'tsconfig.json', 'package.json', 'package-lock.json'];
  const { stdout, error } = spawnSync('find', [...sources, '-newer', marker], {
    cwd: root,
    env: { PATH: `/usr/bin:/bin:${process.env.PATH}` },
  });
  if (error) throw error;
  return existsSync(marker) && stdout.length === 0;
}

/** Does the work unless it is done. Several first runs in one clone take turns: they would delete each other's files. */
async function ensure(isDone, work) {
  if (isDone()) return;
  const lock = join(root, '.setup-lock');
  const until = Date.now() + 600_000;
  while (!takeLock(lock)) {
    if (Date.now() > until)
      throw new Error(`timed out after ten minutes because another run is setting up this clone: ${lock}`);
    await sleep(200);
  }
  try {
    if (!isDone()) await work();
  } finally {
    rmSync(lock, { force: true });
  }
}

function takeLock(lock) {
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    const owner = Number(existsSync(lock) && readFileSync(lock, 'utf8'));
    // The lock of a process that died.
    if (owner > 0 && !isAlive(owner)) rmSync(lock, { force: true });
    return false;
  }
}

function isAlive(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
}

function step(what, command, args) {
  process.stderr.write(`ts-play: ${what} …\n`);
  const { status, stdout, stderr, error } = spawnSync(command, args, { cwd: root, encoding: 'utf8' });
  if (status === 0) return;
  process.stderr.write(`${stdout ?? ''}${stderr ?? ''}${error ? `${error.message}\n` : ''}`);
  process.stderr.write(`ts-play: ${what} failed in ${root}\n`);
  rmSync(join(root, '.setup-lock'), { force: true });
  process.exit(1);
}

function modified(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** `npm install --global GIT-URL` links its temporary clone instead of installing it, and later fails with ENOENT. */
function refuseLinkedGitClone() {
  const link = join(process.env.npm_config_global_prefix ?? '', 'lib/node_modules/ts-play');
  if (!isClonedByNpm || !existsSync(link) || realpathSync(link) !== realpathSync(root)) return;
  process.stderr.write(
    'ts-play: npm needs one more option for a git URL: npm install --global --install-links URL\n',
  );
  process.exit(1);
}

// `npm run build`, and the script `prepare` for `npm pack` and for an installation from a git URL.
// With the argument `tools`, it only installs packages.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  refuseLinkedGitClone();
  const isPrepare = process.env.npm_lifecycle_event === 'prepare';
  // A package manager that is at work in this folder must not lose its packages.
  const isInstalling = isPrepare && existsSync(join(root, 'node_modules', 'esbuild'));
  // `npx ts-play` in a clone runs this too, but hides its errors. The command then sets up what it needs.
  const isNpxInClone = process.env.npm_command === 'exec' && !isClonedByNpm;
  if (process.argv[2] === 'tools') await installPackages(true);
  else if (!isNpxInClone) await prepareClone({ playbooks: true, tools: !isPrepare, install: !isInstalling });
}
