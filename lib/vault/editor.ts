import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { inputError, PlayError } from '../util/errors.ts';

/** A file system in memory: what is written there never reaches a disk. */
const MEMORY = '/dev/shm';

/**
 * Opens a text in `$EDITOR`. The text is in a file that only the user can read, in a folder of its own, so that the editor's
 * backups are there, too. The folder is removed at the end, also after an interrupt.
 * @param name the file's name, by which editors choose their colours
 * @throws PlayError `input` if the editor fails, `aborted` after an interrupt
 */
export async function editText(text: Buffer, name: string): Promise<Buffer> {
  const folder = mkdtempSync(join(existsSync(MEMORY) ? MEMORY : tmpdir(), 'ts-play-edit-'));
  const remove = () => rmSync(folder, { recursive: true, force: true });
  process.on('exit', remove);
  try {
    const file = join(folder, basename(name));
    writeFileSync(file, text, { mode: 0o600 });
    await runEditor(file);
    return readFileSync(file);
  } finally {
    remove();
    process.off('exit', remove);
  }
}

async function runEditor(file: string): Promise<void> {
  const editor = process.env['EDITOR'] || 'vi';
  // A shell, because the variable may contain options: EDITOR='code --wait'.
  const child = spawn('/bin/sh', ['-c', `exec ${editor} "$1"`, 'sh', file], { stdio: 'inherit' });
  let interrupted = false;
  // Ctrl-C also reaches the editor, which decides what it means.
  const onInterrupt = () => {};
  const onEnd = () => {
    interrupted = true;
    child.kill('SIGHUP');
  };
  process.on('SIGINT', onInterrupt).on('SIGTERM', onEnd).on('SIGHUP', onEnd);
  try {
    const [code, signal] = await once(child, 'close');
    if (interrupted || signal !== null)
      throw new PlayError({ kind: 'aborted', what: 'the editor was interrupted' });
    if (code !== 0) {
      throw inputError(`the editor failed with exit code ${code}: ${editor}`, {
        why: 'the file is unchanged',
        next: 'to use another editor: EDITOR=nano ts-play vault edit FILE',
      });
    }
  } finally {
    process.off('SIGINT', onInterrupt).off('SIGTERM', onEnd).off('SIGHUP', onEnd);
  }
}
