import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Searches the arguments and the environments of all processes on this machine, many times a second. The hosts of a lab share its
 * kernel, so their processes are among them.
 */
export class ProcessWatch {
  readonly #folder = mkdtempSync(join(tmpdir(), 'ts-play-watch-'));
  readonly #child;
  readonly #closed;
  #output = '';

  constructor(texts: readonly string[]) {
    writeFileSync(join(this.#folder, 'texts'), `${texts.join('\n')}\n`, { mode: 0o600 });
    // The texts must not be arguments of the search itself.
    const search = `while [ -e texts ]; do
grep -lsaF -f texts /proc/[0-9]*/cmdline /proc/[0-9]*/environ | while read -r file; do
  printf '%s: %s\\n' "$file" "$(tr '\\0' ' ' <"\${file%/*}/cmdline" | head -c 300)"
done
echo round
sleep 0.02
done 2>/dev/null`;
    this.#child = spawn('sh', ['-c', search], { cwd: this.#folder, stdio: ['ignore', 'pipe', 'ignore'] });
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
    });
    this.#closed = once(this.#child, 'close');
  }

  /** Waits until a whole search has begun and ended from now on. */
  async searchedAll(): Promise<void> {
    const rounds = () => this.#output.match(/^round$/gm)?.length ?? 0;
    const wanted = rounds() + 2;
    while (rounds() < wanted) await once(this.#child.stdout, 'data');
  }

  /** Ends the search. @returns the processes that had one of the texts, and how often all processes were searched */
  async end(): Promise<{ readonly found: readonly string[]; readonly rounds: number }> {
    rmSync(this.#folder, { recursive: true, force: true });
    await this.#closed;
    const lines = this.#output.split('\n').filter(Boolean);
    const found = new Set(lines.filter((line) => line !== 'round'));
    return { found: [...found], rounds: lines.filter((line) => line === 'round').length };
  }
}
