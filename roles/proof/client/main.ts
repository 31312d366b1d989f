// The proof's clients, as a separate process: main.js start FOLDER [WRAPPER…], run FOLDER, stop FOLDER, kill FOLDER.
import { spawn } from 'node:child_process';
import {
  createWriteStream,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startLoad } from './load.ts';
import { type ClientSpec, LOST_AFTER } from './spec.ts';

/** Confirms that each publisher must get before the clients are ready. */
const READY_CONFIRMS = 20;

/** Seconds that the clients have to consume the remaining messages and to write their figures. */
const STOP_SECONDS = LOST_AFTER + 90;

const [, program = '', verb, folder, ...wrapper] = process.argv;
if (folder === undefined) {
  console.error('usage: main start|run|stop|kill FOLDER');
  process.exit(1);
}
if (verb === 'start') await start(folder);
else if (verb === 'run') await run(folder);
else if (verb === 'stop') await stop(folder);
else if (verb === 'kill') signal(folder, 'SIGKILL');

/** Starts `run` as a detached process, and passes this process's stdin on to it. */
async function start(work: string): Promise<void> {
  signal(work, 'SIGKILL');
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const log = openSync(join(work, 'log'), 'a');
  const [command = process.execPath, ...args] = [...wrapper, process.execPath, program, 'run', work];
  const child = spawn(command, args, { detached: true, stdio: ['pipe', log, log] });
  const { stdin } = child;
  if (stdin === null) throw new Error('the child process has no stdin');
  stdin.end(readFileSync(0));
  await new Promise((resolve) => stdin.once('close', resolve));
  child.unref();
  for (let i = 0; i < 600 && pidOf(work) === undefined && child.exitCode === null; i += 1) await sleep(100);
  if (pidOf(work) !== undefined) process.exit(0);
  console.error(readFileSync(join(work, 'log'), 'utf8') || 'the clients did not start');
  process.exit(1);
}

async function run(work: string): Promise<void> {
  const spec = JSON.parse(readFileSync(0, 'utf8')) as ClientSpec;
  try {
    killLeftovers(spec);
    await runClients(work, spec);
    process.exit(0);
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}

/** Kills leftover clients of the same cluster, because they would consume the messages of these ones. */
function killLeftovers({ hostname, port }: ClientSpec): void {
  // All labs use the same addresses, each in its own network namespace.
  const network = existsSync('/proc/self/ns/net') ? readlinkSync('/proc/self/ns/net') : 'net';
  const folder = join(
    homedir(),
    '.cache',
    'ts-play',
    'prove',
    `${network}-${hostname}-${port}`.replaceAll(/[^\w.-]/g, '-'),
  );
  mkdirSync(folder, { recursive: true });
  const before = pidOf(folder, basename(program));
  if (before !== undefined) process.kill(before, 'SIGKILL');
  writeFileSync(join(folder, 'pid'), String(process.pid));
}

/** Stops the clients, and waits for their figures. */
async function stop(work: string): Promise<void> {
  const figures = join(work, 'figures.json');
  signal(work, 'SIGTERM');
  for (let i = 0; i < STOP_SECONDS * 5; i += 1) {
    if (existsSync(figures)) process.exit(0);
    if (pidOf(work) === undefined) break;
    await sleep(200);
  }
  if (existsSync(figures)) process.exit(0);
  console.error(`the clients wrote no results: see ${join(work, 'log')}`);
  process.exit(1);
}

function signal(work: string, name: NodeJS.Signals): void {
  const pid = pidOf(work);
  if (pid !== undefined) process.kill(pid, name);
}

/** The pid of the clients if they are running. A later process with the same pid is ignored. */
function pidOf(work: string, argument = work): number | undefined {
  const file = join(work, 'pid');
  if (!existsSync(file)) return undefined;
  const pid = Number(readFileSync(file, 'utf8'));
  try {
    process.kill(pid, 0);
    const proc = `/proc/${pid}/cmdline`;
    return !existsSync(proc) || readFileSync(proc, 'utf8').includes(argument) ? pid : undefined;
  } catch {
    return undefined;
  }
}

/** Runs all clients of a run until SIGTERM or their time limit, then writes `figures.json` to the folder. */
async function runClients(folder: string, spec: ClientSpec): Promise<void> {
  const journal = createWriteStream(join(folder, 'journal.jsonl'));
  let end = Date.now() + spec.atMost * 1000;
  process.once('SIGTERM', () => {
    end = 0;
  });
  await writeFile(join(folder, 'pid'), String(process.pid));

  const load = await startLoad(
    spec,
    (event) => journal.writable && journal.write(`${JSON.stringify(event)}\n`),
  );
  while (Date.now() < end && !load.hasConfirms(READY_CONFIRMS)) await sleep(200);
  if (Date.now() < end) await writeFile(join(folder, 'ready'), '');
  while (Date.now() < end) await sleep(200);
  const figures = await load.finish();

  await new Promise<void>((resolve) => journal.end(resolve));
  await writeFile(join(folder, 'figures.part'), JSON.stringify(figures));
  await rename(join(folder, 'figures.part'), join(folder, 'figures.json'));
}
