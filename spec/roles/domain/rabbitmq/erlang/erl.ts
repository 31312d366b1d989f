import { execFileSync } from 'node:child_process';

/** Runs Erlang on this machine, without a broker. @returns what it prints */
export const erl = (...args: readonly string[]) =>
  execFileSync(
    process.env['TS_PLAY_ERL'] ?? 'erl',
    ['+S', '1', '-noinput', '-boot', 'no_dot_erlang', ...args],
    {
      encoding: 'utf8',
      env: { ...process.env, ERL_CRASH_DUMP_SECONDS: '0' },
    },
  );
