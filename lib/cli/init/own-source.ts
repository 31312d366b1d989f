import { execFile } from 'node:child_process';
import { existsSync, lstatSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { messageOf, PlayError } from '../../util/errors.ts';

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
    [`vendor/${name}`]: await packed(root, name),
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

async function packed(root: string, name: string): Promise<Buffer> {
  const run = promisify(execFile);
  const work = await mkdtemp(join(tmpdir(), 'ts-play-pack-'));
  try {
    if (existsSync(join(root, 'tsconfig.json'))) {
      // A clone: npm builds it and selects the files.
      await run('npm', ['pack', '--ignore-scripts=false', '--loglevel=error', '--pack-destination', work], {
        cwd: root,
      });
    } else {
      // tar would keep pnpm's hard links, which npm does not unpack. A copy has none, but takes seconds.
      const all = (await readdir(root, { recursive: true })).map((path) => lstatSync(join(root, path)));
      if (all.some((each) => each.isFile() && each.nlink > 1))
        await cp(root, join(work, 'package'), { recursive: true });
      else await symlink(root, join(work, 'package'));
      const entries = (await readdir(root)).filter((entry) => entry !== 'node_modules');
      await run('tar', ['-czf', name, '--exclude=cli.cjs.v*', ...entries.map((each) => `package/${each}`)], {
        cwd: work,
        env: { ...process.env, COPYFILE_DISABLE: '1' },
      });
    }
    return await readFile(join(work, name));
  } catch (thrown) {
    throw new PlayError({
      kind: 'failed',
      what: 'could not pack ts-play for the project',
      where: { file: root },
      why: messageOf(thrown),
    });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
