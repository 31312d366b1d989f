import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { Workplace } from './command.ts';

const SITE = `import { action, definePlaybook, file, secret, sh } from 'ts-play';
export default definePlaybook({ plays: [
  { name: 'first', hosts: 'all', tasks: ({ vars: { folder, server, word, user, isRandom } }) => [
    file({ path: folder + '/conf', mode: '0640', content: secret\`server=\${String(server)} password=\${secret(isRandom ? crypto.randomUUID() : 'geheim7')}\` }),
    action({ title: 'log', run: sh\`echo \${String(word)} >> \${folder + '/log'}\` }, user ? { as: String(user) } : {}),
  ] },
  { name: 'second', hosts: 'all', tasks: ({ vars }) => [action({ title: 'test', run: sh\`test ! -e \${vars.folder + '/broken'}\` })] },
] });
`;

describe('the identity of a change @full', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const set = (given: object) => {
    const vars = {
      ansible_connection: 'local',
      folder: place.folder,
      server: 'staging',
      word: 'a',
      ...given,
    };
    place.write({ 'hosts.yml': JSON.stringify({ all: { hosts: { one: vars } } }) });
  };
  async function ends(code: number, ...words: readonly string[]): Promise<string> {
    const ended = await place.run(...words);
    assert.equal(ended.code, code, ended.stdout + ended.stderr);
    return ended.stdout + ended.stderr;
  }
  const plan = () => ends(0, 'plan', 'site.ts', '-i', 'hosts.yml', '-o', 'plan.json');
  const apply = (code: number) => ends(code, 'apply', 'plan.json');

  before(() => place.write({ 'site.ts': SITE }));
  beforeEach(() => {
    set({});
    for (const name of ['conf', 'log', 'broken']) rmSync(place.path(name), { force: true });
  });
  after(() => place.dispose());

  it('refuses a plan if a text with a secret has changed, here or on the host @ci', async () => {
    place.write({ conf: 'old' });
    await plan();
    assert.equal(statSync(place.path('state/hash-key.v1')).mode & 0o777, 0o600);
    assert.ok(!read('plan.json').includes(read('state/hash-key.v1').trim()));
    set({ server: 'production' });
    assert.match(await apply(2), /a text with a secret/);
    set({});
    place.write({ conf: 'odd' });
    await apply(2);
    assert.equal(read('conf'), 'odd');
    place.write({ conf: 'old' });
    assert.doesNotMatch(await apply(0), /warning/);
    assert.equal(read('conf'), 'server=staging password=geheim7');
  });

  it('refuses a plan for another user', async function () {
    if (process.getuid?.() !== 0) this.skip();
    set({ user: 'nobody' });
    await plan();
    set({});
    assert.match(await apply(2), /"log": the script or the user/);
    assert.ok(!existsSync(place.path('log')));
  });

  it('changes nothing if the plan has another key @ci', async () => {
    await plan();
    rmSync(place.path('state/hash-key.v1'));
    assert.match(await apply(2), /another hash key.*TS_PLAY_HASH_KEY/s);
    assert.deepEqual(
      ['conf', 'log'].filter((name) => existsSync(place.path(name))),
      [],
    );
  });

  it('applies a plan with a warning if each run generates a secret', async () => {
    set({ isRandom: true });
    await plan();
    assert.match(await apply(0), /warning.*a new secret in each run/);
    assert.match(read('conf'), /password=[\da-f-]{36}$/);
  });

  it('lets resume fail for skipped tasks that have changed, and only for those', async () => {
    place.write({ broken: '' });
    await ends(2, 'site.ts', '-i', 'hosts.yml');
    assert.doesNotMatch(await ends(2, 'resume'), /has changed since/);
    set({ server: 'production' });
    assert.match(await ends(2, 'resume'), /has changed since: "file \S+conf"$/m);
    rmSync(place.path('log'));
    set({});
    await ends(2, 'site.ts', '-i', 'hosts.yml');
    set({ word: 'b' });
    rmSync(place.path('broken'));
    assert.match(await ends(2, 'resume'), /has changed since: "log"$/m);
    assert.equal(read('log'), 'a\n');
  });

  it('repeats no action when a refused resume is resumed', async () => {
    place.write({ broken: '' });
    await ends(2, 'site.ts', '-i', 'hosts.yml');
    rmSync(place.path('broken'));
    set({ server: 'production' });
    for (const _ of [1, 2]) assert.match(await ends(2, 'resume'), /has changed since/);
    set({});
    await ends(0, 'resume');
    assert.equal(read('log'), 'a\n');
  });

  it('does not resume a run that has changed one host and refused to skip tasks on another', async () => {
    const list = (word: string) => {
      const vars = { ansible_connection: 'local', folder: place.folder, server: 'staging', word: 'a' };
      place.write({ 'hosts.yml': JSON.stringify({ all: { hosts: { one: vars, two: { ...vars, word } } } }) });
    };
    list('a');
    place.write({ broken: '' });
    await ends(2, 'site.ts', '-i', 'hosts.yml');
    list('b');
    await ends(2, 'resume');
    assert.match(await ends(1, 'resume'), /should have skipped have changed/);
    assert.equal(read('log'), 'a\na\n');
  });
});
