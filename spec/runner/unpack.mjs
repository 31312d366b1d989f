import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { temporaryDirectory } from './files.mjs';

/** The options that make apt use this process's package lists. */
let listOptions;

/** Unpacks Debian packages into a folder, without installing them. A failure is only printed. */
export function unpack(folder, ...packages) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  aptGet(folder, 'download', ...packages);
  extract(folder);
}

/** The same for one package and everything that it needs and this machine lacks. */
export function unpackWithDependencies(folder, name) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(`${folder}/partial`, { recursive: true });
  const options = [
    '--yes',
    '--no-install-recommends',
    '--download-only',
    '-o',
    `Dir::Cache::archives=${folder}`,
  ];
  aptGet(folder, ...options, 'install', name);
  extract(folder);
}

/** Private package lists need no root, and leave the machine's lists unchanged. They are downloaded once per process. */
function aptGet(folder, ...args) {
  if (!listOptions) {
    const directory = temporaryDirectory();
    mkdirSync(`${directory}/lists/partial`, { recursive: true });
    listOptions = [
      '-o',
      `Dir::State::lists=${directory}/lists`,
      '-o',
      `Dir::Cache::pkgcache=${directory}/cache.bin`,
    ];
    aptGet(folder, 'update');
  }
  run(folder, 'apt-get', '--quiet', ...listOptions, ...args);
}

function extract(folder) {
  for (const name of readdirSync(folder).filter((each) => each.endsWith('.deb'))) {
    run(folder, 'dpkg-deb', '--extract', name, '.');
    rmSync(`${folder}/${name}`);
  }
}

function run(folder, program, ...args) {
  const { status, error, stderr } = spawnSync(program, args, { cwd: folder, encoding: 'utf8' });
  if (status !== 0) console.log(`${program} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
}
