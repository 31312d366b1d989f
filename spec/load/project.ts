import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Texts by path. An object is written as JSON. */
export type Files = Readonly<Record<string, string | object>>;

/** A user's project in a temporary folder. */
export class TemporaryProject {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-project-')));

  path(name: string): string {
    return join(this.folder, name);
  }

  write(files: Files): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(this.path(name)), { recursive: true });
      writeFileSync(this.path(name), typeof content === 'string' ? content : JSON.stringify(content));
    }
  }

  dispose(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
