import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import { Workplace } from './command.ts';

describe('a pending handler that its playbook has lost @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const id = basename(place.path('.'));
  const site = `import { action, definePlaybook, file, sh } from 'ts-play';
const handler = (name) => ({ name: name + ' ${id}', script: sh\`test -e ${place.path('ready')} && touch ${place.path('ran')}\` });
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) => [
  vars.handler !== 'none' && file({ path: '${place.path('conf')}', content: '' }, { tags: ['conf'], notify: handler(vars.handler) }),
  file({ path: '${place.path('more')}', content: '' }, { tags: ['other'] }),
] }] });`;
  const play = (handler: string, ...args: readonly string[]) =>
    place.run(...args, '-i', 'hosts.ini', '-e', `handler=${handler}`);
  before(async () => {
    mkdirSync(place.path('other'));
    place.write({
      'hosts.ini': 'one ansible_connection=local\n',
      'site.mjs': site,
      'copy.mjs': site,
      'other/site.mjs': site,
    });
    assert.equal((await play('old', 'site.mjs')).code, 2);
    place.write({ ready: '' });
  });
  after(() => place.dispose());

  it('fails no run of another playbook or of other tasks', async () => {
    for (const args of [['copy.mjs'], ['site.mjs', '--tags', 'other'], ['site.mjs', '--skip-tags', 'conf']])
      assert.equal((await play('new', ...args)).code, 0, args.join(' '));
    assert.equal((await play('none', 'site.mjs', '--limit', 'one')).code, 0);
  });

  it('fails no run of another project whose playbook has the same name', async () => {
    assert.equal((await play('none', 'other/site.mjs')).code, 0);
  });

  it('fails its own runs, until the command in the error has run it', async () => {
    assert.equal((await play('none', 'site.mjs')).code, 2);
    assert.equal((await play('new', 'site.mjs', '--tags', 'conf', '--limit', 'one')).code, 2);
    assert.equal((await play('new', 'drift', 'site.mjs')).code, 2);
    const { code, stdout } = await play('new', 'site.mjs');
    const command = /ts-play (pending-handlers .*), or use --drop/.exec(stdout)?.[1] ?? stdout;
    assert.deepEqual([code, existsSync(place.path('ran'))], [2, false]);
    assert.equal((await place.run(...command.split(' '))).code, 0, command);
    assert.deepEqual([(await play('new', 'site.mjs')).code, existsSync(place.path('ran'))], [0, true]);
  });
});
