import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Shell code, and where it comes from. */
export interface Code {
  readonly origin: string;
  readonly text: string;
}

interface Comment {
  readonly file: string;
  readonly line: number;
  readonly endColumn: number;
  readonly level: string;
  readonly code: number;
  readonly message: string;
}

/** The rules for a variable and for a command's output without quotes. */
const UNQUOTED = [2086, 2046];
/** The ends of code in which these are meant to be split into words. */
const SPLIT = [
  /\$\{?(2|all|chosen|held|left|named|options|others|reading|running|units)\b\S*$/,
  /(set -- \$.*|erl_call \$name|p' \$f|\$\((getent ahosts|head -c) .*)$/,
];
/** ShellCheck does not see that `eval` or a trap sets these. */
const SET_BY_EVAL = /^(set_[A-Z_]+|code) is referenced/;

const PROGRAM = process.env['TS_PLAY_SHELLCHECK'] ?? 'shellcheck';

export function hasShellcheck(): boolean {
  return spawnSync(PROGRAM, ['--version']).status === 0;
}

/**
 * ShellCheck's errors and warnings for POSIX sh, and the variables without quotes, from one call.
 * @param excluded numbers of rules
 */
export async function shellcheck(
  all: readonly Code[],
  excluded: readonly number[],
): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-shellcheck-'));
  try {
    for (const [at, { text }] of all.entries()) writeFileSync(join(folder, String(at)), `${text}\n`);
    const options = [
      '--norc',
      '--shell=sh',
      '--severity=info',
      '--format=json1',
      `--exclude=${excluded.join()}`,
    ];
    const output = await new Promise<string>((resolve, reject) => {
      const files = all.map((_, at) => String(at));
      // The exit code 1 means findings.
      execFile(PROGRAM, [...options, ...files], { cwd: folder, maxBuffer: 2 ** 26 }, (error, stdout) =>
        error && error.code !== 1 ? reject(error) : resolve(stdout),
      );
    });
    const { comments }: { readonly comments: readonly Comment[] } = JSON.parse(output);
    return comments.flatMap(({ file, line, endColumn, level, code, message }) => {
      const { origin, text = '' } = all[Number(file)] ?? {};
      const row = text.split('\n')[line - 1] ?? '';
      const isSplit = SPLIT.some((pattern) => pattern.test(row.slice(0, endColumn - 1)));
      if (UNQUOTED.includes(code) ? isSplit : level === 'info') return [];
      return SET_BY_EVAL.test(message) ? [] : `${origin}: SC${code} ${message}: ${row.slice(0, 200)}`;
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
