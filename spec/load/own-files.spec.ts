import assert from 'node:assert/strict';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { importCode } from '../../lib/load/import-code.ts';
import { packageRoot } from '../../lib/util/package.ts';

describe("the files of a user's code @ci", () => {
  it('lack those that ts-play loads meanwhile, which would make a plan look changed', async () => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-own-files-')));
    const [main, part] = [join(folder, 'main.ts'), join(folder, 'part.ts')];
    const shipped = join(packageRoot, 'dist/bundle/erlang/prelude.json');
    delete createRequire(import.meta.url).cache[shipped];
    try {
      writeFileSync(part, 'export const one = 1;');
      writeFileSync(main, `import './part.ts';\nexport default require(${JSON.stringify(shipped)});`);
      const { exported, files } = await importCode(main, 'playbook', folder);
      assert.ok(Object.hasOwn(Object(exported), 'text'));
      assert.deepEqual(files.toSorted(), [main, part]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
