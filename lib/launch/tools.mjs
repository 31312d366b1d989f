// @ts-check
// The contributors' tools have their own manifest, because npm installs all devDependencies to build a git URL.
// They are installed in node_modules/.tools and linked into node_modules, so that they resolve like other packages.
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';

const MANIFESTS = ['package.json', 'package-lock.json'];
const SOURCE = 'spec/tools';
const PREFIX = 'node_modules/.tools';
/** A copy of the manifests' text, which is written after a complete installation. */
const INSTALLED = `${PREFIX}/installed`;

/** Whether the tools match their manifest and are linked. `npm install` removes the links. @param {string} root */
export function hasTools(root) {
  return (
    existsSync(join(root, INSTALLED)) &&
    readFileSync(join(root, INSTALLED), 'utf8') === manifestText(root) &&
    linkedPaths(root).every((path) => existsSync(join(root, path)))
  );
}

/**
 * @param {string} root
 * @param {(prefix: string) => void} install installs the packages of the lock file in a directory
 */
export function installTools(root, install) {
  rmSync(join(root, INSTALLED), { force: true });
  mkdirSync(join(root, PREFIX), { recursive: true });
  for (const name of MANIFESTS) copyFileSync(join(root, SOURCE, name), join(root, PREFIX, name));
  install(join(root, PREFIX));
  for (const path of linkedPaths(root)) {
    const link = join(root, path);
    rmSync(link, { recursive: true, force: true });
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(relative(dirname(link), join(root, PREFIX, path)), link);
  }
  writeFileSync(join(root, INSTALLED), manifestText(root));
}

/** @param {string} root */
function manifestText(root) {
  return MANIFESTS.map((name) => readFileSync(join(root, SOURCE, name), 'utf8')).join('');
}

/** The tools and their commands, without their dependencies. @param {string} root */
function linkedPaths(root) {
  /** @type {{ packages: Record<string, { devDependencies?: object, bin?: object }> }} */
  const { packages } = JSON.parse(readFileSync(join(root, SOURCE, 'package-lock.json'), 'utf8'));
  return Object.keys(packages['']?.devDependencies ?? {}).flatMap((name) => {
    const path = `node_modules/${name}`;
    return [path, ...Object.keys(packages[path]?.bin ?? {}).map((command) => `node_modules/.bin/${command}`)];
  });
}
