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
const buildInfo = join(root, 'dist', '.tsbuildinfo');
const isClonedByNpm = root.includes('/_cacache/');
const PRODUCT = ['lib', 'roles'];

/**
 * Installs and compiles only what is missing or older than its source. The check takes a few milliseconds.
 * Specs and playbooks are compiled only on request, so a type error in one stops nothing that does not need it.
 */
export async function prepareClone({ specs = false, playbooks = specs, install = true } = {}) {
  const extras = [...(playbooks ? ['playbooks'] : []), ...(specs ? ['spec'] : [])];
  const hasPackages = () => !install || isInstalled();
  const isBuilt = () =>
    isCompiled(stamp, PRODUCT) && extras.every((name) => isCompiled(`${stamp}-${name}`, [...PRODUCT, name]));
  if (!existsSync(join(root, 'tsconfig.json')) || (hasPackages() && isBuilt())) return;
  await withLock(async () => {
    if (!hasPackages()) {
      // As a script of npm, this inherits the options of the outer command.
      const here = [
        '--global=false',
        '--location=project',
        '--include=dev',
        '--dry-run=false',
        `--prefix=${root}`,
      ];
      step('installing packages', 'npm', ['ci', '--ignore-scripts', '--no-fund', '--no-audit', ...here]);
    }
    if (!isBuilt()) await build(extras);
  });
}

async function build(extras) {
  const isBundled = isCompiled(stamp, PRODUCT);
  removeOutdated();
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const project = join(root, 'dist', 'tsconfig.build.json');
  const include = [...PRODUCT, ...extras].map((name) => `../${name}`);
  mkdirSync(join(root, 'dist'), { recursive: true });
  writeFileSync(project, JSON.stringify({ extends: '../tsconfig.json', include }));
  // npm packs its temporary clone and deletes it, so nobody reads type errors or source maps there.
  const options = isClonedByNpm
    ? ['--noCheck', '--sourceMap', 'false', '--inlineSources', 'false']
    : ['--incremental', '--tsBuildInfoFile', buildInfo];
  step('compiling', process.execPath, [tsc, '-p', project, ...options]);
  const { describeTypes } = await import('./describe-types.mjs');
  describeTypes(join(root, 'dist', 'roles'));
  if (!isBundled) {
    rmSync(join(root, 'dist', 'bundle'), { recursive: true, force: true });
    const { bundle } = await import('./bundle.mjs');
    await bundle(root, { sourcemap: !isClonedByNpm });
    writeFileSync(stamp, '');
  }
  for (const name of extras) writeFileSync(`${stamp}-${name}`, '');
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

function isInstalled() {
  const modules = join(root, 'node_modules');
  // A symbolic link points to another checkout's packages: `npm ci` would delete them.
  if (lstatSync(modules, { throwIfNoEntry: false })?.isSymbolicLink()) return true;
  return modified(join(modules, '.package-lock.json')) >= modified(join(root, 'package-lock.json'));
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

/** Makes several first runs in one clone take turns: they would delete each other's files. */
async function withLock(work) {
  const lock = join(root, '.setup-lock');
  const until = Date.now() + 600_000;
  while (!takeLock(lock)) {
    if (Date.now() > until)
      throw new Error(`timed out after ten minutes because another run is setting up this clone: ${lock}`);
    await sleep(200);
  }
  try {
    await work();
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
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  refuseLinkedGitClone();
  // A package manager that is at work in this folder must not lose its packages.
  const isInstalling =
    process.env.npm_lifecycle_event === 'prepare' && existsSync(join(root, 'node_modules', 'esbuild'));
  // `npx ts-play` in a clone runs this too, but hides its errors. The command then sets up what it needs.
  const isNpxInClone = process.env.npm_command === 'exec' && !isClonedByNpm;
  if (!isNpxInClone) await prepareClone({ playbooks: true, install: !isInstalling });
}
