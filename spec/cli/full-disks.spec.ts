import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, truncateSync } from 'node:fs';
import { Workplace } from './command.ts';

const playbook = (tasks: string) => `import { debug, definePlaybook, file, restart } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [${tasks}] }] });`;
const FILL = 'mount -t tmpfs -o size=64k,mode=700 none disk; ! cat /dev/zero >disk/fill 2>/dev/null';

describe('a full disk @ci', () => {
  let place: Workplace;
  beforeEach(function () {
    if (process.getuid?.() !== 0) this.skip();
    place = new Workplace();
    mkdirSync(place.path('disk'));
    place.write({ hosts: 'one ansible_connection=local' });
  });
  afterEach(() => place?.dispose());

  /** Runs ts-play as `"$@"` of a script with its own mounts. */
  function run(script: string, ...args: readonly string[]) {
    const { argv, options } = place.commandLine(...args, '-i', 'hosts');
    const { status, stdout, stderr } = spawnSync('unshare', ['--mount', 'sh', '-ec', script, 'sh', ...argv], {
      ...options,
      env: { ...options.env, TS_PLAY_UNDO: 'false' },
      encoding: 'utf8',
    });
    return { status, output: stdout + stderr };
  }

  const CACHES = {
    'with the cache and the temporary files': `${FILL}; export TMPDIR=$PWD/disk`,
    'or a read-only one with the cache @full': 'mount -t tmpfs -o ro,mode=700 none disk',
  };
  for (const [title, mount] of Object.entries(CACHES)) {
    const script = `${mount}; TS_PLAY_CACHE=$PWD/disk "$@"; find disk -type f ! -name fill -printf 'left: %p'`;

    it(`${title} stops no playbook, and keeps no part of an entry`, () => {
      place.write({
        'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }',
        'ts-play-vars.d.ts': '',
        'text.ts': "export class Text { accessor value = 'from an alias' }",
        'site.ts': `import { Text } from '@/text';\n${playbook('debug(new Text().value)')}`,
      });
      const { status, output } = run(script, 'site.ts');
      assert.equal(status, 0, output);
      assert.match(output, /from an alias/);
      assert.doesNotMatch(output, /left:/);
    });

    it(`${title} hides no type error @full`, () => {
      place.write({ 'site.ts': `const port: number = '80';\n${playbook('')}` });
      assert.match(run(script, 'site.ts').output, /type error in the playbook/);
    });

    it(`${title} stops no reading of facts @full`, () => {
      const { status, output } = run(script, 'facts', 'all', '--max-age', '60');
      assert.equal(status, 0, output);
    });
  }

  it('has cut the entries of the cache, which are then made again @full', async () => {
    place.write({ 'ts-play-vars.d.ts': '', 'site.ts': playbook("debug('whole')") });
    await place.run('site.ts', '-i', 'hosts');
    const entries = readdirSync(place.path('cache'), { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile());
    assert.equal(files.length, 3);
    for (const { parentPath, name } of files) truncateSync(`${parentPath}/${name}`, 30);
    const { code, stdout, stderr } = await place.run('site.ts', '-i', 'hosts');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /whole/);
  });

  it('on a host is named, also if the script does not name it', () => {
    const notify = "{ notify: restart('none') }";
    place.write({ 'site.ts': playbook(`file({ path: '${place.path('f')}', content: 'a' }, ${notify})`) });
    const script = `${FILL}; mkdir -p /var/lib/ts-play; mount --move disk /var/lib/ts-play; "$@"`;
    const { status, output } = run(script, 'site.ts', '--no-type-check');
    assert.equal(status, 2, output);
    assert.match(output, /the file system at \/var\/lib\/ts-play is full/);
  });
});
