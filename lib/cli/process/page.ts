import { spawn } from 'node:child_process';

/** Prints a text; on a terminal in `$PAGER`, so that it does not stay in the terminal's history. */
export async function page(text: Buffer): Promise<void> {
  if (!process.stdout.isTTY) {
    process.stdout.write(text);
    return;
  }
  const pager = process.env['PAGER'] || 'less';
  const child = spawn('/bin/sh', ['-c', pager], { stdio: ['pipe', 'inherit', 'inherit'] });
  // A pager that ends before it has read everything.
  child.stdin.on('error', () => {});
  child.stdin.end(text);
  const code = await new Promise((resolve) => child.on('close', resolve));
  // The shell found no pager.
  if (code === 127) process.stdout.write(text);
}
