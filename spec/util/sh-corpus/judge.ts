// Runs lines of the corpus in real shells, in a temporary directory whose stubs are the only programs on PATH.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { reportLateWarnings } from '../../../lib/util/late-warnings.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { sh } from '../../../lib/util/sh.ts';

export const SPECIAL = 'it\'s  "a" $HOME `b` $(c); \\q * & é #';
const REAL = ['dash', 'bash', 'cat', 'echo', 'env', 'flock', 'nice', 'nohup', 'timeout', 'xargs'];
const END_OF_CALL = '\x1e';
const read = (file: string): string => readFileSync(join(packageRoot, 'spec/util/sh-corpus', file), 'utf8');

/** The templates of one file, with `§` for the value. */
export function corpus(name: string): readonly string[] {
  const rows = read(`${name}.txt`).split('\n');
  return rows.filter((row) => /^[^#]/.test(row)).map((row) => row.replaceAll('¶', '\n'));
}

/** The arguments of the `sh` tag for a template. */
export function tagArguments(template: string, value: string): [TemplateStringsArray, ...string[]] {
  const raw = template.split('§');
  return [Object.assign([...raw], { raw }), ...raw.slice(1).map(() => value)];
}

/** Calls `sh` from a playbook outside of the package, because only such templates cause warnings. */
export const userSh: typeof sh = runInThisContext('(sh) => (...all) => sh(...all)', '/project/site.ts')(sh);

/** The warnings about scripts that the current run has not reported yet. */
export function scriptWarnings(): readonly string[] {
  const texts: string[] = [];
  reportLateWarnings((text, code) => code === 'script-quoting' && texts.push(text));
  return texts;
}

/** The warnings about the scripts that a function creates, one on each line. */
export function warningsOf(create: () => unknown): string {
  return inNewScope(() => {
    scriptWarnings();
    create();
    return scriptWarnings().join('\n');
  });
}

/** For each script: the calls of stubs with their arguments and input, the files that it has written, and its output. */
export function observe(shell: string, scripts: readonly string[]): readonly (readonly string[])[] {
  for (const script of scripts) assert.doesNotMatch(script, /(?:^|[;&|(>\n])\s*["']?\/\w/, 'absolute path');
  const root = mkdtempSync(join(tmpdir(), 'ts-play-sh-'));
  try {
    const bin = join(root, 'bin');
    mkdirSync(bin);
    writeFileSync(join(root, 'stub'), read('stub.sh'), { mode: 0o755 });
    for (const name of new Set(['sh', ...REAL, ...(scripts.join(' ').match(/\b[a-z][\w-]*/g) ?? [])])) {
      const program = name === 'sh' ? shell : name;
      symlinkSync(REAL.includes(program) ? `/usr/bin/${program}` : '../stub', join(bin, name));
    }
    const input = scripts.map((script, index) => {
      const folder = join(root, String(index));
      mkdirSync(folder);
      writeFileSync(join(folder, '.script'), `${script}\n`);
      if (script.includes('install.sh')) writeFileSync(join(folder, 'install.sh'), 'stub "$@"\n');
      return `cd "$HOME/${index}" || exit; (. ./.script) </dev/null 3>&1 2>&1
        for file in *; do [ ! -s "$file" ] || cat "$file"; done; printf '\\0'\n`;
    });
    const env = { PATH: `${bin}:${root}`, HOME: root, SHELL: join(bin, 'sh'), END: END_OF_CALL, SHLVL: '2' };
    const options = { input: input.join(''), env, cwd: root, timeout: 120_000 };
    const { stdout } = spawnSync(`/usr/bin/${shell}`, options);
    return String(stdout)
      .split('\0')
      .map((output) => output.split(`${END_OF_CALL}\x1f`));
  } finally {
    rmSync(root, { recursive: true });
  }
}
