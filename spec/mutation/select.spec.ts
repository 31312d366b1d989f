import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const load = <T>(name: string): Promise<T> => import(new URL(`./${name}.mjs`, import.meta.url).href);
const { parseOptions } = await load<{ parseOptions(args: string[], env: object): { paths: string[] } }>(
  'options',
);
const { selectLines, isSelected, sample } = await load<{
  selectLines(cwd: string, paths: string[], since?: string): Map<string, unknown>;
  isSelected(mutant: object, lines: unknown): boolean;
  sample<T>(mutants: T[], count: number, seed: string): T[];
}>('select');
const { parseSpec, isRelated } = await load<{
  parseSpec(spec: string, source: string): object;
  isRelated(spec: object, file: string): boolean;
}>('related');

describe('the options of npm run mutate @ci', () => {
  it('default to a sample of the whole product', () => {
    assert.deepEqual(parseOptions([], { SEED: '7' }), {
      paths: ['lib', 'roles', 'playbooks'],
      since: undefined,
      count: 150,
      seed: '7',
    });
    assert.deepEqual(parseOptions(['./lib/run/', '--since', 'x', '--count=1', '--seed=2'], { SEED: '7' }), {
      paths: ['lib/run'],
      since: 'x',
      count: 1,
      seed: '2',
    });
  });

  it('reject bad input with the usage', () => {
    for (const [word, error] of [
      ['nothing', 'no file'],
      ['spec', 'not in'],
      ['--count=0', 'positive'],
      ['--sinse', 'Unknown'],
    ] as const)
      assert.throws(() => parseOptions([word], {}), new RegExp(`${error}.*usage: npm run mutate`, 's'));
  });
});

describe('the lines to mutate @ci', () => {
  let cwd = '';
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=x', '-c', 'user.email=x@example.org', ...args], {
      cwd,
      env: { PATH: process.env['PATH'] },
    });
  /** Writes one line for each letter. */
  const write = (file: string, letters: string) =>
    writeFileSync(join(cwd, file), `${[...letters].join('\n')}\n`);

  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'ts-play-mutation-'));
    mkdirSync(join(cwd, 'lib'));
    for (const file of ['lib/edited.ts', 'lib/same.ts', 'lib/deleted.ts', 'lib/notes.md', 'outside.ts'])
      write(file, 'abcdefg');
    git('init', '-q');
    git('add', '.');
    git('commit', '-qm', 'first');
    for (const file of ['lib/edited.ts', 'lib/new.ts', 'lib/notes.md', 'outside.ts']) write(file, 'aXcefYZg');
    rmSync(join(cwd, 'lib/deleted.ts'));
  });
  after(() => rmSync(cwd, { recursive: true }));

  it('are in all TypeScript files of a directory', () => {
    assert.deepEqual([...selectLines(cwd, ['lib']).keys()].sort(), [
      'lib/edited.ts',
      'lib/new.ts',
      'lib/same.ts',
    ]);
  });

  it('are the changed lines and the untracked files since a commit', () => {
    const lines = selectLines(cwd, ['lib'], 'HEAD');
    const selected = (file: string) =>
      [1, 2, 3, 4, 5, 6, 7, 8].filter((line) => isSelected({ file, line }, lines)).join('');
    assert.deepEqual(['lib/edited.ts', 'lib/new.ts', 'lib/same.ts', 'outside.ts'].map(selected), [
      '267',
      '12345678',
      '',
      '',
    ]);
  });

  it('need a commit that exists', () =>
    assert.throws(() => selectLines(cwd, ['lib'], 'nothing'), /git diff failed.*nothing/));
});

describe('a sample of mutants @ci', () => {
  const mutants = Array.from({ length: 100 }, (_, line) => ({ file: 'a.ts', line }));

  it('depends on the seed, and not on the order of the mutants', () => {
    assert.deepEqual(sample(mutants.toReversed(), 10, '1').reverse(), sample(mutants, 10, '1'));
    assert.notDeepEqual(sample(mutants, 10, '2'), sample(mutants, 10, '1'));
    assert.deepEqual(
      [1, 10, 101].map((count) => sample(mutants, count, '1').length),
      [1, 10, 100],
    );
  });
});

describe('the related specs of a file @ci', () => {
  const importer = "import {\n  x,\n} from '../../../lib/run/a/other.ts';";
  for (const [spec, source, expected] of [
    ['spec/run/a/x.spec.ts', '', true],
    ['spec/run/a/inner/x.spec.ts', '', true],
    ['spec/run/x.spec.ts', '', true],
    ['spec/run/b/x.spec.ts', importer, true],
    ['spec/run/c/x.spec.ts', '', false],
    ['spec/cli/b/x.spec.ts', importer, false],
    ['spec/x.spec.ts', '', false],
  ] as const)
    it(`${expected ? 'include' : 'omit'} ${spec}`, () =>
      assert.equal(isRelated(parseSpec(spec, source), 'lib/run/a/file.ts'), expected));
});
