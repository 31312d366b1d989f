import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { loadInventory } from '../../lib/index.ts';
import { importCode } from '../../lib/load/import-code.ts';
import { withTypes } from '../../lib/load/load-code.ts';
import { loader, setUpLoader } from '../../lib/load/loader.ts';
import type { PlayError } from '../../lib/util/errors.ts';
import { inNewScope } from '../../lib/util/run-scope.ts';
import { type Files, TemporaryProject } from './project.ts';

const tsconfig = (options: object, rest: object = {}): Files => ({
  'tsconfig.json': { compilerOptions: { lib: ['es2023'], ...options }, ...rest },
});
const ALIASED: Files = {
  'src/config.ts': 'export default 8080;',
  'main.ts': "export { default } from '@/config';",
};
const paths = { '@/*': ['./src/*'] };
const PACKAGE: Files = {
  'node_modules/redis/index.js': "exports.from = 'package';",
  'node_modules/redis/index.d.ts': 'export const from: string;',
  'redis.ts': "export const from = 'project';",
  'main.ts': "export { from as default } from 'redis';",
};
const FIELDS = 'class A { a = 1; b?: number }\nexport default Object.keys(new A());';

describe("a project's tsconfig.json @full", () => {
  const { notice } = loader();
  let project: TemporaryProject;
  let notices: string[];
  beforeEach(() => {
    project = new TemporaryProject();
    setUpLoader({ notice: (text) => notices.push(text) });
  });
  afterEach(() => {
    project.dispose();
    setUpLoader({ notice });
  });

  /** Writes files, and returns the default export of main.ts in a new run. */
  function load(files: Files, isChecked = false): Promise<unknown> {
    project.write(files);
    notices = [];
    const [main, cache] = [project.path('main.ts'), project.path('.cache')];
    return inNewScope(async () => {
      const loading = importCode(main, 'playbook', cache);
      return (await (isChecked ? withTypes(main, cache, loading) : loading)).exported;
    });
  }
  const check = (files: Files): Promise<unknown> => load(files, true);

  const CHECKED: Readonly<Record<string, readonly [Files, unknown]>> = {
    'aliases of an extended file, with comments and options that TypeScript 7 has removed @ci': [
      {
        ...ALIASED,
        ...tsconfig({ moduleResolution: 'node', target: 'es5' }, { extends: './config/base' }),
        'config/base.json':
          '// shared\n{ "compilerOptions": { "baseUrl": "..", "paths": { "@/*": ["src/*"], } } }',
      },
      8080,
    ],
    'the defaults of TypeScript 5 @ci': [
      {
        'tsconfig.json': {},
        'node_modules/typescript/package.json': { version: '5.9.3' },
        'node_modules/@types/build/index.d.ts': 'type Build = number;',
        'main.ts': 'const next = (n, _?: HeadersInit): Build => n + 1;\nexport default next(1);',
      },
      2,
    ],
    'ambient types, without the errors of unrelated files': [
      {
        ...tsconfig({ types: ['tool/globals'] }, { include: ['src'] }),
        'node_modules/tool/package.json': { exports: { './globals': './dist/g.d.ts' } },
        'node_modules/tool/dist/g.d.ts': 'type A = 1;',
        'src/env.d.ts': 'type B = 2;',
        'src/setup.ts': 'export {};\ndeclare global { type C = 3 }',
        'src/unrelated.ts': 'export const a: string = (;',
        'main.ts': 'export default [1, 2, 3] satisfies [A, B, C];',
      },
      [1, 2, 3],
    ],
    'legacy decorators': [
      {
        ...tsconfig({ experimentalDecorators: true, strictPropertyInitialization: false }),
        'main.ts': `const seen: string[] = [];
const column = (_: object, key: string) => { seen.push(key); };
class User { @column name: string; @column age = 7; }
export default [seen, new User().age];`,
      },
      [['name', 'age'], 7],
    ],
    'a package instead of a file of the same name in baseUrl': [
      { ...PACKAGE, ...tsconfig({ baseUrl: '.' }), 'redis.ts': 'export {};' },
      'package',
    ],
  };
  for (const [title, [files, expected]] of Object.entries(CHECKED))
    it(`loads and checks ${title}`, async () => {
      assert.deepEqual([await check(files), notices], [expected, []]);
    });

  const LOADED: Readonly<Record<string, readonly [Files, unknown]>> = {
    'a file in baseUrl': [
      { ...ALIASED, ...tsconfig({ baseUrl: '.' }), 'main.ts': "export { default } from 'src/config.js';" },
      8080,
    ],
    'the first target that exists': [
      { ...ALIASED, ...tsconfig({ paths: { '@/*': ['./none/*', './src/*'] } }) },
      8080,
    ],
    'aliases of the reference that includes the file': [
      {
        ...ALIASED,
        'tsconfig.json': { files: [], references: [{ path: './web.json' }, { path: './node.json' }] },
        'web.json': { include: ['web'] },
        'node.json': { include: ['*.ts'], compilerOptions: { paths } },
      },
      8080,
    ],
    'an alias instead of the package that it names': [
      { ...PACKAGE, ...tsconfig({ paths: { redis: ['./redis.ts'] } }) },
      'project',
    ],
    'a package whose alias has only types': [
      { ...PACKAGE, ...tsconfig({ paths: { redis: ['./r.d.ts'] } }), 'r.d.ts': 'export {};' },
      'package',
    ],
    'standard decorators': [
      {
        ...tsconfig({}),
        'main.ts':
          'const twice = () => ({ init: (n: number) => 2 * n });\nclass A { @twice accessor n = 2 }\nexport default new A().n;',
      },
      4,
    ],
    JSX: [
      {
        ...tsconfig({ jsx: 'react', jsxFactory: 'h' }),
        'page.tsx': 'const h = (tag: string) => tag;\nexport default <br />;',
        'main.ts': "export { default } from './page';",
      },
      'br',
    ],
    'a template literal beside a class field exactly': [
      {
        ...tsconfig({ target: 'es2020' }),
        'main.ts': `class A {\n\n  a = \`x\n\n  \${1}\n\${\n2} y\`;\n}\nexport default new A().a;`,
      },
      'x\n\n  1\n2 y',
    ],
  };
  for (const [title, [files, expected]] of Object.entries(LOADED))
    it(`loads ${title}`, async () => assert.deepEqual(await load(files), expected));

  for (const encoding of ['utf8', 'utf16le'] as const)
    it(`is read as ${encoding} with a byte order mark`, async () => {
      writeFileSync(
        project.path('tsconfig.json'),
        `\uFEFF${JSON.stringify({ compilerOptions: { paths } })}`,
        encoding,
      );
      assert.equal(await load(ALIASED), 8080);
    });

  it('applies to loadInventory', async () => {
    project.write({
      ...ALIASED,
      ...tsconfig({ paths }),
      'hosts.ts':
        "import port from '@/config';\nexport default () => ({ all: { hosts: { ['web' + port]: null } } });",
    });
    assert.deepEqual([...(await loadInventory(project.path('hosts.ts'))).hosts.keys()], ['web8080']);
  });

  it('keeps the line of an error in a file with decorators', async () => {
    const main = "const d = () => {};\n\nclass A {\n  @d a = 1;\n}\n\nthrow new Error('here');";
    const error = await load({ ...tsconfig({ experimentalDecorators: true }), 'main.ts': main }).catch(
      (thrown) => thrown,
    );
    assert.equal((error as PlayError).where.line, 7);
  });

  it('is named in a warning if an alias replaces an imported package', async () => {
    await load({ ...PACKAGE, ...tsconfig({ paths: { redis: ['./redis.ts'] } }) });
    assert.match(notices.join(), /alias "redis" of .* replaces the installed package redis/);
    await load({ 'main.ts': "export { from as default } from './redis';" });
    assert.deepEqual(notices, []);
  });

  it('is named for an alias without a file', async () => {
    await assert.rejects(load({ ...ALIASED, ...tsconfig({ paths: { '@/*': ['./lib/*'] } }) }), {
      next: /alias "@\/\*" of .*tsconfig\.json/,
    });
  });

  it('compiles again after a change', async () => {
    assert.deepEqual(await load({ ...tsconfig({ target: 'es2022' }), 'main.ts': FIELDS }), ['a', 'b']);
    assert.deepEqual(await load(tsconfig({ target: 'es2020' })), ['a']);
  });

  it('resolves again after a change', async () => {
    await load({ ...ALIASED, ...tsconfig({ paths }), 'next/config.ts': 'export default 9090;' });
    assert.equal(await load(tsconfig({ paths: { '@/*': ['./next/*'] } })), 9090);
  });

  it('checks again after a change of an extended file', async () => {
    const base = (strict: boolean): Files => ({ 'base.json': { compilerOptions: { strict } } });
    await check({
      ...tsconfig({}, { extends: './base.json' }),
      ...base(false),
      'main.ts': 'export default (a, b) => a + b;',
    });
    await assert.rejects(check(base(true)), { why: /TS7006/ });
  });

  const WARNED: Readonly<Record<string, readonly [Files, RegExp]>> = {
    'is stricter than the defaults': [
      tsconfig({ noUncheckedIndexedAccess: true }),
      /type error with the settings .*main\.ts:1:/,
    ],
    'extends a missing file': [tsconfig({}, { extends: '@tsconfig/none' }), /is not used: .*@tsconfig\/none/],
    'names missing types': [tsconfig({ types: ['none'] }), /is not used for the type check: .*'none'/],
    'has a syntax error': [
      { 'tsconfig.json': '{\n"compilerOptions": {} "include": ["."] }' },
      /tsconfig\.json:2:23: ',' expected/,
    ],
  };
  for (const [title, [files, warning]] of Object.entries(WARNED))
    it(`only warns, also from the cache, if it ${title}`, async () => {
      await check({ ...files, 'main.ts': "export default 'a b'.split(' ')[0].length;" });
      await check({});
      assert.match(notices.join(), warning);
    });
});
