import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { Workplace } from './command.ts';

describe('tasks after a command with unpredicted effects', () => {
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
    assert.match(stdout, /2 ok, 2 unknown/);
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

  it('fail drift --strict if they could not be checked', async () => {
    assert.equal((await place.run('drift', ...site)).code, 0);
    const { code, stdout } = await place.run('drift', ...site, '--strict', '--output', 'json');
    assert.deepEqual([code, JSON.parse(stdout.trim().split('\n').at(-1) ?? '').exitCode], [2, 2]);
  });
});

describe('a plan that configures a package before it is installed', () => {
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
  template({ path: keys, source: 'keys.j2', vars: { key: secret('k7-example') } }),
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

  const asOfEarlierRelease = (plan: string) =>
    plan
      .replace(/"build":"\w+"/, '"build":"other"')
      .replaceAll(',"dependsOn":["install"]', '')
      .replace('+policy new', '+policy *** (changed)');
  for (const [name, convert] of [
    ['this', String],
    ['an earlier', asOfEarlierRelease],
  ] as const)
    it(`is applied if ${name} release has made it, unless the host or a template has changed`, async () => {
      place.write({ 'plan.json': convert(read('plan.json')), shells: 'hotfix\n' });
      assert.match((await place.run('apply', 'plan.json')).stdout, /the host is not as it was/);
      const source = read('keys.j2');
      place.write({ shells: 'sh\n', 'keys.j2': source.replace('new', 'other') });
      assert.notEqual((await place.run('apply', 'plan.json')).code, 0);
      place.write({ 'keys.j2': source });
      const { code, stdout } = await place.run('apply', 'plan.json');
      assert.deepEqual([code, read('conf'), read('shells')], [0, 'ours', 'sh\nzsh\nown\n'], stdout);
      assert.match(stdout, /made 1 change that the plan could not predict/);
    });
});
