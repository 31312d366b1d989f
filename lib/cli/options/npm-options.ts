// Without `--`, npm consumes the options of `npm run play --check`, and the intended dry run would change hosts.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { inputError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';

/** The npm commands that pass arguments to a program. */
const NPM_COMMANDS = /^(?:run|run-script|exec|start|stop|restart|test)$/;
/** Options that users give to npm on purpose, as in `npx --yes`. */
const NPM_OPTIONS = /^--(?:yes|force|version|json|all|verbose)$/;
/** Options whose `npm_config_*` variables are also common in containers and CI. */
const AMBIGUOUS = /^--(?:user|group|host|name|timeout|namespace|profile)$/;
/** A shell is usually between npm and ts-play, and scripts can call npm again. */
const MAX_ANCESTORS = 6;

/** Rejects a command if npm has consumed one of its options. @throws PlayError `input` */
export function rejectOptionsTakenByNpm({ options }: Command, args: readonly string[]): void {
  if (!isStartedByNpm()) return;
  const typed = npmArguments();
  const isCheck = args.includes('--check') || args.includes('-C');
  // A parameter can have the name of any npm setting, so parameters are checked separately.
  const candidates = options.filter(
    (option) =>
      !option.attributeName().startsWith('parameter ') && !args.some((word) => word === option.short),
  );
  const long = [
    ...candidates.flatMap((option) => option.long ?? []),
    ...(isCheck ? [] : ['--check', '--dry-run']),
  ];
  // npm expands the short options that it knows, so those that remain were meant for ts-play.
  const short = candidates.flatMap((option) => option.short ?? []);
  reject(
    [
      ...long.filter((flag) => typed.includes(flag) || (!AMBIGUOUS.test(flag) && isInEnvironment(flag))),
      ...short.filter((flag) => typed.some((word) => word.startsWith(flag))),
    ],
    args,
  );
}

/** Rejects a run if npm has consumed a parameter of the playbook. @throws PlayError `input` */
export function rejectParamsTakenByNpm(params: readonly string[], args: readonly string[]): void {
  if (!isStartedByNpm()) return;
  const flags = params
    .flatMap((name) => [name, name.replaceAll('_', '-')])
    .flatMap((name) => [`--${name}`, `--no-${name}`]);
  reject(
    npmArguments().filter((word) => flags.includes(word)),
    args,
  );
}

function isStartedByNpm(): boolean {
  return NPM_COMMANDS.test(process.env['npm_command'] ?? '');
}

function reject(flags: readonly string[], args: readonly string[]): void {
  const { npm_command: command, npm_lifecycle_event: name, npm_lifecycle_script: script = '' } = process.env;
  // A script can forward an option itself, as in `-l $npm_config_limit`.
  const isForwarded = (flag: string) =>
    script.includes(variableOf(flag)) || args.some((word) => word.split('=')[0] === flag);
  const lost = [...new Set(flags)].filter((flag) => !NPM_OPTIONS.test(flag) && !isForwarded(flag));
  if (lost.length === 0) return;
  const start = command === 'exec' ? 'npm exec -- ts-play …' : `npm run ${name} --`;
  throw inputError(`npm did not pass ${lost.join(', ')} to ts-play, so nothing was run`, {
    why: 'npm reads all options before -- as its own configuration (npm_config_*)',
    next: `put -- before the options: ${start} ${lost.join(' ').replace('--dry-run', '--check')} …`,
  });
}

function variableOf(flag: string): string {
  return `npm_config_${flag.replace(/^--(?:no-)?/, '').replaceAll('-', '_')}`;
}

/** Whether npm has exported the option, and no `.npmrc` file sets it. npm exports `--no-write` as an empty value. */
function isInEnvironment(flag: string): boolean {
  const { env } = process;
  const value = env[variableOf(flag)];
  if (value === undefined || flag.startsWith('--no-') !== ['', 'false'].includes(value)) return false;
  const setting = new RegExp(
    `^\\s*${flag.replace(/^--(?:no-)?/, '').replaceAll('-', '[-_]')}\\s*(?:=|$)`,
    'm',
  );
  const files = [
    join(env['npm_config_local_prefix'] ?? '.', '.npmrc'),
    env['npm_config_userconfig'],
    env['npm_config_globalconfig'],
  ];
  return !files.some((file) => file !== undefined && setting.test(textOf(file)));
}

/**
 * The arguments before `--` of the npm processes that started ts-play. npm overwrites its process title and exports nothing
 * for `-C`, so only its open log file has them. The list is empty without `/proc`.
 */
function npmArguments(): readonly string[] {
  const found: string[] = [];
  let pid = process.ppid;
  for (let depth = 0; depth < MAX_ANCESTORS && pid > 1; depth += 1) {
    const status = textOf(`/proc/${pid}/status`);
    if (/^Name:\tnpm /.test(status)) {
      const [own = ''] = (/^\d+ verbose argv (.*)/m.exec(logOf(pid))?.[1] ?? '').split(' "--"');
      // npm expands -C to --prefix, which then lacks its directory, and -D to --save-dev.
      const restored = own.replace(/"--prefix"$/, '"-C"').replace('"--save-dev"', '"-D"');
      found.push(...(restored.match(/(?<= ")-[\w-]+/g) ?? []));
    }
    pid = Number(/^PPid:\t(\d+)/m.exec(status)?.[1]);
  }
  return found;
}

function logOf(pid: number): string {
  try {
    const descriptors = readdirSync(`/proc/${pid}/fd`).map((name) => `/proc/${pid}/fd/${name}`);
    return textOf(descriptors.find((path) => readlinkSync(path).endsWith('-debug-0.log')) ?? '');
  } catch {
    return '';
  }
}

function textOf(path: string): string {
  return orUndefined(() => readFileSync(path, 'utf8')) ?? '';
}
