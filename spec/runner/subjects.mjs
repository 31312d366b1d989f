// @ts-check
// The files on which a record depends, and their hashes.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { needsHosts, root } from './files.mjs';
import { HOST_ROWS } from './host-rows.mjs';

/** The name of the one record of all specs that need no hosts. */
export const LOCAL = 'specs without hosts';

const SOURCE_DIRECTORIES = ['.ci', '.github', 'docs', 'inventory', 'lib', 'playbooks', 'roles', 'spec'];
/** The run itself writes these files. */
const OUTPUTS = ['docs/api/', 'spec/last-runs.json'];
/** These parts of the manual are generated from the records. */
const FROM_RECORDS = /(<!-- (runs|figures): .+? -->).*?(?=<!-- \/\2 -->)/gs;

/** A relative import, as the formatter writes it. Subjects are read before the compiler is installed. */
const IMPORT = /\b(?:from |import |import\()'(\.\.?\/[^']+)'/g;

/** The subject of any other check is the whole source, without the specs on hosts. @type {Readonly<Record<string, readonly string[]>>} */
const CHECK_SUBJECTS = { 'the newest Ansible': ['lib/extras/ansible', 'lib/inventory'] };

/** @type {Map<string, string>} */
const hashes = new Map();

/** @param {string} name the path of a spec, or the name of a check */
export const isKept = (name) => HOST_ROWS.some((row) => row.key === name && row.isKept);

/** The hash of what a spec or check tests, as this process first read it. @param {string} name */
export function subjectHash(name) {
  const hash = hashes.get(name) ?? hashOf(subjectFiles(name));
  hashes.set(name, hash);
  return hash;
}

/** The hash of all files that a test can read. */
export const sourceHash = () => hashOf(sourceFiles());

/** Other files at the top, such as the log of this run, are no source. */
function sourceFiles() {
  const top = readdirSync(root).filter((name) => /\.(json|md)$/.test(name));
  return [...top, ...SOURCE_DIRECTORIES].flatMap(filesIn);
}

/** @param {string} name */
function subjectFiles(name) {
  const row = HOST_ROWS.find(({ key }) => key === name);
  if (row) {
    const playbooks = (row.playbooks ?? []).map((playbook) => `playbooks/${playbook}`);
    return [...testFiles(name), ...sharedFixtures(), ...[...row.subject, ...playbooks].flatMap(filesIn)];
  }
  const declared = CHECK_SUBJECTS[name];
  if (declared) return declared.flatMap(filesIn);
  const files = sourceFiles().filter((file) => !needsHosts(file));
  return [...files, ...withImports(files.filter((file) => file.startsWith('spec/')))];
}

/** A host spec with a directory of its own has tests in the other files there. @param {string} spec */
function testFiles(spec) {
  const beside = dirname(spec) === 'spec/hosts' ? [] : filesIn(dirname(spec));
  return withImports([spec, ...beside.filter((file) => !file.endsWith('.spec.ts'))]);
}

/** @type {readonly string[] | undefined} */
let fixtures;

/** Any host spec can load by its path a file that none of them imports, such as a client or an inventory. */
function sharedFixtures() {
  if (!fixtures) {
    const claimed = new Set(HOST_ROWS.flatMap(({ key }) => testFiles(key)));
    fixtures = withImports(filesIn('spec/hosts').filter((file) => !claimed.has(file)));
  }
  return fixtures;
}

/** Adds the test code that these files import, also indirectly. @param {readonly string[]} files */
function withImports(files) {
  const found = new Set(files);
  for (const file of found) {
    if (!/\.(ts|mjs)$/.test(file)) continue;
    for (const [, specifier = ''] of readFileSync(join(root, file), 'utf8').matchAll(IMPORT)) {
      const path = join(dirname(file), specifier);
      if (path.startsWith('spec/')) for (const each of filesIn(path)) found.add(each);
    }
  }
  return [...found];
}

/** @param {string} path of a file or directory, relative to the root @returns {string[]} */
function filesIn(path) {
  if (!existsSync(join(root, path))) return [];
  if (!statSync(join(root, path)).isDirectory()) return [path];
  return readdirSync(join(root, path)).flatMap((name) => filesIn(`${path}/${name}`));
}

/** @param {readonly string[]} files */
function hashOf(files) {
  const hash = createHash('sha256');
  for (const file of [...new Set(files)].sort())
    if (!OUTPUTS.some((output) => file.startsWith(output)))
      hash.update(`\0${file}\0`).update(contentOf(file));
  return hash.digest('hex').slice(0, 16);
}

/** @param {string} file */
function contentOf(file) {
  const content = readFileSync(join(root, file));
  return file.startsWith('docs/') && file.endsWith('.md')
    ? `${content}`.replaceAll(FROM_RECORDS, '$1')
    : content;
}
