import assert from 'node:assert/strict';
import { importCode } from '../../lib/load/import-code.ts';
import { withTypes } from '../../lib/load/load-code.ts';
import { loader, setUpLoader } from '../../lib/load/loader.ts';
import { inNewScope } from '../../lib/util/run-scope.ts';
import { type Files, TemporaryProject } from './project.ts';

const MAIN = `const log: string[] = [];
using first = { [Symbol.dispose]: () => void log.push('disposed') };
await using second = { [Symbol.asyncDispose]: async () => void log.push('awaited') };
for (using each of [{ [Symbol.dispose]: () => void log.push('item') }]) log.push(typeof each);
const { filename } = import.meta;
export default [
  log,
  filename.endsWith('/main.ts'),
  new Date(0).toTemporalInstant().equals(Temporal.Instant.from('1970-01-01T00:00Z')),
  new Map<string, number>().getOrInsert('a', 1),
  Error.isError(first),
  Object.groupBy([1], String),
  Iterator.concat([1], [2]).toArray(),
  Uint8Array.fromHex('ff').toBase64(),
  /(?i:a)[\\p{L}--[a-z]]/v.test('AB'),
];`;
const VALUES = [
  ['object', 'item', 'awaited', 'disposed'],
  true,
  true,
  1,
  false,
  { 1: [1] },
  [1, 2],
  '/w==',
  true,
];
const tsconfig = (compilerOptions: object): Files => ({ 'tsconfig.json': { compilerOptions } });

describe('code for Node.js 26 @ci', () => {
  const { notice } = loader();
  let project: TemporaryProject;
  beforeEach(() => {
    project = new TemporaryProject();
    setUpLoader({ notice: assert.fail });
  });
  afterEach(() => {
    project.dispose();
    setUpLoader({ notice });
  });

  function load(files: Files): Promise<unknown> {
    project.write(files);
    const [main, cache] = [project.path('main.ts'), project.path('.cache')];
    return inNewScope(async () =>
      structuredClone((await withTypes(main, cache, importCode(main, 'playbook', cache))).exported),
    );
  }

  const PROJECTS: Readonly<Record<string, Files>> = {
    'without a tsconfig.json': {},
    'with the tsconfig.json of 0.5.0': tsconfig({ target: 'es2025', lib: ['es2025'], module: 'nodenext' }),
    'with an old target and decorators @full': {
      ...tsconfig({ target: 'es2020', experimentalDecorators: true }),
      'main.ts': `@((_: object) => {}) class A { a = 1 }\n${MAIN}`,
    },
  };
  for (const [title, files] of Object.entries(PROJECTS))
    it(`passes the type check and runs ${title}`, async () => {
      assert.deepEqual(await load({ 'main.ts': MAIN, ...files }), VALUES);
    });

  it('is rejected if it uses a function of a later version @full', async () => {
    await assert.rejects(load({ 'main.ts': 'export default () => Iterator.zip([[1]]);' }), /type error.*zip/);
  });
});
