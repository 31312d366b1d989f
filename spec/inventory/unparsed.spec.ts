import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { Workplace } from '../cli/command.ts';

describe('host_vars outside the limit @ci', () => {
  const BROKEN = 'port: [1\n';
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
    mkdirSync(place.path('host_vars'));
    place.write({
      hosts: 'a\nb\n[all:vars]\nansible_connection=local\nzone=east\n',
      'host_vars/a.yml': 'text: own\n',
    });
  });
  afterEach(() => place.dispose());

  /** The first play makes a change, and the second one writes the variable `text`. */
  async function run(files: Readonly<Record<string, string>>, ...args: readonly string[]) {
    place.write({
      ...files,
      'site.ts': `import { action, file, sh } from 'ts-play';
export default { plays: [
  { name: 'first', hosts: 'all', tasks: [action({ title: 'first', run: sh\`cd ${place.folder}; touch first; cat printed || :\` })] },
  { name: 'second', hosts: 'all', tasks: ({ vars }) => [file({ path: '${place.path('out')}', content: String(vars.text) })] },
] };`,
    });
    const { code, stdout, stderr } = await place.run('site.ts', '-i', 'hosts', '-v', ...args);
    return { code, said: stdout + stderr };
  }

  it('are not parsed if nothing needs them', async () => {
    const { code, said } = await run({ 'host_vars/b.yml': BROKEN }, '-l', 'a', '-e', 'text=given');
    assert.equal(code, 0, said);
    assert.equal(readFileSync(place.path('out'), 'utf8'), 'given');
  });

  it('are read through hostvars, with their templates and the extra variables', async () => {
    const files = {
      'host_vars/a.yml': 'text: "{{ hostvars.b.label }}"\n',
      'host_vars/b.yml': 'label: "{{ inventory_hostname }} {{ zone }} {{ size }}"\nsize: 1\n',
    };
    const { code, said } = await run(files, '-l', 'a', '-e', 'size=2');
    assert.equal(code, 0, said);
    assert.equal(readFileSync(place.path('out'), 'utf8'), 'b east 2');
  });

  for (const [when, text, args] of [
    ['without a limit', 'own', []],
    ['if the limit selects their host', 'own', ['-l', 'a,b']],
    ['if a later play reads them', '"{{ hostvars.b.port | default(1) }}"', ['-l', 'a']],
  ] as const)
    it(`stop the run with their error before any change ${when}`, async () => {
      const { code, said } = await run(
        { 'host_vars/a.yml': `text: ${text}\n`, 'host_vars/b.yml': BROKEN },
        ...args,
      );
      assert.match(said, /host_vars\/b\.yml:1/);
      assert.deepEqual([code, existsSync(place.path('first'))], [1, false]);
    });

  for (const text of ['db_password: VALUE', 'db: postgres://app:VALUE@db/shop', '"db_\\x70assword": VALUE'])
    it(`still have their credentials masked: ${text}`, async () => {
      const value = 'x7Kq2mZ9vT4w';
      const files = { 'host_vars/b.yml': text.replace('VALUE', value), printed: `saw ${value}\n` };
      assert.match((await run(files, '-l', 'a')).said, /saw \*\*\*/);
    });
});
