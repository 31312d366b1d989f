// Follows a page of the manual as a reader would: writes its files, types its commands and compares their output.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Runs a command line. `stdout` must include the standard error. */
type Shell = (line: string) => Promise<{ readonly code: number | null; readonly stdout: string }>;

/**
 * A code block that begins with a path in a comment is a file. A `console` block has commands after `$`, each followed
 * by its output, in which `…` stands for omitted text.
 * @returns the exit code of each command
 */
export async function follow(page: string, directory: string, shell: Shell): Promise<(number | null)[]> {
  const codes: (number | null)[] = [];
  for (const [block, language, text = ''] of page.matchAll(/^```(\w*)\n(.*?)^```/gms)) {
    writeFiles(block, directory);
    if (language !== 'console') continue;
    for (const entry of text.split(/^\$ /m).slice(1)) {
      const [line = '', ...shown] = entry.split('\n');
      const { code, stdout } = await shell(`exec 2>&1; ${line}`);
      assert.match(normalized(stdout), patternOf(shown.join('\n')), `${line} printed:\n${stdout}`);
      codes.push(code);
    }
  }
  return codes;
}

/** Writes each code block that begins with a path in a comment to that path. */
export function writeFiles(page: string, directory: string): void {
  for (const [, text = ''] of page.matchAll(/^```\w*\n(.*?)^```/gms)) {
    const [, path] = /^(?:#|\/\/) (\S+)\n/.exec(text) ?? [];
    if (path === undefined) continue;
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
}

/** Durations and the widths of columns differ between runs. Only a slow task shows its duration. */
function normalized(output: string): string {
  return output
    .replaceAll(/\b(\d+ min )?[\d.]+ (ms|s|min)\b/g, 'TIME')
    .replaceAll(' (TIME)', '')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

function patternOf(shown: string): RegExp {
  const parts = shown.split('…').map((part) => normalized(part).replaceAll(/[^\w ]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`);
}
