import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { importCode } from '../../lib/load/import-code.ts';

describe('a long-lived process @ci', function () {
  this.timeout(120_000);
  let directory: string;
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
  const load = async () => (await importCode(join(directory, 'main.ts'), 'playbook', directory)).exported;
  const outdated = (name: string) => ({ code: 'outdated-module', where: { file: join(directory, name) } });

  beforeEach(() => {
    directory = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-native-')));
    write('main.ts', "import { version } from './outer.mjs';\nexport default version;");
    write('outer.mjs', "export { version } from './inner.mjs';");
    write('inner.mjs', 'export const version = 1;');
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('rejects a run after an indirectly imported JavaScript module has changed', async () => {
    assert.equal(await load(), 1);
    write('inner.mjs', 'export const version = 1;');
    assert.equal(await load(), 1);
    write('inner.mjs', 'export const version = 2;');
    await assert.rejects(load(), outdated('inner.mjs'));
  });

  /** Runs a program that imports a module and edits it before its first run. @returns the code of its error */
  function loadAfterEdit(variables: NodeJS.ProcessEnv = {}): string {
    write(
      'program.mjs',
      `import { writeFileSync } from 'node:fs';
      import { importCode } from '${new URL('../../dist/lib/load/import-code.js', import.meta.url).href}';
      import './inner.mjs';
      writeFileSync('inner.mjs', 'export const version = 2;');
      await importCode(process.cwd() + '/main.ts', 'playbook', process.cwd()).catch(({ code }) => console.log(code));`,
    );
    const { NODE_V8_COVERAGE: _, ...others } = process.env;
    const env = { ...others, ...variables };
    return execFileSync(process.execPath, ['program.mjs'], { cwd: directory, env, encoding: 'utf8' }).trim();
  }

  it('rejects its first run if the program has imported an older version', () => {
    assert.equal(loadAfterEdit(), 'outdated-module');
  });

  it("keeps the branch counters of the program's coverage", () => {
    const raw = join(directory, 'coverage');
    loadAfterEdit({ NODE_V8_COVERAGE: raw });
    const functions = readdirSync(raw)
      .flatMap((name): Profiler.ScriptCoverage[] => JSON.parse(readFileSync(join(raw, name), 'utf8')).result)
      .find(({ url }) => url.endsWith('/native-modules.js'))?.functions;
    assert.equal(functions?.find(({ functionName }) => functionName === 'isEdited')?.isBlockCoverage, true);
  });
});
