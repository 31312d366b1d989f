import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

describe('a project with varsFiles, env and preTasks @ci', function () {
  this.timeout('5m');
  const place = new Workplace({ inProcess: true });
  const undo = process.env['TS_PLAY_UNDO'];
  after(() => {
    process.env['TS_PLAY_UNDO'] = undo ?? '';
    place.dispose();
  });
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await place.run(...args, '-i', 'hosts.yml');
    assert.equal(code, 0, stdout + stderr);
    return stdout + stderr;
  };

  before(async () => {
    process.env['TS_PLAY_UNDO'] = place.path('undo');
    place.write({
      'hosts.yml':
        'all: { hosts: { web: {}, db: {} }, vars: { ansible_connection: local, port: 1, ratio: 1.0 } }',
      'app.yml': 'port: 2\nusers: [ann, bob]\nmotd: hello\n',
      'site.ts': `import { action, definePlay, definePlaybook, file, sh } from 'ts-play';
export default definePlaybook({ plays: [
  definePlay({ name: 'db', hosts: 'db', vars: { type: 'object', additionalProperties: false, properties: {} },
    preTasks: [action({ title: 'dump', run: sh\`true\` }, { tags: ['dump'] })] }),
  definePlay({ name: 'web', hosts: 'web', varsFiles: 'app.yml',
    env: ({ vars }) => ({ https_proxy: vars.proxy, NO_PROXY: 'internal', PATH: '~/bin:$PATH' }),
    tasks: ({ vars }) => [
      file({ path: '${place.path('users')}', content: vars.users.join(vars.motd) }),
      action({ title: 'env', run: sh\`printenv HOME PATH no_proxy >${place.path('env')}\` }),
    ] }),
] });`,
    });
    await run('types');
    await run('site.ts', '-e', 'motd=+');
  });

  it('has types for the variables in varsFiles, and accepts them in -e', () => {
    assert.equal(readFileSync(place.path('users'), 'utf8'), 'ann+bob');
    assert.equal(readFileSync(place.path('ts-play-vars.d.ts'), 'utf8').match(/readonly port:/g)?.length, 1);
  });

  it('expands ~ in PATH, and sets no_proxy from NO_PROXY', () => {
    const [home, path, noProxy] = readFileSync(place.path('env'), 'utf8').split('\n');
    assert.deepEqual([path?.split(':')[0], noProxy], [`${home}/bin`, 'internal']);
  });

  it('knows the tags of preTasks in a play that --limit excludes', async () => {
    assert.doesNotMatch(await run('site.ts', '-C', '-l', 'web', '--skip-tags', 'dump'), /warning/);
  });

  it('does not warn about inventory values in undo', async () => {
    assert.doesNotMatch(await run('undo', '--check'), /ratio/);
  });
});
