import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { onAbort } from '../../../util/abort.ts';
import { ansibleEnvironment, ansibleProgram } from '../../../util/ansible-program.ts';
import { killTree } from '../../../util/kill-tree.ts';
import { packageRoot, refuseBundled } from '../../../util/package.ts';
import { workingDirectory } from '../../../util/working-directory.ts';
import { findAnsible } from '../installation.ts';
import { type Answer, serve } from './socket.ts';

/** For how many milliseconds its output is read after its end: a process of a local task may keep it open. */
const DRAIN_MS = 500;
/** The path of a Unix socket has about 100 bytes, and Python makes further ones below the workspace. */
const LONGEST_TMP = 40;

/** The files that Ansible loads from this package. @throws Error in a program's bundle */
export function pythonFolder(): string {
  refuseBundled();
  return join(packageRoot, 'lib/extras/ansible/play/python');
}

interface Launch {
  readonly options: readonly string[];
  /** None for roles, whose play is not a file. */
  readonly playbook: string | undefined;
  readonly answer: Answer;
  /** Whether a password file is the standard input. */
  readonly readsStdin: boolean;
  /** Gets only complete lines, so that no secret is split. */
  readonly onLines: (stream: 'stdout' | 'stderr', text: string) => void;
  readonly signal: AbortSignal;
}

/** Runs `ansible-playbook` in a private directory until it ends or the signal aborts. @returns how it has ended */
export async function runAnsible(launch: Launch): Promise<string> {
  const workspace = mkdtempSync(join(tmpdir().length > LONGEST_TMP ? '/tmp' : tmpdir(), 'ts-play-ansible-'));
  const remove = () => rmSync(workspace, { recursive: true, force: true, maxRetries: 3 });
  process.once('exit', remove);
  try {
    cpSync(pythonFolder(), workspace, { recursive: true });
    cpSync(join(packageRoot, 'lib/extras/ansible/module/host/cache.py'), join(workspace, 'host_cache.py'));
    const close = await serve(join(workspace, 'socket'), launch.answer);
    return await runPython(join(workspace, 'ts_play_main.py'), launch).finally(close);
  } finally {
    process.off('exit', remove);
    remove();
  }
}

async function runPython(
  main: string,
  { options, playbook, readsStdin, onLines, signal }: Launch,
): Promise<string> {
  signal.throwIfAborted();
  const { python, package: folder } = findAnsible();
  // Ansible requires an existing file, even if it does not read it.
  const args = [
    '-u',
    main,
    dirname(folder),
    ansibleProgram('ansible-playbook'),
    ...options,
    playbook ?? main,
  ];
  // In its own session it gets no Ctrl-C, and can't use the terminal.
  const child = spawn(python, args, {
    cwd: workingDirectory(),
    env: ansibleEnvironment(),
    detached: true,
    stdio: [readsStdin ? 'inherit' : 'ignore', 'pipe', 'pipe'],
  });
  for (const stream of ['stdout', 'stderr'] as const)
    readLines(child[stream], (text) => onLines(stream, text));
  const kill = () => killTree(child);
  const release = onAbort([signal], kill);
  process.prependOnceListener('exit', kill);
  child.once('exit', () => setTimeout(kill, DRAIN_MS).unref());
  try {
    const [code, killedBy] = await once(child, 'close');
    return killedBy ? `the signal ${killedBy}` : `exit code ${code}`;
  } finally {
    release();
    process.off('exit', kill);
  }
}

function readLines(stream: Readable, onLines: (text: string) => void): void {
  let rest = '';
  stream.setEncoding('utf8').on('data', (chunk: string) => {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) onLines(rest + chunk.slice(0, end));
    rest = end > 0 ? chunk.slice(end) : rest + chunk;
  });
  stream.on('close', () => rest !== '' && onLines(rest));
}
