import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Connection,
  connectLocal,
  definePlaybook,
  parseInventory,
  type RunResult,
  run,
  sh,
  type Task,
} from '../../lib/index.ts';
import { type TaskCase, taskContract } from '../../lib/testing/index.ts';

/** A folder that is empty at the start of each test of the current `describe`. */
export function emptyFolder(): string {
  const root = join(tmpdir(), `ts-play-case-${randomUUID()}`);
  beforeEach(() => mkdirSync(root));
  afterEach(() => rmSync(root, { recursive: true }));
  return root;
}

/** Hides this machine's packages from the contract: other specs install some meanwhile. */
async function open(): Promise<Connection> {
  const local = connectLocal();
  return {
    run: (command, options) => local.run(`export DPKG_ADMINDIR=/nonexistent\n${command}`, options),
    close: () => local.close(),
  };
}

/** One test of the task contract on this machine for each case. */
export function meetContract(root: string, cases: readonly TaskCase[]): void {
  const options = { open, watch: [root] };
  for (const { title, check } of taskContract(cases, options)) it(title, check).timeout('1m');
}

/** A title, the text of a file, tasks, and the text or the error that they must give. Texts are formats of printf. */
export type TextCase = readonly [string, string | undefined, Task | readonly Task[], string | RegExp];

export function textCases(path: string, cases: readonly TextCase[]): readonly TaskCase[] {
  return cases.map(([title, before, tasks, after]) => ({
    title,
    given: before === undefined ? sh`:` : sh`printf -- ${before} >${path}; chmod 640 ${path}`,
    tasks,
    ...(after instanceof RegExp
      ? { refused: after }
      : { shows: [sh`printf -- ${after} | diff - ${path}`, ''], changes: [`content ${path}`] }),
  }));
}

/** Runs tasks on this machine, which can stand for several hosts. */
export function runHere(tasks: readonly Task[], { check = false, hosts = 'here' } = {}): Promise<RunResult> {
  const inventory = parseInventory(
    `all: {vars: {ansible_connection: local}, hosts: {${hosts}}}`,
    'hosts.yml',
  );
  return run(definePlaybook({ plays: [{ name: 'case', hosts: 'all', tasks }] }), { inventory, check });
}

/** The status of each task and handler, with its error. */
export async function statuses(tasks: readonly Task[], check = false): Promise<readonly string[]> {
  return (await runHere(tasks, { check })).tasks.map(({ status, error }) =>
    error ? `${status}: ${error.what}` : status,
  );
}

/** A valid public key that differs for each number. */
export function publicKey(number: number): string {
  const data = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0 '), Buffer.alloc(32, number)]);
  return `ssh-ed25519 ${data.toString('base64')}`;
}
