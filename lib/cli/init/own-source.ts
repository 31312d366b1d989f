import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { failedError, messageOf } from '../../util/errors.ts';
import { type PackedFile, tarball } from './tarball.ts';

/** pnpm refuses to install until somebody has decided about each build script. */
const FOR_PNPM = {
  'pnpm-workspace.yaml':
    '# ts-play does not need their native code.\nallowBuilds:\n  cpu-features: false\n  ssh2: false\n',
};

/** How a project gets ts-play. */
export interface OwnSource {
  /** For its package.json. */
  readonly dependency: string;
  /** The files that the dependency needs, by their path in the project. */
  readonly files: Readonly<Record<string, string | Buffer>>;
}

/**
 * How a project gets the ts-play that is running: from a tarball in the project. A version would name a registry, which does not
 * have ts-play; a path outside the project would break when it moves; from a git URL, each installation would build it again.
 * @param root the folder of the package
 */
export async function ownSource(root: string, version: string): Promise<OwnSource> {
  const source = await installedFrom(join(dirname(root), '.package-lock.json'));
  const name = `ts-play-${version}.tgz`;
  const isPnpm = `${root} ${process.env['npm_config_user_agent']}`.includes('pnpm');
  const files = {
    [`vendor/${name}`]: await packed(root),
    ...(isPnpm ? FOR_PNPM : {}),
    ...(source?.startsWith('git') ? { 'vendor/README.md': originOf(name, source) } : {}),
  };
  return { dependency: `file:vendor/${name}`, files };
}

/** Names the commit, without a login that the URL may have. */
function originOf(name: string, url: string): string {
  return `${name} was built from ${url.replace(/(?<=https?:\/\/)[^/]*@/, '')}\n`;
}

/** npm's record of a local installation. Global ones and those of other package managers have none. */
async function installedFrom(lock: string): Promise<string | undefined> {
  if (!existsSync(lock)) return undefined;
  const { packages } = JSON.parse(await readFile(lock, 'utf8')) as {
    readonly packages?: Readonly<Record<string, { readonly resolved?: string }>>;
  };
  return packages?.['node_modules/ts-play']?.resolved;
}

async function packed(root: string): Promise<Buffer> {
  try {
    const paths = existsSync(join(root, 'tsconfig.json')) ? await filesOfClone(root) : installedFiles(root);
    return tarball(paths.toSorted().map((path) => packedFile(root, path)));
  } catch (thrown) {
    throw failedError('could not pack ts-play for the project', {
      where: { file: root },
      why: messageOf(thrown),
    });
  }
}

/** npm builds the clone and selects the files. */
async function filesOfClone(root: string): Promise<readonly string[]> {
  const { stdout } = await promisify(execFile)(
    'npm',
    [
      'pack',
      '--dry-run',
      '--json',
      '--ignore-scripts=false',
      '--foreground-scripts=false',
      '--loglevel=error',
    ],
    { cwd: root, maxBuffer: 1 << 26 },
  );
  // npm 12 prints an object, and earlier versions print an array.
  const packages = Object.values<{ readonly files: readonly { readonly path: string }[] }>(
    JSON.parse(stdout),
  );
  return packages.flatMap(({ files }) => files.map(({ path }) => path));
}

/** Omits other packages, and the code that V8 has cached for this machine. */
function installedFiles(root: string, directory = ''): readonly string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (path === 'node_modules' || entry.name.startsWith('cli.cjs.v')) return [];
    return entry.isDirectory() ? installedFiles(root, path) : [path];
  });
}

function packedFile(root: string, path: string): PackedFile {
  const content = readFileSync(join(root, path));
  return {
    path: `package/${path}`,
    mode: statSync(join(root, path)).mode & 0o100 ? 0o755 : 0o644,
    content: path === 'package.json' ? withoutScripts(content) : content,
  };
}

/** The scripts work only in a clone, and npm would ask the user to approve `prepare`. */
function withoutScripts(manifest: Buffer): Buffer {
  const fields: object = JSON.parse(manifest.toString());
  return Buffer.from(`${JSON.stringify({ ...fields, scripts: undefined }, undefined, 2)}\n`);
}
