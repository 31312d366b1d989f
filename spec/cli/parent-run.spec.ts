import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { openVault } from '../../lib/vault/identities.ts';
import { seal } from '../../lib/vault/vault.ts';
import { Workplace } from './command.ts';

/** Starts child.mjs in another directory, in the way that the proof starts its playbooks. */
const PARENT = `import { action, defineParametricPlaybook, sh } from 'ts-play';
export default defineParametricPlaybook({
  name: 'parent',
  params: { type: 'object', properties: {} },
  async make({ describeRun }) {
    const run = sh\`TS_PLAY_PARENT_RUN=\${await describeRun()} \${process.argv.slice(0, 2)} \${process.cwd()}/child.mjs -i \${process.cwd()}/hosts.yml -e node=own\`;
    return { plays: [{ name: 'parent', hosts: 'all', tasks: [action({ title: 'start', run })] }] };
  },
});`;

const CHILD = `import { writeFileSync } from 'node:fs';
import { defineParametricPlaybook } from 'ts-play';
const properties = { count: { type: 'integer' }, node: { type: 'string' }, token: { type: 'string', format: 'secret' } };
export default defineParametricPlaybook({
  name: 'child',
  params: { type: 'object', properties },
  async make({ params: { token, ...params }, describeRun }) {
    const { user } = JSON.parse((await describeRun()).reveal()).request;
    writeFileSync('seen.json', JSON.stringify({ ...params, token: token.reveal(), user, left: process.env.TS_PLAY_PARENT_RUN }));
    return { plays: [{ name: 'child', hosts: 'all', tasks: [] }] };
  },
});`;

describe('a run that another run starts @ci', function () {
  this.timeout('2m');
  const place = new Workplace({ typeCheck: false });
  after(() => place.dispose());

  it('inherits its directory, variables, vault password and login user', async () => {
    const [identity] = (await openVault({ passwords: ['vault-password'] })).identities;
    assert.ok(identity);
    place.write({
      'parent.mjs': PARENT,
      'child.mjs': CHILD,
      'hosts.yml': 'all: {hosts: {here: {ansible_connection: local}}}',
      password: 'vault-password',
      'vault.yml': seal(Buffer.from('token: hidden-token'), identity, undefined),
    });
    const options = '-i hosts.yml -e count=3 -e node=parent -e @vault.yml --vault-id password -u deploy -vvv';
    const { code, stdout, stderr } = await place.run('parent.mjs', ...options.split(' '));
    assert.equal(code, 0, stdout + stderr);
    assert.deepEqual(JSON.parse(readFileSync(place.path('seen.json'), 'utf8')), {
      count: 3,
      node: 'own',
      token: 'hidden-token',
      user: 'deploy',
    });
    assert.doesNotMatch(stdout + stderr, /vault-password|hidden-token/);
  });
});
