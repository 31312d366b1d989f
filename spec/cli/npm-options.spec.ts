import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { quote } from '../../lib/util/sh.ts';
import { Workplace } from './command.ts';

describe('options that npm consumes @ci', () => {
  const place = new Workplace();
  const { argv, options } = place.commandLine('site.mjs', '-i', 'hosts.ini');
  const play = argv.map(quote).join(' ');
  const npm = (args: string, env: NodeJS.ProcessEnv = {}) => {
    rmSync(place.path('made'), { force: true });
    const { status, stderr } = spawnSync('npm', args.split(' '), {
      ...options,
      env: { ...options.env, ...env },
      encoding: 'utf8',
    });
    return [status, /npm did not pass (.*) to ts-play/.exec(stderr)?.[1], existsSync(place.path('made'))];
  };
  before(() =>
    place.write({
      'package.json': JSON.stringify({ scripts: { play, one: `${play} -l $npm_config_limit` } }),
      '.npmrc': 'output=dist\nupdate-notifier=false\n',
      'hosts.ini': 'one ansible_connection=local\n',
      'site.mjs': `import { definePlaybook, file } from 'ts-play';
export default definePlaybook({
  name: 'site',
  params: { type: 'object', properties: { release: { type: 'string', default: '1' } } },
  make: () => ({ plays: [{ name: 'p', hosts: 'all', tasks: [file({ path: '${place.path('made')}', content: '' })] }] }),
});`,
    }),
  );
  after(() => place.dispose());

  it('stop the run, also if npm writes no log', () =>
    assert.deepEqual(npm('run play --logs-max=0 --limit=one --check --no-write --dry-run'), [
      1,
      '--limit, --check, --no-write, --dry-run',
      false,
    ]));

  it('include short options', () =>
    assert.deepEqual(npm('run play -lone --user=bob -C'), [1, '--user, -l, -C', false]));

  it('include the parameters of the playbook', () =>
    assert.deepEqual(npm('run play --release=2'), [1, '--release', false]));

  it("exclude npm's own configuration, and options that the script forwards", () =>
    assert.deepEqual(npm('run one -s --yes --prefix . --limit=one -- --diff', { npm_config_user: 'root' }), [
      0,
      undefined,
      true,
    ]));
});
