import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { LAB } from './lab.ts';

export const README = readFileSync(join(packageRoot, 'README.md'), 'utf8');

/** The first block of code in this language below a heading of the README. */
export function codeBlock(heading: string, language: string): string {
  const [, code] =
    new RegExp(`^## ${heading}\\n.*?^\`\`\`${language}\\n(.*?)^\`\`\``, 'ms').exec(README) ?? [];
  return code ?? assert.fail(`the README has no ${language} block below "${heading}"`);
}

export const commandsBelow = (heading: string) =>
  codeBlock(heading, 'sh').replaceAll('\\\n', '').trim().split('\n');

/** Gives a home directory the lab's SSH key and host keys. */
export function copyLabKeys(home: string): void {
  cpSync(labPaths(LAB).privateKey, join(home, '.ssh/id_ed25519'));
  cpSync(labPaths(LAB).knownHosts, join(home, '.ssh/known_hosts'));
}
