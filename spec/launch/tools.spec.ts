import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { hasTools, installTools } = (await import(join(packageRoot, 'lib/launch/tools.mjs'))) as {
  hasTools(root: string): boolean;
  installTools(root: string, install: (prefix: string) => void): void;
};

const PACKAGES = {
  '': { devDependencies: { '@scope/tool': '1' } },
  'node_modules/@scope/tool': { bin: { tool: 'index.js' } },
  'node_modules/indirect': {},
};
const LINKED = ['node_modules/@scope/tool/index.js', 'node_modules/.bin/tool'];

function write(directory: string, path: string, text: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
}

function install(prefix: string): void {
  for (const path of [...LINKED, 'node_modules/indirect/index.js']) write(prefix, path, path);
}

describe("the contributors' tools @ci", () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ts-play-tools-'));
    write(root, 'spec/tools/package.json', '{}');
    write(root, 'spec/tools/package-lock.json', JSON.stringify({ packages: PACKAGES }));
    assert.equal(hasTools(root), false);
    installTools(root, install);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('are linked with their commands and without their dependencies, also after the clone has moved', () => {
    renameSync(root, `${root}-moved`);
    root = `${root}-moved`;
    assert.equal(hasTools(root), true);
    for (const path of LINKED) assert.equal(readFileSync(join(root, path), 'utf8'), path);
    assert.equal(existsSync(join(root, 'node_modules/indirect')), false);
  });

  for (const [event, cause] of Object.entries({
    'a change of the manifest': () => write(root, 'spec/tools/package.json', '{ "private": true }'),
    'the removal of a link': () => rmSync(join(root, 'node_modules/.bin/tool')),
    'a failed installation': () => assert.throws(() => installTools(root, () => assert.fail())),
  })) {
    it(`are installed again after ${event}`, () => {
      cause();
      assert.equal(hasTools(root), false);
      installTools(root, install);
      assert.equal(hasTools(root), true);
    });
  }

  it("are not in the lock file of the build, and include the package's optional peers", () => {
    const read = (path: string) => JSON.parse(readFileSync(join(packageRoot, path), 'utf8'));
    const { devDependencies } = read('spec/tools/package.json');
    const { packages } = read('package-lock.json');
    for (const name of Object.keys(devDependencies)) assert.ok(!packages[`node_modules/${name}`], name);
    assert.deepEqual({ ...devDependencies, ...read('package.json').peerDependencies }, devDependencies);
  });
});
