import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { hashOf } from '../../lib/run/predict/basis.ts';
import { stateHashes } from '../../lib/saved-plan/versions/state.ts';
import { Workplace } from '../cli/command.ts';

const PLAYBOOK = `import { action, cron, defineFact, definePlaybook, defineTask, file, line, secret, sh, tree } from 'ts-play';
import { readFileSync } from 'node:fs';
const given = JSON.parse(readFileSync('given.json', 'utf8'));
const at = (name) => process.cwd() + '/host/' + name;
const flag = defineTask({
  name: 'flag', title: () => 'flag', always: true, diff: () => [{ what: 'colour' }],
  fact: () => defineFact({ name: 'flag', script: sh\`:\`, parse: () => null }),
  apply: () => sh\`echo \${given.colour} >\${at('flag')}\`,
});
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) => [
  file({ path: at('new'), content: 'new', mode: given.mode }, { notify: { name: 'send signal', script: sh\`echo \${given.signal}\` } }),
  file({ path: at('delegated'), content: 'new' }, { on: 'here' }),
  file({ path: at('image'), source: 'image' }),
  line({ path: at('redis'), match: /^require/, state: 'absent' }),
  file({ path: at('token'), content: secret(given.token) }),
  file({ path: at('checked'), content: String(vars.word).slice(0, 1), validate: (path) => sh\`test -s \${path}\` }),
  tree({ source: 'files', path: at('files') }),
  action({ title: 'own', cwd: given.cwd, run: given.isHard ? sh\`echo hard "\${given.word}"\` : sh\`echo soft "\${given.word}"\` }),
  flag({}, given.as ? { as: given.as } : {}),
  cron({ name: 'job', file: at('jobs'), state: 'absent' }),
  file({ path: at('gone'), state: 'absent' }),
] }] });`;
const GIVEN = {
  mode: '0644',
  signal: 'HUP',
  token: 'tok-123456',
  cwd: '/',
  isHard: false,
  word: 'a b',
  colour: 'red',
  as: '',
};
const hosts = (word: string) => `all: { hosts: { here: { ansible_connection: local, word: ${word} } } }`;

describe('the plan of a ts-play that spells every script in another way @full', () => {
  const place = new Workplace();
  const reset = () => {
    for (const name of ['host', 'files']) {
      rmSync(place.path(name), { recursive: true, force: true });
      mkdirSync(place.path(name));
    }
    place.write({
      'given.json': JSON.stringify(GIVEN),
      'hosts.yml': hosts('one'),
      image: '\0new',
      'files/data': '\0one',
      'host/image': '\0old',
      'host/token': 'old-123456',
      'host/redis': 'requirepass old-4711\n',
      'host/jobs': '#Ansible: job\n@daily root old\n@daily root other\n',
    });
  };

  before(async () => {
    reset();
    place.write({ 'site.mjs': PLAYBOOK });
    const { code, stdout, stderr } = await place.run(
      'plan',
      'site.mjs',
      '-i',
      'hosts.yml',
      '-o',
      'plan.json',
    );
    assert.equal(code, 0, stdout + stderr);
    const plan = readFileSync(place.path('plan.json'), 'utf8');
    assert.match(plan, /"from":"@daily root old"/);
    assert.match(plan, /"dependsOn":\["own"\]/);
    // Earlier versions named no job, masked less, and trusted the host after a script.
    const vague = plan
      .replaceAll('requirepass ***', 'requirepass old-4711')
      .replaceAll('"from":"@daily root old"', '"from":"present"')
      .replace(',"dependsOn":["own"]', '');
    place.write({ 'plan.json': vague.replaceAll(/"(script|build)":"\w+"/g, '"$1":"other"') });
  });
  beforeEach(reset);
  after(() => place.dispose());

  it('is applied, with a warning about the arguments that are functions @ci', async () => {
    const { code, stdout, stderr } = await place.run('apply', 'plan.json');
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout + stderr, /another version of ts-play, .*: "file \S+checked"\. If/);
    for (const [name, text] of Object.entries({ flag: 'red\n', token: GIVEN.token, 'files/data': '\0one' }))
      assert.equal(readFileSync(place.path(`host/${name}`), 'utf8'), text);
  });

  const given = (changed: Partial<typeof GIVEN>) => ({
    'given.json': JSON.stringify({ ...GIVEN, ...changed }),
  });
  const CHANGES = [
    ['an argument', given({ mode: '0666' }), /new": the script/],
    ['a secret', given({ token: 'tok-654321' }), /token": a text with a secret/],
    ["the code of the user's script", given({ isHard: true }), /"own": the script/],
    ['a value in it', given({ word: 'a c' }), /"own": the script/],
    ['a handler', given({ signal: 'KILL' }), /"send signal": the script/],
    ["the script of a user's task type", given({ colour: 'blue' }), /"flag": the script/],
    ['the user', given({ as: 'nobody' }), /"flag": the script/],
    ['a source file', { image: '\0NEW' }, /image": the script/],
    ['a file of a tree', { 'files/data': '\0two' }, /files": the script/],
    ['a variable that a function may read', { 'hosts.yml': hosts('other') }, /checked": the script/],
    ['a file on the host', { 'host/image': '\0OLD' }, /image": the host's state/],
    ['a secret on the host', { 'host/token': 'old-654321' }, /token": a text with a secret/],
  ] as const;
  for (const [what, files, reason] of CHANGES) {
    it(`is refused after a change of ${what}${['an argument', 'a secret', 'a secret on the host'].includes(what) ? ' @ci' : ''}`, async function () {
      // Only root can become another user without a password.
      if (what === 'the user' && process.getuid?.() !== 0) this.skip();
      place.write(files);
      const { code, stdout, stderr } = await place.run('apply', 'plan.json');
      assert.match(stdout + stderr, reason);
      assert.equal(code, 2);
      assert.ok(!existsSync(place.path('host/new')));
    });
  }
});

describe('the plan of a ts-play that quotes values differently @full', () => {
  const place = new Workplace();
  let plan = '';
  const apply = async (text: string) => {
    place.write({ 'plan.json': text.replace(/"build":"\w+"/, '"build":"other"') });
    const { code, stdout, stderr } = await place.run('apply', 'plan.json');
    return { code, output: stdout + stderr };
  };
  const withoutRendered = (text: string) => text.replaceAll(/,"rendered":"\w+"/g, '');

  before(async () => {
    place.write({
      'hosts.yml': hosts('one'),
      'site.mjs': `import { action, sh } from 'ts-play';
        const run = sh\`eval echo \${"'a  b'"} >\${process.cwd()}/out\`;
        export default { plays: [{ name: 'p', hosts: 'all', tasks: [
          action({ title: 'write', run }, { notify: { name: 'again', script: run } })] }] };`,
    });
    await place.run('plan', 'site.mjs', '-i', 'hosts.yml', '-o', 'plan.json');
    plan = readFileSync(place.path('plan.json'), 'utf8');
  });
  after(() => place.dispose());

  it('is rejected for an action, with or without a hash of the rendered script', async () => {
    const other = plan.replaceAll(/"(script|rendered)":"\w+"/g, '"$1":"other"');
    for (const text of [other, withoutRendered(other)])
      assert.match((await apply(text)).output, /"write": the script/);
    assert.ok(!existsSync(place.path('out')));
  });

  it('is applied with a warning if the code of ts-play may be the only difference', async () => {
    const { code, output } = await apply(withoutRendered(plan).replace(/^(.*"script":)"\w+"/s, '$1"other"'));
    assert.equal(code, 0, output);
    assert.match(output, /may differ from the planned scripts: "again"/);
    assert.match(output, /site\.mjs:2: a value is already quoted/);
  });
});

describe('a plan that is older than the shipped playbooks and roles @full', () => {
  const place = new Workplace();
  let plan = '';
  const apply = async (fields: Readonly<Record<string, string>>) => {
    let text = plan;
    for (const [name, value] of Object.entries(fields))
      text = text.replace(new RegExp(`${name}":"[^"]*`), `${name}":"${value}`);
    place.write({ 'plan.json': text });
    const { code, stdout, stderr } = await place.run('apply', 'plan.json');
    return { code, output: stdout + stderr };
  };

  before(async () => {
    place.write({
      'hosts.yml': hosts('one'),
      'own.ts': `import { defineRole, file } from 'ts-play';
        import 'ts-play/playbooks/site';
        import { existsSync } from 'node:fs';
        const write = (name: string) => file({ path: process.cwd() + '/' + name, content: name });
        const added = existsSync('upgraded') ? [{ ...write('pin'), type: 'rabbit-series-pin' }] : [];
        const role = defineRole({ name: 'rabbit-join', tasks: () => [...added, write('planned')] });
        export default { plays: [{ name: 'p', hosts: 'all', roles: [role()] }] };`,
    });
    const made = await place.run('plan', 'own.ts', '-i', 'hosts.yml', '-o', 'plan.json', '--no-type-check');
    assert.equal(made.code, 0, made.stderr);
    plan = readFileSync(place.path('plan.json'), 'utf8');
    place.write({ upgraded: '' });
  });
  after(() => place.dispose());

  it('is rejected for a difference that the upgrade does not explain', async () => {
    assert.match((await apply({ 'site.ts': 'other' })).output, /different: \S+site\.ts/);
    assert.match((await apply({ build: 'other', 'own.ts': 'other' })).output, /different: own\.ts/);
    assert.match((await apply({ build: 'other', program: '0.2.1' })).output, /pin": planned: no change/);
  });

  it('is applied without the new tasks', async () => {
    const { code, output } = await apply({ build: 'other', program: '0.2.0', 'site.ts': 'other' });
    assert.equal(code, 0, output);
    assert.match(output, /skipped, because ts-play 0\.2\.0 made the plan .*pin"/);
    assert.ok(existsSync(place.path('planned')));
    assert.ok(!existsSync(place.path('pin')));
  });
});

describe('the state in the plan of another ts-play @ci', () => {
  const state = { entry: { kind: 'file', label: 'x' }, rules: [{ port: 1, isNew: true }], mounts: [] };
  const isFound = (planned: unknown) => [...stateHashes(state)].includes(hashOf(planned));

  it('may lack fields, but not have other values', () => {
    assert.ok(isFound({ entry: { kind: 'file' }, rules: [{ port: 1 }] }));
    assert.ok(!isFound({ entry: { kind: 'file' }, rules: [{ port: 2 }] }));
    assert.ok(!isFound({ entry: { kind: 'file' }, rules: [] }));
  });
});

describe('the plan of a ts-play for which the strings of encrypted files were Secret objects @ci', () => {
  const place = new Workplace();
  after(() => place.dispose());

  it('is applied', async () => {
    const key = ['--vault-password-file', 'key'];
    place.write({
      key: 'example',
      'hosts.yml': hosts('one'),
      'vars.yml': 'token: !secret tok-123456',
      'site.mjs': `import { file } from 'ts-play';
        export default { plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) =>
          [file({ path: process.cwd() + '/out', content: vars.token })] }] };`,
    });
    await place.run('plan', 'site.mjs', '-i', 'hosts.yml', '-e', '@vars.yml', '-o', 'plan.json');
    const plan = readFileSync(place.path('plan.json'), 'utf8');
    place.write({
      'plan.json': plan.replaceAll(/"(script|build)":"\w+"/g, '"$1":"other"'),
      'vars.yml': 'token: tok-123456',
    });
    await place.run('vault', 'encrypt', 'vars.yml', ...key);
    const { code, stdout, stderr } = await place.run('apply', 'plan.json', ...key);
    assert.equal(code, 0, stdout + stderr);
    assert.equal(readFileSync(place.path('out'), 'utf8'), 'tok-123456');
  });
});

describe('the plan of a ts-play that did not know that a task needs a program @ci', () => {
  const place = new Workplace();
  const playbook = `import { command, defineFact, definePlaybook, defineTask, sh } from 'ts-play';
const at = (name) => process.cwd() + '/' + name;
const copy = defineTask({
  name: 'copy', title: () => 'copy', diff: (state) => (state.is === state.wanted ? [] : [{ what: 'text', to: state.wanted }]),
  programs: () => [{ name: 'tool', test: sh\`test -e \${at('tool')} || test -e \${at('unchecked')}\` }],
  fact: () => defineFact({ name: 'copy', script: sh\`cat \${at('wanted')}; echo; cat \${at('copy')} || :\`, parse: ({ stdout }) => ({ wanted: stdout.split('\\n')[0], is: stdout.split('\\n')[1] }) }),
  apply: () => sh\`cp \${at('wanted')} \${at('copy')}\`,
});
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [
  command({ run: sh\`touch \${at('tool')}\`, creates: at('tool') }), copy({}),
] }] });`;

  beforeEach(async () => {
    for (const name of ['tool', 'copy', 'plan.json']) rmSync(place.path(name), { force: true });
    place.write({ 'site.mjs': playbook, 'hosts.yml': hosts('one'), wanted: 'planned', unchecked: '' });
    await place.run('plan', 'site.mjs', '-i', 'hosts.yml', '-o', 'plan.json');
    const plan = readFileSync(place.path('plan.json'), 'utf8');
    // Earlier versions trusted the host after a script.
    place.write({
      'plan.json': plan.replace(/"build":"\w+"/, '"build":"other"').replace(/,"dependsOn":\[.*?\]/, ''),
    });
    rmSync(place.path('unchecked'));
  });
  after(() => place.dispose());

  it('is applied if an earlier task installs the program', async () => {
    const { code, stdout, stderr } = await place.run('apply', 'plan.json');
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout + stderr, /are not compared.*"copy"/);
    assert.equal(readFileSync(place.path('copy'), 'utf8'), 'planned');
  });

  it('still allows only the planned change', async () => {
    place.write({ wanted: 'other' });
    const { stdout, stderr } = await place.run('apply', 'plan.json');
    assert.match(stdout + stderr, /the change is not in the plan/);
    assert.ok(!existsSync(place.path('copy')));
  });
});
