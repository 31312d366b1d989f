import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  command,
  defineRole,
  encryptVault,
  file,
  iniSetting,
  line,
  loadInventory,
  type Play,
  type RunEvent,
  secret,
  sh,
  template,
} from '../../lib/index.ts';
import { Workplace } from '../cli/command.ts';
import { eachWorld } from '../features/undo/world.ts';

// Like an installed JavaScript playbook, it has another copy of the library than the command line.
const PLAYBOOK = `import { action, file, line, link, secret, sh } from '${new URL('../../dist/bundle/index.js', import.meta.url).href}';
const at = (name) => process.cwd() + '/' + name;
export default { plays: [{ name: 'p', hosts: 'all', tasks: ({ vars: { password } }) => [
  line({ path: at('line'), line: password, create: true }),
  file({ path: at('file'), content: 'p=' + password }),
  link({ path: at('one'), to: secret('hunter-1') }),
  link({ path: at('two'), to: secret('hunter-2\\nhunter-3') }),
  action({ title: 'env', run: sh\`:\`, env: { P: password } }),
  action({ title: 'script', run: sh\`: \${'p=' + password}\` }),
] }] };`;

describe('a plan with secrets that are ordinary strings @ci', () => {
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
      const words = `plan site.mjs -i hosts.yml -e @vars.yml --vault-password-file key -o ${name}.json`;
      const { code, stdout, stderr } = await place.run(...words.split(' '));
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

describe('a file that gets a secret as an ordinary string @ci', () => {
  const world = eachWorld();
  const path = () => world().at('f');
  const modeAndText = () => world().sh('stat -c %a f; cat f');

  /** Runs a play on a host whose variable `app_key` is in an encrypted file. */
  async function deploy(play: Pick<Play, 'tasks' | 'roles'>, key = 'hunter-1') {
    const vault = { passwords: ['example'] };
    const hosts = 'all: { hosts: { here: { ansible_connection: local } } }';
    world().sh(`mkdir group_vars; echo '${hosts}' >hosts.yml`);
    writeFileSync(world().at('group_vars/all.yml'), await encryptVault(`app_key: ${key}`, vault));
    const inventory = await loadInventory(world().at('hosts.yml'), { vault });
    return world().run({ plays: [{ name: 'p', hosts: 'all', ...play }] }, { inventory, diff: true });
  }

  function rendering(text: string, vars: object = {}) {
    writeFileSync(world().at('f.j2'), text);
    return [template({ path: path(), source: world().at('f.j2'), vars })];
  }

  it('stays secret after a filter on the vars of a template', async () => {
    const { events } = await deploy({
      tasks: ({ vars }) =>
        rendering('{{ all[0].key | upper }}', { all: [{ key: `${vars['app_key']} {{ a }}` }] }),
    });
    assert.equal(modeAndText(), '600\nHUNTER-1 {{ A }}');
    assert.doesNotMatch(JSON.stringify(events), /hunter/i);
  });

  it('stays secret after a filter on a string variable of a role', async () => {
    const app = defineRole({
      name: 'app',
      defaults: { app_key: '' },
      tasks: () => rendering('{{ app_key | upper }}'),
    });
    const { events } = await deploy({ roles: [app()] });
    assert.equal(modeAndText(), '600\nHUNTER-1');
    assert.doesNotMatch(JSON.stringify(events), /hunter/i);
  });

  const ESCAPED_TWICE = {
    'sh -c': (text: string) => command({ run: sh`sh -c "echo ${text}" >${path()}`, creates: path() }),
    'nested JSON': (text: string) => file({ path: path(), content: JSON.stringify([JSON.stringify(text)]) }),
  };
  for (const [name, task] of Object.entries(ESCAPED_TWICE))
    it(`does not show a value with quotes in ${name}`, async () => {
      const { events } = await deploy({ tasks: ({ vars }) => [task(`p=${vars['app_key']}`)] }, `hunter'"1`);
      assert.match(modeAndText(), /p=hunter/);
      assert.doesNotMatch(JSON.stringify(events), /hunter/);
    });

  const untyped = secret('hunter-2') as unknown as string;
  const EDITS = {
    key: () => iniSetting({ path: path(), key: untyped, value: 1 }),
    section: () => iniSetting({ path: path(), section: untyped, key: 'a', value: 1 }),
  };
  for (const [name, edit] of Object.entries(EDITS))
    it(`is created private for a Secret as the ${name} of a setting`, async () => {
      await world().change([edit()]);
      assert.match(modeAndText(), /^600\n.*hunter-2/);
    });

  const WARNINGS = [
    ['an encrypted value to a public file', '644', (key: string) => ({ line: `p=${key}` }), true],
    ['a Secret to a public file', '644', () => ({ line: secret('hunter-2') }), true],
    ['a secret to a private file', '640', (key: string) => ({ line: key }), false],
    ['a secret and sets the mode', '644', (key: string) => ({ line: key, mode: '0644' }), false],
    ['an ordinary line', '644', () => ({ line: 'port=1' }), false],
  ] as const;
  for (const [title, mode, args, warns] of WARNINGS)
    it(`is ${warns ? 'refused' : 'written'} if an edit adds ${title}`, async () => {
      world().sh(`echo old=hunter-1 >f; chmod ${mode} f`);
      const { said } = await deploy({
        tasks: ({ vars }) => [line({ path: path(), ...args(String(vars['app_key'])) })],
      });
      assert.match(said, warns ? /all users can read \S+f, which contains .*: set mode/ : /^$/);
    });
});
