import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';

/** Unpacks Debian packages into a folder, without installing them. A failure is only printed. */
export function unpack(folder, ...packages) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  run(folder, 'apt-get', '--quiet', 'update');
  run(folder, 'apt-get', '--quiet', 'download', ...packages);
  extract(folder);
}

/** The same for one package and everything that it needs and this machine lacks. */
export function unpackWithDependencies(folder, name) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(`${folder}/partial`, { recursive: true });
  run(folder, 'apt-get', '--quiet', 'update');
  const options = [
    '--yes',
    '--no-install-recommends',
    '--download-only',
    '-o',
    `Dir::Cache::archives=${folder}`,
  ];
  run(folder, 'apt-get', '--quiet', ...options, 'install', name);
  extract(folder);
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
