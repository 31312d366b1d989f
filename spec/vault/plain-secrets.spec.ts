import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { encryptVault, line, type RunEvent } from '../../lib/index.ts';
import { recordPlainValue } from '../../lib/util/secrets/plain-values.ts';
import { Workplace } from '../cli/command.ts';
import { eachWorld } from '../undo/world.ts';

// Like an installed JavaScript playbook, it has another copy of the library than the command line.
const PLAYBOOK = `import { action, file, line, link, secret, sh } from '${new URL('../../bundle/index.js', import.meta.url).href}';
const at = (name) => process.cwd() + '/' + name;
export default { plays: [{ name: 'p', hosts: 'all', tasks: ({ vars: { password } }) => [
  line({ path: at('line'), line: password, create: true }),
  file({ path: at('file'), content: 'p=' + password }),
  link({ path: at('one'), to: secret('hunter-1') }),
  link({ path: at('two'), to: secret('hunter-2\\nhunter-3') }),
  action({ title: 'env', run: sh\`:\`, env: { P: password } }),
  action({ title: 'script', run: sh\`: \${'p=' + password}\` }),
] }] };`;

describe('a plan with secrets that are ordinary strings', function () {
  this.timeout(120_000);
  const place = new Workplace();
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const bases = (name: string) =>
    (JSON.parse(read(name)) as RunEvent[]).flatMap((event) => (event.type === 'task' && event.basis) || []);

  before(async () => {
    place.write({
      key: 'example',
      'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }',
      'site.mjs': PLAYBOOK,
    });
    for (const name of ['old', 'new']) {
      place.write({ 'vars.yml': await encryptVault(`password: hunter-${name}`, { passwords: ['example'] }) });
      const command = `plan site.mjs -i hosts.yml -e @vars.yml --vault-password-file key -o ${name}.json`;
      const { code, stdout, stderr } = await place.run(...command.split(' '));
      assert.equal(code, 0, stdout + stderr);
    }
  });
  after(() => place.dispose());

  it('does not show them', () => assert.doesNotMatch(read('new.json'), /hunter/));

  it('has no unkeyed hash that depends on them', () => {
    const scripts = (name: string) => bases(name).map(({ script }) => script);
    assert.deepEqual(scripts('old.json'), scripts('new.json'));
  });

  it('has a keyed hash of each change', () => {
    assert.equal(bases('new.json').filter(({ secrets }) => secrets?.script).length, 6);
  });

  it('is refused after a secret has changed', async () => {
    const { stdout, stderr } = await place.run('apply', 'old.json');
    assert.match(stdout + stderr, /a text with a secret/);
  });
});

describe('undo of an edit with a string of an encrypted file', function () {
  this.timeout(60_000);
  const world = eachWorld();

  it('has no copy of the old secret', async () => {
    world().sh('echo p=hunter-old >f');
    const tasks = () => {
      recordPlainValue('hunter-new');
      return [line({ path: world().at('f'), match: /^p=/, line: 'p=hunter-new' })];
    };
    await world().run({ plays: [{ name: 'p', hosts: 'all', tasks }] });
    assert.match((await world().undo()).said, /f: no copy was kept/);
  });
});
