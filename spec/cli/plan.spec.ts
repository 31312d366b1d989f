import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { Workplace } from './command.ts';

/** Each host has files of its own. The variable `surprise` adds a script that claims to change nothing. */
const SITE = `import { action, block, definePlaybook, file, line, secret, sh } from 'ts-play';
import { greeting } from './greeting.ts';
export default definePlaybook({
  plays: [{
    name: 'site', hosts: 'all',
    tasks: ({ name, vars }) => {
      const path = (file: string) => vars.folder + '/' + name + '.' + file;
      return [
        ...(vars.surprise ? [action({ title: 'surprise', run: sh\`echo other > \${path('conf')}\`, changedWhen: false })] : []),
        file({ path: path('motd'), content: greeting + (vars.word ?? '') + '\\n' }),
        line({ path: path('conf'), line: 'a=1', create: true }, { notify: { name: 'reload ' + name, script: sh\`echo reload >> \${path('log')}\` } }),
        ...(vars.db_password ? [file({ path: path('secret'), content: secret\`\${vars.db_password as string}\` })] : []),
      ];
    },
  }],
});
`;

describe('a plan @full', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const hosts = (names: string, vars = '') =>
    `all:\n  vars: { ansible_connection: local, ansible_become: false, folder: ${place.folder}${vars} }\n  hosts: { ${names} }\n`;
  const plan = (...args: readonly string[]) =>
    place.run('plan', 'site.ts', '-i', 'hosts.yml', '-o', 'plan.json', ...args);
  const apply = (...args: readonly string[]) => place.run('apply', 'plan.json', '--output', 'plain', ...args);
  const read = (name: string) =>
    existsSync(place.path(name)) ? readFileSync(place.path(name), 'utf8') : undefined;

  beforeEach(() => {
    for (const name of ['one', 'two'])
      for (const file of ['motd', 'conf', 'log', 'secret'])
        rmSync(place.path(`${name}.${file}`), { force: true });
    rmSync(place.path('plan.json'), { force: true });
    place.write({
      'site.ts': SITE,
      'greeting.ts': "export const greeting = 'hello';\n",
      'hosts.yml': hosts('one: , two: '),
    });
  });
  after(() => place.dispose());

  it('changes nothing, can be shown with its diffs, and is then applied @ci', async () => {
    const planned = await plan();
    assert.equal(planned.code, 0, planned.stderr);
    assert.equal(read('one.motd'), undefined);
    assert.equal(statSync(place.path('plan.json')).mode & 0o777, 0o600);
    const short = await place.run('show', 'plan.json');
    assert.match(short.stdout, /ts-play plan site\.ts -i hosts\.yml -o plan\.json\n/);
    assert.match(short.stdout, / on one, two\n(?:.*\n)*.*<host>\.conf.*\[all 2 hosts\]/);
    assert.doesNotMatch(short.stdout, /\+hello/);
    assert.match((await place.run('show', 'plan.json', '--diff')).stdout, /\+hello/);

    const applied = await apply();
    assert.equal(applied.code, 0, applied.stdout + applied.stderr);
    for (const name of ['one', 'two'])
      assert.deepEqual(
        [read(`${name}.motd`), read(`${name}.conf`), read(`${name}.log`)],
        ['hello\n', 'a=1\n', 'reload\n'],
      );
    assert.match((await place.run('resume')).stderr, /it applied a plan/);
  });

  it('without changes changes nothing', async () => {
    const run = await place.run('site.ts', '-i', 'hosts.yml', '--output', 'plain');
    assert.equal(run.code, 0, run.stderr);
    assert.equal((await plan()).code, 0);
    const { code, stdout, stderr } = await apply();
    assert.equal(code, 0, stdout + stderr);
    assert.equal(read('one.log'), 'reload\n');
  });

  it('is not applied to a host whose state has moved, also if the changes have the same names @ci', async () => {
    place.write({ 'one.conf': 'b=1\n', 'two.conf': 'b=1\n' });
    await plan();
    place.write({ 'two.conf': 'b=2\n' });
    const { code, stdout } = await apply();
    assert.equal(code, 2, stdout);
    assert.match(stdout, /the host is not as it was when the plan was made\n\s+why: "line .*two\.conf/);
    assert.equal(read('one.conf'), 'b=1\na=1\n');
    assert.deepEqual([read('two.conf'), read('two.motd')], ['b=2\n', undefined]);
  });

  it('is not applied to a host that somebody has already changed, or that has other variables', async () => {
    await plan();
    place.write({ 'one.motd': 'hello\n', 'hosts.yml': hosts("one: , two: { word: ' there' }") });
    const { code, stdout } = await apply();
    assert.equal(code, 2, stdout);
    assert.match(stdout, /one\.motd": planned: .*; now: no change/);
    assert.deepEqual(
      [read('one.conf'), read('two.conf'), read('two.motd')],
      [undefined, undefined, undefined],
    );
  });

  for (const limit of ['all', 'one'])
    it(`stays within its own limit with --limit ${limit}`, async () => {
      await plan('--limit', 'one');
      const { code } = await apply('--limit', limit);
      assert.deepEqual([code, read('one.motd'), read('two.motd')], [0, 'hello\n', undefined]);
    });

  it('is applied to the remaining hosts after an apply with a limit', async () => {
    await plan();
    await apply('--limit', 'two');
    const { code, stdout } = await apply();
    assert.deepEqual([code, read('one.log'), read('two.log')], [0, 'reload\n', 'reload\n'], stdout);
  });

  it('fails a host that was modified after an apply with a limit', async () => {
    await plan();
    await apply('--limit', 'two');
    place.write({ 'two.motd': 'edited' });
    const { code, stdout } = await apply();
    assert.deepEqual([code, read('two.motd')], [2, 'edited']);
    assert.match(stdout, /the plan was already applied to this host/);
  });

  it('fails a host to which another plan was applied', async () => {
    await plan();
    const first = read('plan.json') ?? '';
    await plan();
    await apply('--limit', 'two');
    place.write({ 'plan.json': first });
    assert.equal((await apply()).code, 2);
  });

  it('rejects a limit that selects none of its hosts', async () => {
    await plan('--limit', 'one');
    const { code, stderr } = await apply('--limit', 'two');
    assert.equal(code, 1);
    assert.match(stderr, /the limit "two" matches no host of the plan/);
  });

  it('rejects a limit that selects only a host that was added later', async () => {
    await plan();
    place.write({ 'hosts.yml': hosts('one: , two: , three: ') });
    const { code, stderr } = await apply('--limit', 'three');
    assert.equal(code, 1);
    assert.match(stderr, /the limit "three" matches no host of the plan/);
  });

  it('is applied to all its hosts with a wider limit', async () => {
    place.write({ 'hosts.yml': hosts('one: , two: , three: ') });
    await plan('--limit', 'one,two');
    const { code } = await apply('--limit', 'all');
    assert.deepEqual([code, read('one.motd'), read('two.motd')], [0, 'hello\n', 'hello\n']);
  });

  it('needs the same playbook and hosts; --limit chooses some of them', async () => {
    await plan();
    place.write({ 'hosts.yml': hosts('one: ') });
    const missing = await apply();
    assert.equal(missing.code, 1);
    assert.match(missing.stderr, /hosts of the plan are missing: two/);
    assert.equal(read('one.motd'), undefined);
    assert.equal((await apply('--limit', 'one')).code, 0);
    assert.equal(read('one.motd'), 'hello\n');

    place.write({
      'hosts.yml': hosts('one: , two: , three: '),
      'greeting.ts': "export const greeting = 'bye';\n",
    });
    const other = await apply();
    assert.equal(other.code, 1);
    assert.match(
      other.stderr,
      /the playbook has changed since the plan was made\n\s+why: different: greeting\.ts/,
    );
  });

  it('does not contain secrets: they are given again @ci', async () => {
    await plan('-e', 'db_password=geheim7');
    assert.doesNotMatch(read('plan.json') ?? '', /geheim7/);
    const refused = await apply();
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /secrets of its command line: db_password\n\s+next: .* -e db_password=…/);
    const { code, stdout, stderr } = await apply('-e', 'db_password=geheim7');
    assert.equal(code, 0, stdout + stderr);
    assert.equal(read('two.secret'), 'geheim7');
  });

  it('takes encrypted variables and the password file from the options of the plan @ci', async () => {
    place.write({ pass: 'pw\n', 'secrets.yml': 'db_password: geheim8\n' });
    const vault = ['--vault-password-file', 'pass'];
    assert.equal((await place.run('vault', 'encrypt', ...vault, 'secrets.yml')).code, 0);
    await plan(...vault, '-e', '@secrets.yml');
    assert.doesNotMatch(read('plan.json') ?? '', /geheim8/);
    const { code, stdout, stderr } = await apply();
    assert.equal(code, 0, stdout + stderr);
    assert.equal(read('two.secret'), 'geheim8');
  });

  it('stops a host before a change that nobody could predict', async () => {
    place.write({ 'one.conf': 'a=1\n', 'two.conf': 'a=1\n' });
    await plan('-e', 'surprise=true', '--limit', 'one');
    const { code, stdout } = await apply();
    assert.equal(code, 2, stdout);
    assert.match(stdout, /the change is not in the plan\n.*\n\s+why: planned: no change; needed: /);
    assert.equal(read('one.conf'), 'other\n');
  });

  it('is refused if it is something else, or if it is incomplete', async () => {
    await place.run('site.ts', '-i', 'hosts.yml', '--check');
    const journal = await place.run('apply', 'state/runs/1.ndjson');
    assert.match(journal.stderr, /not a plan, but the journal of a run/);
    assert.match((await place.run('apply', 'none.json')).stderr, /the plan does not exist: .*ts-play plan /s);
    await plan();
    const text = read('plan.json') ?? '';
    place.write({ 'plan.json': text.slice(0, -20) });
    assert.match((await apply()).stderr, /the file is incomplete or not valid JSON/);
    place.write({ 'plan.json': JSON.stringify(JSON.parse(text).slice(0, -1), undefined, 2) });
    const cut = await apply();
    assert.deepEqual([cut.code, /the plan is incomplete/.test(cut.stderr)], [1, true]);
  });
});
