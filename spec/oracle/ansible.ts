import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { packageRoot } from '../../lib/util/package.ts';
import type { Answer, Attempt, Case } from './case.ts';

/** By default the Python that Debian's packages belong to; another one may come first in the PATH. */
export const PYTHON = process.env['TS_PLAY_ORACLE_PYTHON'] ?? '/usr/bin/python3';

/** Why ansible-core can't be asked on this machine; undefined if it can. get-ansible.mjs installs it in CI. */
export function missingAnsible(): string | undefined {
  const { status } = spawnSync(PYTHON, ['-c', 'import ansible']);
  return status === 0 ? undefined : 'ansible-core is not installed: apt-get install ansible-core';
}

/** A process that has ansible-core loaded and answers one case after the other. */
export class Ansible {
  readonly #child: ChildProcess;
  readonly #waiting: ((line: string | undefined) => void)[] = [];
  #stderr = '';
  #ended = false;

  constructor() {
    this.#child = spawn(PYTHON, [join(packageRoot, 'spec/oracle/answer.py')], {
      env: { ...process.env, LC_ALL: 'C.UTF-8' },
      stdio: 'pipe',
    });
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr += chunk.toString();
    });
    if (this.#child.stdout) {
      createInterface({ input: this.#child.stdout }).on('line', (line) => this.#waiting.shift()?.(line));
    }
    this.#child.on('close', () => {
      this.#ended = true;
      for (const answer of this.#waiting.splice(0)) answer(undefined);
    });
  }

  /** @param folder where the files of the case are; its name must be new, because Ansible remembers what it read. */
  async ask(folder: string, question: Case): Promise<Attempt<Answer>> {
    const { sources, playbookFolder = 'none', extraVars = [], patterns = [], templated = false } = question;
    const line = new Promise<string | undefined>((resolve) => this.#waiting.push(resolve));
    const asked = {
      folder,
      sources: sources.map((source) => absolute(folder, source)),
      playbookFolder: join(folder, playbookFolder),
      extraVars,
      patterns,
      templated,
      hashBehaviour: question.hashBehaviour ?? 'replace',
    };
    if (!this.#ended) this.#child.stdin?.write(`${JSON.stringify(asked)}\n`);
    const answer = this.#ended ? undefined : await line;
    if (answer === undefined) throw new Error(`answer.py has ended: ${this.#stderr}`);
    return JSON.parse(answer) as Attempt<Answer>;
  }

  close(): void {
    this.#child.stdin?.end();
  }
}

/** A list of hosts is no path. */
export function absolute(folder: string, source: string): string {
  return source.includes(',') ? source : join(folder, source);
}
