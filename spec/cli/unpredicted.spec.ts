import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { Workplace } from './command.ts';

describe('tasks after a command with unpredicted effects @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const conf = place.path('conf');
  const site = ['site.mjs', '-i', 'hosts.ini'];
  before(() =>
    place.write({
      conf: 'wanted',
      'hosts.ini': 'one ansible_connection=local\n',
      'site.mjs': `import { action, definePlaybook, file, sh, withResult } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [
  withResult(action({ title: 'migrate', run: sh\`echo other >${conf}\`, changedWhen: () => true }), () => []),
  file({ path: '${conf}', content: 'wanted' }, { title: 'conf', notify: { name: 'reload', script: sh\`:\` } }),
] }] });`,
    }),
  );
  after(() => place.dispose());

  it('are ok with one note; apply rejects a manual edit, and counts the changes that the command causes', async () => {
    const { stdout } = await place.run('plan', ...site, '-o', 'plan.json');
    assert.match(stdout, /^1 host, 1 without undo, 2 unknown, /m);
    assert.doesNotMatch(stdout, /^[?~+!] .*(?:conf|reload)$/m);
    assert.match(stdout, /^note: one: the effects of "migrate".* are not predicted.* 2 later tasks$/m);
    place.write({ conf: 'hotfix' });
    assert.match((await place.run('apply', 'plan.json')).stdout, /"conf": planned: no change; now: content/);
    place.write({ conf: 'wanted' });
    const applied = await place.run('apply', 'plan.json');
    assert.match(
      applied.stdout,
      /^note: one: made 3 changes that the plan could not predict: "migrate", "conf", "reload"$/m,
    );
    assert.deepEqual([applied.code, readFileSync(conf, 'utf8')], [0, 'wanted']);
  });

  it('fail drift if they could not be checked', async () => {
    assert.equal((await place.run('drift', ...site, '--strict')).code, 2);
    const { code, stdout } = await place.run('drift', ...site, '--output', 'json');
    assert.deepEqual([code, JSON.parse(stdout.trim().split('\n').at(-1) ?? '').exitCode], [2, 2]);
  });
});

describe('a plan that configures a package before it is installed @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  beforeEach(async () => {
    for (const name of ['conf', 'conf2', 'conf.surprise']) rmSync(place.path(name), { force: true });
    place.write({
      shells: 'sh\n',
      keys: 'policy old\n',
      'keys.j2': 'policy new\nkey {{ key }}\n',
      'hosts.ini': 'one ansible_connection=local\n',
      'site.mjs': `import { definePlaybook, defineTask, file, line, secret, sh, template } from 'ts-play';
import { existsSync } from 'node:fs';
const [conf, shells, keys] = ${JSON.stringify(['conf', 'shells', 'keys'].map((name) => place.path(name)))};
const install = defineTask({
  name: 'install', title: () => 'install', sideEffects: () => 'additions',
  fact: () => ({ name: 'shells', script: sh\`cat \${shells}\`, parse: ({ stdout }) => stdout }),
  diff: (text) => text.includes('zsh') ? [] : [{ what: 'package' }],
  apply: () => sh\`echo default >\${conf}; echo zsh >>\${shells}\`,
});
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [
  template({ path: keys, source: 'keys.j2', vars: { key: secret('k7-example') }, mode: '0600' }),
  install({}), file({ path: conf, content: 'ours' }), line({ path: shells, line: 'own' }),
] }, { name: 'later', hosts: 'all', tasks: () => [
  file({ path: conf + '2', content: String(existsSync(conf + '.surprise') && existsSync(conf)) }),
] }] });`,
    });
    const { code, stderr } = await place.run('plan', 'site.mjs', '-i', 'hosts.ini', '-o', 'plan.json');
    assert.equal(code, 0, stderr);
  });
  after(() => place.dispose());

  it('writes no other content than planned after the installation', async () => {
    place.write({ 'conf.surprise': '' });
    assert.match((await place.run('apply', 'plan.json')).stdout, /arguments or content have changed/);
    assert.throws(() => read('conf2'), /ENOENT/);
  });

  const asOfEarlierRelease = (plan: string) => plan.replace(/"build":"\w+"/, '"build":"other"');
  for (const [name, convert, refusal] of [
    ['this', String, /the host is not as it was/],
    ['an earlier', asOfEarlierRelease, /the plan does not match.*make a new plan/s],
  ] as const)
    it(`is applied if ${name} release has made it, unless the host or a template has changed`, async () => {
      place.write({ 'plan.json': convert(read('plan.json')), shells: 'hotfix\n' });
      assert.match((await place.run('apply', 'plan.json')).stdout, refusal);
      const source = read('keys.j2');
      place.write({ shells: 'sh\n', 'keys.j2': source.replace('new', 'other') });
      assert.notEqual((await place.run('apply', 'plan.json')).code, 0);
      place.write({ 'keys.j2': source });
      const { code, stdout } = await place.run('apply', 'plan.json');
      assert.deepEqual([code, read('conf'), read('shells')], [0, 'ours', 'sh\nzsh\nown\n'], stdout);
      assert.match(stdout, /made 1 change that the plan could not predict/);
    });
});

describe('a plan with files in a directory that a command creates @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const read = (name: string) => readFileSync(place.path(`etc/${name}`), 'utf8');
  const hosts = 'one ansible_connection=local port=80 key=k7-example word=first\n';
  const planned = { 'hosts.ini': hosts, 'conf.j2': 'port {{ port }}', source: 'ours' };
  before(async () => {
    place.write({
      ...planned,
      'site.mjs': `import { action, command, definePlaybook, file, secret, sh, template, withResult } from 'ts-play';
import { existsSync } from 'node:fs';
const etc = '${place.path('etc')}';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) => [
  command({ run: sh\`mkdir \${etc} && cd \${etc} && mkdir a b c\`, creates: etc }),
  template({ path: etc + '/conf', source: 'conf.j2' }, { title: 'conf' }),
  file({ path: etc + '/a/copy', source: 'source' }, { title: 'copy' }),
  file({ path: etc + '/b/key', content: secret(vars.key) }, { title: 'key' }),
  withResult(action({ title: 'say', run: sh\`printf %s \${vars.word}\`, changedWhen: () => true }),
    ({ stdout }) => [file({ path: etc + '/result', content: stdout })]),
] }, { name: 'later', hosts: 'all', tasks: () => [file({ path: etc + '/c/late', content: String(existsSync(etc)) })] }] });`,
    });
    const { stdout, stderr } = await place.run('plan', 'site.mjs', '-i', 'hosts.ini', '-o', 'plan.json');
    assert.match(stdout, /6 unknown/, stdout + stderr);
  });
  beforeEach(() => {
    rmSync(place.path('etc'), { recursive: true, force: true });
    place.write(planned);
  });
  after(() => place.dispose());

  for (const [title, files] of Object.entries<Record<string, string>>({
    conf: { 'hosts.ini': hosts.replace('80', '666') },
    copy: { source: 'other' },
    key: { 'hosts.ini': hosts.replace('k7', 'k8') },
    say: { 'hosts.ini': hosts.replace('first', 'second') },
  }))
    it(`is refused before the first change if the unknown task "${title}" has changed`, async () => {
      place.write(files);
      const { code, stdout } = await place.run('apply', 'plan.json');
      assert.deepEqual([code, existsSync(place.path('etc'))], [2, false]);
      assert.match(stdout, new RegExp(`"${title}": the task's arguments or content`));
    });

  it('is applied, including values that depend on earlier tasks', async () => {
    assert.equal((await place.run('apply', 'plan.json')).code, 0);
    assert.deepEqual(['conf', 'b/key', 'result', 'c/late'].map(read), [
      'port 80',
      'k7-example',
      'first',
      'true',
    ]);
  });

  it('asks for a new plan if an earlier release stored no hashes for these tasks', async () => {
    const text = readFileSync(place.path('plan.json'), 'utf8');
    const earlier: unknown = JSON.parse(text, (key, value) => {
      if (key === 'build') return 'earlier';
      return value?.status === 'unknown' ? { ...value, basis: undefined } : value;
    });
    place.write({ 'earlier.json': JSON.stringify(earlier) });
    const { code, stdout, stderr } = await place.run('apply', 'earlier.json');
    assert.equal(code, 2, stdout + stderr);
    assert.match(stdout + stderr, /make a new plan/);
  });
});
