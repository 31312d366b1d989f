import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

/** The expressions that the project's plugins reject in a file of this directory. */
function rejected(directory: string, expressions: readonly string[]): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'ts-play-plugins-'));
  try {
    for (const path of ['biome.json', 'lib/dev'])
      cpSync(join(packageRoot, path), join(root, path), { recursive: true });
    mkdirSync(join(root, directory), { recursive: true });
    writeFileSync(join(root, directory, 'a.ts'), expressions.join(';\n'));
    const args = ['lint', '--vcs-enabled=false', '--reporter=github', directory];
    const biome = join(packageRoot, 'node_modules/.bin/biome');
    const { stdout } = spawnSync(biome, args, { cwd: root, encoding: 'utf8' });
    return expressions.filter((_, at) => new RegExp(`title=plugin,.*,line=${at + 1},`).test(stdout));
  } finally {
    rmSync(root, { recursive: true });
  }
}

describe('the lint of the engine @ci', () => {
  it("rejects a test of a task type's name, and accepts other types", () => {
    const wrong = [
      "task.type === 'command'",
      "type !== 'postgresUser'",
      "type.name === 'template'",
      'NAMES.includes(entry.task.type)',
      'switch (task.type) {}',
    ];
    const right = ["event.type === 'task'", "event.type === 'gate'", "schema.type === 'string'"];
    assert.deepEqual(rejected('lib/run', [...right, ...wrong]), wrong);
  });

  it("rejects a search in an error's text, and accepts a test of its code", () => {
    const wrong = [
      "error.what.endsWith('does not exist')",
      "error.why?.includes('incomplete')",
      '/refused/.test(what)',
      '/refused/.exec(messageOf(thrown))',
    ];
    const right = ["error.code === 'locked'", "path.startsWith('/etc')", "message.type.startsWith('a')"];
    assert.deepEqual(rejected('lib/features/undo', [...right, ...wrong]), wrong);
  });
});
