import { chmodSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { Workplace } from '../command.ts';

/** A team's repository. In a clone, `init` asks npm for the package's files, which takes seconds, so a stand-in answers. */
export class Repository extends Workplace {
  constructor(options?: ConstructorParameters<typeof Workplace>[0]) {
    super(options);
    this.write({ '.bin/npm': `#!/bin/sh\necho '[{ "files": [{ "path": "package.json" }] }]'\n` });
  }

  /** Creates the directories too, and makes scripts executable. */
  override write(files: Readonly<Record<string, string>>): void {
    for (const name of Object.keys(files)) mkdirSync(dirname(this.path(name)), { recursive: true });
    super.write(files);
    for (const [name, text] of Object.entries(files))
      if (text.startsWith('#!')) chmodSync(this.path(name), 0o755);
  }

  override commandLine(...args: readonly string[]) {
    const { argv, options } = super.commandLine(...args);
    const env = {
      ...options.env,
      PATH: `${this.path('.bin')}:${process.env['PATH']}`,
      ANSIBLE_HOME: this.path('.ansible'),
      LC_ALL: 'C.UTF-8',
    };
    return { argv, options: { ...options, env } };
  }
}
