import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { hostCommand } from '../../../lib/extras/lab/inside.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { sha256Of } from '../../../lib/util/sha256.ts';
import { WITHOUT_EXTRA_CERTIFICATES } from '../../support/certificates-env.ts';
import { keepLogs } from './logs.ts';

/** The lab of this checkout's tests, as in the runner. Other labs are not touched. */
export const LAB = process.env.TS_PLAY_TEST_LAB ?? `e2e-${sha256Of(resolve(packageRoot), 6)}`;
export const SITE = join(packageRoot, 'playbooks', 'site.ts');
export const PROFILE = join(packageRoot, 'inventory', 'lab.profile.yml');
/** The packages of the bare hosts in specs. One list, so that only one image is built. */
export const CONTAINER_PACKAGES = 'systemd-container,dbus,podman,runc';
export const INVENTORY = join(packageRoot, 'spec/hosts/support/inventory.yml');
/** A separate cache for the tests, so that earlier builds on this machine don't affect them. A run of several specs shares one. */
export const CACHE = process.env.TS_PLAY_TEST_CACHE ?? ownCache();
export const IS_CACHE_SHARED = CACHE === process.env.TS_PLAY_TEST_CACHE;

export function ownCache(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-e2e-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
const BIN = join(packageRoot, 'lib', 'bin.mjs');

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Options {
  readonly stdin?: string;
  readonly env?: Readonly<NodeJS.ProcessEnv>;
  readonly cwd?: string;
  /** Milliseconds after which the command is killed. */
  readonly limit?: number;
  /** Called with every line of stdout as it arrives. */
  readonly onLine?: (line: string, kill: (signal: NodeJS.Signals) => void) => void;
}

/** Runs a command and waits for its end, with a time limit. */
export function command(argv: readonly string[], options: Options = {}): Promise<Ended> {
  const [program = '', ...args] = argv;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      cwd: options.cwd ?? packageRoot,
      env: { ...process.env, TS_PLAY_CACHE: CACHE, TS_PLAY_UNDO: 'true', ...options.env },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    let stdout = '';
    let stderr = '';
    let partial = '';
    const timer = setTimeout(() => child.kill('SIGKILL'), options.limit ?? 1_200_000);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) options.onLine?.(line, (signal) => child.kill(signal));
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += text;
    });
    child.stdin.on('error', () => {}).end(options.stdin ?? '');
    child.on('error', reject);
    child.on('close', (code) => {
      clearTimeout(timer);
      if (code === 0) logPlaybook(argv);
      resolve({ code, stdout, stderr });
    });
  });
}

/** Tells the runner which playbook a successful command has run, for its comparison with spec/host-specs.mjs. */
function logPlaybook(argv: readonly string[]): void {
  const log = process.env.TS_PLAY_TEST_PLAYBOOK_LOG;
  const playbook = argv.find((word) => word.endsWith('.ts'));
  if (log && playbook && !argv.includes('--check')) appendFileSync(log, `${basename(playbook)}\n`);
}

/** Runs ts-play from the command line. */
export function tsPlay(args: readonly string[], options?: Options): Promise<Ended> {
  // Only `lab up` and `demo` download something.
  const isOffline = args[0] !== 'demo' && args[1] !== 'up';
  const env = { ...(isOffline && WITHOUT_EXTRA_CERTIFICATES), ...options?.env };
  return command([process.execPath, BIN, ...args], { ...options, env });
}

/** Runs `ts-play lab …` for the lab of the tests. A new lab gets the profile of the playbooks. @throws Error when it fails */
export async function lab(verb: string, ...args: readonly string[]): Promise<string> {
  // The runner deletes this directory if the spec passes.
  const logs = process.env.TS_PLAY_TEST_HOST_LOGS;
  if (verb === 'down' && logs) keepLogs(LAB, logs);
  const profile = verb === 'up' && !existsSync(labPaths(LAB).description) ? ['--profile', PROFILE] : [];
  const { code, stdout, stderr } = await tsPlay(['lab', verb, '--name', LAB, ...profile, ...args]);
  if (code !== 0) throw new Error(`lab ${verb} ${args.join(' ')}: exit ${code}\n${stdout}${stderr}`);
  if (verb === 'up' && IS_CACHE_SHARED)
    await Promise.all([...new Set(stdout.match(/hadoop\d+/g))].map((host) => on(host, NO_OPTIMISER)));
  return stdout.trim();
}

/** Specs that share their builds don't test the compiler, which is three times as fast with `-O0`. */
const NO_OPTIMISER = `folder=/usr/lib/gcc/$(uname -m)-linux-gnu
mkdir -p "$folder" && printf '*self_spec:\\n+ -O0\\n\\n' >"$folder/specs"`;

/**
 * Runs shell code inside a host, without SSH and without starting ts-play: specs poll with it. The code is no argument, because
 * the specs of another lab search all arguments for passwords. @returns its stdout; throws if it fails
 */
export async function on(
  host: string,
  script: string,
  options: Pick<Options, 'onLine'> = {},
): Promise<string> {
  const argv = await hostCommand(LAB, host, ['sh', '-c', 'eval "$(cat)"']);
  const { code, stdout, stderr } = await command(['nsenter', ...argv], { ...options, stdin: script });
  if (code !== 0) throw new Error(`on ${host}: exit ${code}\n${script}\n${stdout}${stderr}`);
  return stdout.trim();
}

/** The result of a run with `--output json`. */
export interface Played extends Ended {
  readonly events: readonly RunEvent[];
  readonly recap: Extract<RunEvent, { type: 'recap' }>;
}

let inventoryInUse = INVENTORY;

/** Sets the default inventory of {@link play}. The runner starts a process for each spec. */
export function useInventory(path: string): void {
  inventoryInUse = path;
}

/** Runs a playbook on the lab of the tests. */
export function play(
  playbook: string,
  args: readonly string[] = [],
  options: Options & { readonly inventory?: string } = {},
): Promise<Played> {
  return run(
    [playbook, '-i', options.inventory ?? inventoryInUse, '-e', `lab_name=${LAB}`, ...args],
    options,
  );
}

/** Runs a command of ts-play that prints events. */
export async function run(args: readonly string[], options: Options = {}): Promise<Played> {
  return playedOf(await tsPlay([...args, '--output', 'json'], options));
}

/** A signal ended a run before its recap. */
export class KilledError extends Error {}

/** Reads the output of `--output json`. */
export function playedOf(ended: Ended): Played {
  if (ended.code === null && !ended.stdout.includes('"type":"recap"'))
    throw new KilledError(`the run was killed:\n${ended.stdout}\n${ended.stderr}`);
  const events = ended.stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as RunEvent);
  const recap = events.at(-1);
  if (recap?.type !== 'recap')
    throw new Error(`the last line is no recap:\n${ended.stdout}\n${ended.stderr}`);
  return { ...ended, events, recap };
}

export const site = (args?: readonly string[], options?: Options) => play(SITE, args, options);

/** `host | role | task` of every task that ended with this status. In check mode, `changed` means `would change`. */
export function tasksWith(status: string, { events }: Played): readonly string[] {
  return events
    .flatMap((event) =>
      event.type === 'task' && event.status.replace('would change', 'changed') === status ? [event] : [],
    )
    .map(({ host, role, task }) => `${host} | ${role} | ${task}`)
    .sort();
}

/** The errors of a run, for the message of an assertion. */
export function troubles({ events, stderr }: Played): string {
  const errors = events.flatMap((event) =>
    ('error' in event && event.error) || (event.type === 'gate' && event.reasons.length > 0)
      ? [JSON.stringify(event)]
      : [],
  );
  return [...errors, stderr].join('\n');
}
