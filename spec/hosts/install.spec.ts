import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot, version } from '../../lib/util/package.ts';
import { labWithoutBrokers } from './support/cluster.ts';
import { command, LAB, lab, on } from './support/lab.ts';
import { NPM } from './support/project.ts';

const HOST = 'hadoop001';
const PLAYBOOK = `import { definePlaybook, file } from 'ts-play';
import site from 'ts-play/playbooks/site';
import { haPolicy } from 'ts-play/roles/ha-policy';
import { source } from './source.ts';
void [haPolicy, site.make];
export default definePlaybook({ plays: [{ name: 'mine', hosts: 'all', tasks: [file({ path: '/etc/mine', source })] }] });
`;
const PROGRAM = `import { definePlaybook, file, loadInventory, run } from 'ts-play';
import site from 'ts-play/playbooks/site';
const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [file({ path: '/etc/mine', content: 'by program\\n' })] }] });
const types = new Set();
const result = await run(playbook, { inventory: await loadInventory('hosts.yml'), onEvent: (event) => types.add(event.type) });
console.log(JSON.stringify({ exitCode: result.exitCode, changed: result.hosts.${HOST}.changed, recap: types.has('recap'), shipped: site.name }));
`;
const PLAY = ['node_modules/.bin/ts-play', 'mine.ts', '-i', 'hosts.yml'];

describe('an installation outside the checkout @full', function () {
  this.timeout('10m');

  let home: string;
  before(async () => {
    home = await mkdtemp(join(tmpdir(), 'ts-play-user-'));
    await labWithoutBrokers([HOST]);
  });
  after(async () => {
    await rm(home, { recursive: true, force: true });
    await lab('down');
  });

  async function ok(folder: string, ...argv: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await command(argv, { cwd: join(home, folder), env: NPM });
    assert.equal(code, 0, `${argv.join(' ')}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Copies a file with the name of the project in it to the host. */
  async function runsPlaybook(project: string): Promise<void> {
    const files = {
      'mine.ts': PLAYBOOK,
      'source.ts': "export const source: string = 'name.txt';\n",
      'name.txt': project,
      'hosts.yml': `all: { hosts: { ${HOST}: { ansible_connection: lab, lab_name: ${LAB} } } }\n`,
    };
    for (const [name, text] of Object.entries(files)) await writeFile(join(home, project, name), text);
    await ok(project, ...PLAY);
    assert.equal(await on(HOST, 'cat /etc/mine'), project);
  }

  it('from a tarball creates a project that needs neither the tarball nor the installation', async () => {
    const tarball = join(home, `ts-play-${version()}.tgz`);
    await ok('', 'npm', 'pack', packageRoot);
    await ok('', 'npm', 'install', '--global', '--prefix', join(home, 'global'), '--ignore-scripts', tarball);
    assert.equal(await ok('', 'global/bin/ts-play', '--version'), `${version()}\n`);
    await ok('', 'global/bin/ts-play', 'init', 'made');
    for (const path of [tarball, join(home, 'global')]) await rm(path, { recursive: true });
    await ok('made', 'npm', 'install', '--ignore-scripts');
    await runsPlaybook('made');
  });

  it('keeps working after a move, with type checks', async () => {
    await rename(join(home, 'made'), join(home, 'moved'));
    await runsPlaybook('moved');
    await writeFile(join(home, 'moved/source.ts'), "export const source: unknown = 'name.txt';\n");
    const wrong = await command(PLAY, { cwd: join(home, 'moved') });
    assert.equal(wrong.code, 1);
    assert.match(wrong.stderr, /mine\.ts:6:\d+/);
  });

  it('can be used as a library', async () => {
    await writeFile(join(home, 'moved/program.mjs'), PROGRAM);
    const said = await ok('moved', process.execPath, 'program.mjs');
    assert.deepEqual(JSON.parse(said), { exitCode: 0, changed: 1, recap: true, shipped: 'site' });
    assert.equal(await on(HOST, 'cat /etc/mine'), 'by program');
  });

  it('shows its packages to npm, imports them, and has their licences', async () => {
    const listed = await ok('moved', 'npm', 'ls', '--all', '--omit=dev');
    const notices = await readFile(join(home, 'moved/node_modules/ts-play/THIRD-PARTY-NOTICES'), 'utf8');
    const imported = ['ssh2', 'p-queue', 'yaml', 'ajv', 'listr2'];
    for (const name of imported) assert.match(listed, new RegExp(` ${name}@\\d`));
    for (const name of [...imported, 'node-ssh'])
      assert.match(notices, new RegExp(`^${name} \\d+\\.\\d+\\.\\d+ \\(\\w+\\)\\n[^=]*Copyright`, 'm'));
    assert.deepEqual(`${listed}${notices}`.match(/\bssh2[@ ]\d+/g), ['ssh2@2', 'ssh2 2']);
    await rm(join(home, 'moved/node_modules/yaml'), { recursive: true });
    const { stderr } = await command([process.execPath, 'program.mjs'], { cwd: join(home, 'moved') });
    assert.match(stderr, /Cannot find package 'yaml'/);
  });

  it('from a git URL is built, also with a type error in a spec, and init packs that build and names the commit', async () => {
    await mkdir(join(home, 'repo/spec'), { recursive: true });
    await writeFile(join(home, 'repo/spec/wrong.spec.ts'), 'export const text: string = 1;\n');
    await ok('repo', 'git', 'init');
    await ok('repo', 'git', `--work-tree=${packageRoot}`, 'add', '--all');
    await ok('repo', 'git', 'add', 'spec/wrong.spec.ts');
    await ok(
      'repo',
      'git',
      '-c',
      'user.name=spec',
      '-c',
      'user.email=spec@example.com',
      'commit',
      '-qm',
      'All',
    );
    const url = `git+file://${home}/repo`;
    await mkdir(join(home, 'cloned'));
    await writeFile(join(home, 'cloned/package.json'), '{ "private": true, "type": "module" }');
    await ok('cloned', 'npm', 'install', '--allow-git=all', url);
    await runsPlaybook('cloned');
    await ok('', 'cloned/node_modules/.bin/ts-play', 'init', 'next');
    const commit = (await ok('repo', 'git', 'rev-parse', 'HEAD')).trim();
    const manifest = await readFile(join(home, 'next/package.json'), 'utf8');
    assert.ok(manifest.includes(`"ts-play": "file:vendor/ts-play-${version()}.tgz"`), manifest);
    const origin = await readFile(join(home, 'next/vendor/README.md'), 'utf8');
    assert.ok(origin.includes(`${url}#${commit}`), origin);
  });
});
