import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import { packageRoot } from '../../lib/util/package.ts';

/** Bundles the modules, and imports `main`. @returns the values that they have passed to `log`, in order */
async function logOf(modules: Readonly<Record<string, string>>): Promise<readonly unknown[]> {
  const { withLazyConstants } = await import(join(packageRoot, 'lib/launch/lazy-constants.mjs'));
  const { outputFiles } = await build({
    stdin: { contents: "require('main')" },
    bundle: true,
    write: false,
    format: 'cjs',
    minifyWhitespace: true,
    minifySyntax: true,
    plugins: [
      {
        name: 'modules',
        setup({ onResolve, onLoad }) {
          onResolve({ filter: /./ }, ({ path }) => ({
            path,
            namespace: 'spec',
            external: path.startsWith('node:'),
          }));
          onLoad({ filter: /./ }, ({ path }) => ({ contents: modules[path] ?? '' }));
        },
      },
    ],
  });
  const code = withLazyConstants(outputFiles[0]?.text, (path: string) => path !== 'spec:eager');
  const logged: unknown[] = [];
  runInThisContext(`(log, require) => {${code}}`)(
    (value: unknown) => logged.push(value) && value,
    (path: string) => logged.push(path) && process.getBuiltinModule(path),
  );
  return logged;
}

describe('lazy constants in the bundle @ci', () => {
  it('evaluates a constant once, on first use', async () => {
    const logged = await logOf({
      values: "export const unused = log('unused'), short = log(0), object = { count: log(1) };",
      main: "import { short, object } from 'values'; log('start'); object.count++; log([object.count, short, short]);",
    });
    assert.deepEqual(logged, ['start', 1, 0, [2, 0, 0]]);
  });

  it('runs statements, reassigned variables and excluded modules on import, in order', async () => {
    const logged = await logOf({
      eager: "export const saved = log('eager');",
      counter:
        "export let a = log(1), b = log(2); export function change() { a++; [b] = [7]; } log('statement');",
      index: "export * from 'eager'; export * from 'counter';",
      main: "import { a, b, change } from 'index'; log('start'); change(); log([a, b]);",
    });
    assert.deepEqual(logged, ['eager', 1, 2, 'statement', 'start', [2, 7]]);
  });

  it('requires a Node.js module once for all its imports, and keeps the state of a pattern', async () => {
    const logged = await logOf({
      values:
        "import { sep } from 'node:path'; export const name = 'two words', word = /\\w+/g; export const root = () => sep;",
      main: `import { join } from 'node:path'; import { name, root, word } from 'values';
log([join(root(), name), word.exec(name)[0], word.exec(name)[0]]);`,
    });
    assert.deepEqual(logged, ['node:path', ['/two words', 'two', 'words']]);
  });

  it('keeps the names of functions, and the state of constants with short names', async () => {
    const logged = await logOf({
      values: 'export const SHORT = [], LONG_ONE = { count: log(1) }, A_FUNCTION = () => {};',
      main: `import { SHORT, LONG_ONE, A_FUNCTION } from 'values';
SHORT.push(++LONG_ONE.count); log([SHORT, { LONG_ONE }, A_FUNCTION.name]);`,
    });
    assert.deepEqual(logged, [1, [[2], { LONG_ONE: { count: 2 } }, 'A_FUNCTION']]);
  });

  it('fills the namespace of a module on first use, with its current values', async () => {
    const logged = await logOf({
      values: 'export let count = 0; export const LIST = [1]; export function add() { count++; }',
      main: `import * as first from 'values'; const second = require('values');
second.add(); log([{ ...first }.count, second.LIST]);`,
    });
    assert.deepEqual(logged, [[1, [1]]]);
  });

  it('distinguishes a constant from properties and parameters with its name', async () => {
    const logged = await logOf({
      values: "export const key = String('k'); export class Base { key = 1; }",
      main: `import { key, Base } from 'values'; class Child extends Base {}
log([{ key }, { [key]: new Child().key }, [5].map((key) => key), Child.name]);`,
    });
    assert.deepEqual(logged, [[{ key: 'k' }, { k: 1 }, [5], 'Child']]);
  });
});
