// @ts-check
// The licence notices of the packages whose code is in the bundle.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const INTRODUCTION = `The command line of ts-play (dist/bundle/cli.cjs) contains code of the packages below, in these versions.
The library contains node-ssh and its helpers, and imports the installed packages for the rest. The build generates this file.`;

/**
 * The text of THIRD-PARTY-NOTICES.
 * @param {string} root
 * @param {readonly string[]} files the paths of all bundled files, relative to `root`
 * @returns {string}
 */
export function notices(root, files) {
  const folders = files.flatMap((file) => /^.*\bnode_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []);
  const entries = new Set([...new Set(folders)].map((folder) => noticeOf(join(root, folder))));
  return `${[INTRODUCTION, ...[...entries].sort()].join(`\n\n${'='.repeat(80)}\n`)}\n`;
}

/** @param {string} folder */
function noticeOf(folder) {
  const read = (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8').trim();
  /** @type {{ name: string, version: string, license?: string, licenses?: { type: string }[], author?: string | { name: string } }} */
  const { name, version, license, licenses, author } = JSON.parse(read('package.json'));
  const kind = license ?? licenses?.map(({ type }) => type).join(', ');
  if (kind === undefined) throw new Error(`${name} names no licence, so it can't be bundled`);
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[cs]e|copying|notice)\b/i.test(file))
    .map(read);
  const by = typeof author === 'object' ? author.name : author;
  const text = texts.join('\n\n') || `The package has no licence file. Its author: ${by ?? 'not named'}`;
  return `${name} ${version} (${kind})\n\n${text}`;
}
