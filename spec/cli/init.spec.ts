import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { manual } from '../support/manual.ts';
import { type CommandOutput, Workplace } from './command.ts';
import { LanguageServer } from './language-server.ts';

describe('a project that ts-play init creates @full', () => {
  const place = new Workplace();
  const project = place.path('my site');
  const read = (path: string) => readFileSync(join(project, path), 'utf8');

  before(async () => {
    const { code, stdout, stderr } = await place.run('init', 'my site');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^created my site\/package\.json$[\s\S]*^ {2}cd 'my site'$/m);
    install();
  });
  after(() => place.dispose());

  /** Installs the dependencies like npm, but without a registry. */
  function install(): void {
    const { name, dependencies, devDependencies } = JSON.parse(read('package.json')) as {
      readonly name: string;
      readonly dependencies: Readonly<Record<string, string>>;
      readonly devDependencies: Readonly<Record<string, string>>;
    };
    assert.equal(name, 'my-site');
    assert.ok(existsSync(join(project, dependencies['ts-play']?.replace(/^file:/, '') ?? 'missing')));
    const bin = join(project, 'node_modules/.bin');
    mkdirSync(bin, { recursive: true });
    link(packageRoot, 'ts-play');
    for (const each of Object.keys(devDependencies)) link(join(packageRoot, 'node_modules', each), each);
    symlinkSync(join(packageRoot, 'lib/bin.mjs'), join(bin, 'ts-play'));
    symlinkSync(join(packageRoot, 'node_modules/typescript/bin/tsc'), join(bin, 'tsc'));
  }

  function link(from: string, name: string): void {
    const to = join(project, 'node_modules', name);
    mkdirSync(dirname(to), { recursive: true });
    symlinkSync(from, to);
  }

  const npm = (...args: readonly string[]) => run('npm', ...args);

  function run(program: string, ...args: readonly string[]): Promise<CommandOutput> {
    const { options } = place.commandLine();
    return new Promise((resolve) => {
      execFile(program, [...args], { ...options, cwd: project }, (error, stdout, stderr) =>
        resolve({ code: error ? Number(error.code ?? 1) : 0, stdout, stderr }),
      );
    });
  }

  it('passes its type check and --syntax-check', async () => {
    const { code, stdout, stderr } = await npm('run', 'check');
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /no errors in site\.ts/);
  });

  it('passes its spec', async () => {
    const { code, stdout, stderr } = await npm('test');
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /pass 1\b/);
  });

  it('runs on this machine @ci', async () => {
    const path = place.path('greeting.txt');
    const { code, stdout, stderr } = await run('npx', 'ts-play', 'site.ts', '-e', `greeting_path=${path}`);
    assert.equal(code, 0, stdout + stderr);
    assert.equal(readFileSync(path, 'utf8'), 'Welcome to localhost\n');
  });

  it('works with all commands in the manual', async () => {
    const text =
      manual('start/install.md', 'Create a project') +
      manual('guide/inventory.md', 'Inspect the inventory') +
      manual('reference/cli.md', 'Completion in the shell');
    const blocks = [...text.matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(([, block = '']) => block);
    // `init` was the first command.
    const script = blocks.join('').replace(/.* ts-play init site\n/, '');
    const { code, stdout, stderr } = await run('sh', '-euc', script.replaceAll('npx ', 'node_modules/.bin/'));
    assert.equal(code, 0, stdout + stderr);
    const [, example = ''] = /^```\n(greeting_path[\s\S]*?)^```/m.exec(text) ?? [];
    assert.ok(stdout.includes(example), stdout);
  });

  it('has schemas that are up to date', async () => {
    const before = ['inventory.schema.json', 'vars.schema.json'].map(read);
    const { code, stderr } = await npm('run', 'schema');
    assert.equal(code, 0, stderr);
    assert.deepEqual(['inventory.schema.json', 'vars.schema.json'].map(read), before);
  });

  it('is never overwritten', async () => {
    writeFileSync(join(project, 'site.ts'), 'mine');
    const { code, stderr } = await place.run('init', 'my site');
    assert.equal(code, 1);
    assert.match(stderr, /would be overwritten[\s\S]*package\.json[\s\S]*site\.ts/);
    assert.equal(read('site.ts'), 'mine');
    mkdirSync(place.path('half'));
    writeFileSync(place.path('half/.gitignore'), '');
    assert.equal((await place.run('init', 'half')).code, 1);
    assert.deepEqual(readdirSync(place.path('half')), ['.gitignore']);
    assert.ok(existsSync(join(project, 'group_vars')));
  });

  describe('in an editor with the YAML language server', () => {
    let server: LanguageServer;
    before(async () => {
      server = new LanguageServer(project);
      await server.start();
    });
    after(() => server.stop());

    it('has no mistakes', async () => {
      for (const path of ['inventory.yml', 'group_vars/web.yml'])
        assert.deepEqual(await server.open(join(project, path), read(path)), [], path);
    });

    it('shows a mistake in the inventory at its place', async () => {
      const text = `${read('inventory.yml')}  vars:\n    ansible_port: many\n    greeting_txt: hello\n`;
      const found = await server.open(join(project, 'wrong.yml'), text);
      const lines = text.split('\n');
      const places = found.map(({ range: { start } }) => [lines[start.line]?.trim(), start.character]);
      assert.deepEqual(places.sort(), [
        ['ansible_port: many', 18],
        ['greeting_txt: hello', 4],
      ]);
    });

    it('shows a mistake in group_vars, and completes the names of variables and groups', async () => {
      const [modeline] = read('group_vars/web.yml').split('\n');
      const path = join(project, 'group_vars/all.yml');
      const [first] = await server.open(path, `${modeline}\ngreeting_text: [1]\n`);
      assert.deepEqual(first?.range.start, { line: 1, character: 15 }, first?.message);
      const begun = join(project, 'group_vars/db.yml');
      await server.open(begun, `${modeline}\ngreet\n`);
      assert.ok((await server.complete(begun, 1, 5)).includes('greeting_path'));
      const hosts = join(project, 'new.yml');
      await server.open(hosts, `${read('inventory.yml').split('\n')[0]}\nw\n`);
      assert.ok((await server.complete(hosts, 1, 1)).includes('web'));
    });
  });
});
