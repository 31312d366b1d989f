// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are the code of playbooks

import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { undoPlaybook } from '../../lib/adhoc/index.ts';
import { encryptVault, loadInventory, type Playbook, type RunEvent, run } from '../../lib/index.ts';
import { Workplace } from '../cli/command.ts';
import { seeded } from '../oracle/random.ts';
import { caseCount } from '../support/sample.ts';
import { PASSWORD, type Project, randomProject } from './random-role.ts';

const CASES = caseCount('TS_PLAY_VAULT_CASES', 6);
const FIRST_SEED = Number(process.env['SEED'] ?? 1);
const LIBRARY = new URL('../../dist/lib/index.js', import.meta.url).href;
const vault = { passwords: ['example'] };

describe('an encrypted file of variables @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
    for (const name of ['group_vars', 'host_vars', 'plain', 'encrypted']) mkdirSync(place.path(name));
  });
  afterEach(() => place.dispose());

  async function deploy(
    { files, inventory, varsFile }: Project,
    folder: 'plain' | 'encrypted',
    existing: readonly string[] = [],
    isUndo = false,
  ) {
    place.write(files);
    if (folder === 'encrypted') place.write({ [varsFile]: await encryptVault(files[varsFile] ?? '', vault) });
    for (const name of existing) {
      place.write({ [`${folder}/${name}`]: '# old\n' });
      chmodSync(place.path(`${folder}/${name}`), 0o640);
    }
    const site: { default: (folder: string) => Playbook } = await import(place.path('site.mjs'));
    const events: RunEvent[] = [];
    const store = place.path(`${folder}-records`);
    const playbook = isUndo ? undoPlaybook('all', { store }) : site.default(place.path(folder));
    const { errors } = await run(playbook, {
      undo: store,
      inventory: await loadInventory(place.path(inventory), { vault }),
      diff: true,
      onEvent: (event) => events.push(event),
    });
    // Undo reports the commands that it can't reverse.
    if (!isUndo) assert.deepEqual(errors, [], `${folder}: ${JSON.stringify(errors)}`);
    const host = readdirSync(place.path(folder)).map((name) => {
      const path = place.path(`${folder}/${name}`);
      return { name, text: readFileSync(path, 'utf8'), mode: (statSync(path).mode & 0o777).toString(8) };
    });
    return { host, errors, output: JSON.stringify(events) };
  }

  for (let seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed += 1)
    it(`changes nothing but secrecy for the random role ${seed}`, async () => {
      const project = randomProject(seeded(seed), LIBRARY);
      const plain = await deploy(project, 'plain', project.existing);
      const { host, output } = await deploy(project, 'encrypted', project.existing);
      const expected = plain.host.map((file, index) => {
        if (/mode|old/.test(file.name) || file.text === 'workshop') return file;
        if (file.text.includes(PASSWORD)) assert.equal(file.mode, '600', file.name);
        // Other strings of the file, such as names, may make a new file private, too.
        return host[index]?.mode === '600' ? { ...file, mode: '600' } : file;
      });
      assert.deepEqual(host, expected);
      assert.doesNotMatch(plain.output + output, new RegExp(`${PASSWORD}|instead of a secret`));

      const vars =
        project.files[project.varsFile]?.replaceAll('8080', '9090').replaceAll('anna', 'deploy') ?? '';
      const changed = { ...project, files: { ...project.files, [project.varsFile]: vars } };
      const outcome = (result: typeof plain) => [result.errors.length, result.host.map(({ text }) => text)];
      for (const isUndo of [false, true]) {
        const encrypted = await deploy(changed, 'encrypted', [], isUndo);
        assert.deepEqual(outcome(encrypted), outcome(await deploy(changed, 'plain', [], isUndo)));
        assert.doesNotMatch(encrypted.output, new RegExp(PASSWORD));
      }
    });

  const HOSTS = 'all: { hosts: { here: { ansible_connection: local } } }';
  const projectWith = (want: string): Project => ({
    inventory: 'hosts.yml',
    varsFile: 'group_vars/all.yml',
    files: {
      'hosts.yml': HOSTS,
      'group_vars/all.yml':
        'users: [{ password: k7-example }]\nmarked: !secret k8-example\nboth: "{{ marked }}{{ users[0].password }}"',
      'site.mjs': `import { file, Secret, secret, sh } from '${LIBRARY}';
        export default (folder) => ({ plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) =>
          vars.users.map(({ password }) => file({ path: folder + '/out', ${want} })) }] });`,
    },
  });

  it('is a secret again in a script', async () => {
    const { host } = await deploy(projectWith('content: sh`${password}`.secrets[0]'), 'encrypted');
    assert.deepEqual(host, [{ name: 'out', text: 'k7-example', mode: '600' }]);
  });

  it('allows no public mode for a template that also uses a marked secret', async () => {
    await assert.rejects(
      deploy(projectWith('content: vars.both, mode: "0644"'), 'encrypted'),
      /is secret, but mode 0644/,
    );
  });

  it('is hidden in what a playbook logs on the command line', async () => {
    place.write({
      key: 'example',
      'hosts.yml': HOSTS,
      'group_vars/all.yml': await encryptVault('password: k7-example', vault),
      'site.mjs':
        "export default { plays: [{ name: 'p', hosts: 'all', tasks({ vars }) { console.log('it is', vars.password); return []; } }] };",
    });
    const { stdout, stderr } = await place.run('site.mjs', '-i', 'hosts.yml', '--vault-password-file', 'key');
    assert.match(stdout + stderr, /it is \*\*\*/);
  });
});
