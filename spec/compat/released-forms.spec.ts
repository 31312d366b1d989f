// Programs of 0.3.0 whose names or forms a newer feature also uses.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Workplace } from '../cli/command.ts';

describe('a program of 0.3.0 @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
    place.write({ 'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }' });
  });
  afterEach(() => place.dispose());
  const write = (content: string) => `[t.file({ path: '${place.path('out')}', content: ${content} })]`;

  async function written(playbook: string, ...args: readonly string[]): Promise<string> {
    place.write({ 'site.mjs': `import * as t from 'ts-play';\nexport default ${playbook};` });
    const { code, stderr } = await place.run('-i', 'hosts.yml', 'site.mjs', ...args);
    assert.equal(code, 0, stderr);
    return readFileSync(place.path('out'), 'utf8');
  }

  for (const [type, args, expected] of [
    ['boolean', [], 'true'],
    ['boolean', ['-v'], 'true'],
    ['string', ['web'], 'web'],
  ] as const)
    it(`keeps --confirm-removal ${args} for its ${type} parameter`, async () => {
      const playbook = `t.defineParametricPlaybook({
  name: 'clean',
  params: { type: 'object', properties: { confirm_removal: { type: '${type}' } } },
  make: ({ params }) => ({ plays: [{ name: 'p', hosts: 'all', tasks: ${write('String(params.confirm_removal)')} }] }),
})`;
      assert.equal(await written(playbook, '--confirm-removal', ...args), expected);
    });

  it('keeps the optional second parameter of defaults unset', async () => {
    const role = `t.defineRole({
  name: 'app',
  vars: { type: 'object', properties: { app_url: { type: 'string' } } },
  defaults: (host, port) => ({ app_url: host.name + ':' + (port ?? 8080) }),
  tasks: ({ vars }) => ${write('vars.app_url')},
})`;
    const playbook = `t.definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [${role}()] }] })`;
    assert.equal(await written(playbook), 'here:8080');
  });

  it('can ask for help about help', async () => {
    assert.equal((await place.run('help', 'help')).code, 0);
  });
});
