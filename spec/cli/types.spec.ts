import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

const playbook = (expression: string) => `import { definePlaybook, file } from 'ts-play';
import { cache } from './roles/cache/index.ts';
export default definePlaybook({
  plays: [{ name: 'p', hosts: 'all', roles: [cache({ cache_port: 1 })],
    tasks: ({ vars }) => [file({ path: '/x', content: ${expression} })] }],
});
`;

const ROLE = {
  'roles/cache/defaults/main.yml':
    'cache_port: 11211\ncache_listen: "{{ ansible_default_ipv4.address }}"\ncache_enabled: true\n',
  'roles/cache/vars/Debian.yml': 'cache_packages: [memcached]\ncache_config_file: /etc/memcached.conf\n',
  'roles/cache/index.ts': `import { defineRole, packages, restart, service, template } from 'ts-play';

export const cache = defineRole({
  name: 'cache',
  defaults: 'defaults/main.yml',
  varsFiles: 'vars/{{ ansible_os_family }}.yml',
  tasks: ({ vars }) => [
    packages({ names: vars.cache_packages }),
    template({ source: 'memcached.conf.j2', path: vars.cache_config_file }, { notify: restart('memcached') }),
    vars.cache_enabled && service({ name: 'memcached', state: 'started', enabled: true }),
  ],
});
`,
};

describe('ts-play types, with a ported role @ci', function () {
  this.timeout('5m');
  const place = new Workplace({ inProcess: true });
  after(() => place.dispose());
  const inventory = (vars: string) =>
    place.write({ 'hosts.yml': `all: { hosts: { h: { ansible_connection: local, ${vars} } } }` });
  const check = () => place.run('site.ts', '-i', 'hosts.yml', '--syntax-check');

  before(() => {
    for (const folder of ['defaults', 'vars', 'templates'])
      mkdirSync(place.path(`roles/cache/${folder}`), { recursive: true });
    place.write({
      ...ROLE,
      'roles/cache/templates/memcached.conf.j2': '-p {{ cache_port }}\n',
      'site.ts': playbook("''"),
    });
    inventory(
      'shop_port: 80, shop_copy: "{{ shop_port }}", shop_all: [{ a: 1 }, x], shop_n: "{{ x | int }}", a-b: "{{ a.b }}"',
    );
  });

  it('is not needed for the types of a role in a run', async () => {
    const { code, stderr } = await check();
    assert.equal(code, 0, stderr);
    assert.equal((await place.run('types', '--check')).code, 2);
  });

  it('writes the types of roles and of the inventory, which the check uses', async () => {
    assert.equal((await place.run('types', '-i', 'hosts.yml')).stdout, 'wrote ts-play-vars.d.ts\n');
    const lines = readFileSync(place.path('ts-play-vars.d.ts'), 'utf8').split(/\n */);
    for (const member of [
      'cache_packages: ReadonlyArray<string>',
      'cache_enabled: boolean',
      'shop_copy: number',
      'shop_n: number',
      '"a-b": any',
      'shop_all: ReadonlyArray<string | { readonly a: number; readonly [key: string]: any }>',
    ])
      assert.ok(lines.includes(`readonly ${member};`), member);
    place.write({ 'site.ts': playbook('vars.shop_port.toFixed()') });
    const { code, stdout, stderr } = await check();
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stdout + stderr, /stale/);
    assert.match((await place.run('types', '--check')).stdout, /up to date/);
  });

  it('reports stale types', async () => {
    inventory('shop_port: 80, shop_new: 1');
    place.write({ 'roles/cache/vars/RedHat.yml': 'cache_more: 1\n' });
    const { code, stdout, stderr } = await check();
    assert.equal(code, 0, stderr);
    assert.match(stdout + stderr, /stale for role cache, .*and 1 more: run ts-play types/);
    const checked = await place.run('types', '--check', '-i', 'hosts.yml');
    assert.deepEqual([checked.code, /stale for role cache/.test(checked.stdout)], [2, true]);
  });

  it('leaves the files of a role to --explain and to editors', async () => {
    inventory('cache_enabled: false, url: "h:{{ cache_port }}"');
    const explain = async (name: string) =>
      (await place.run('inventory', '--explain', name, 'h', 'site.ts', '-i', 'hosts.yml')).stdout;
    assert.match(
      await explain('cache_enabled'),
      /true +default of cache +roles\/cache\/defaults\/main\.yml:3/,
    );
    assert.match(await explain('url'), /h:1\b/);
    assert.match((await place.run('schema', '--vars')).stdout, /"cache_config_file"/);
  });

  it('is the advice for an optional variable whose name is similar to a declared one', async () => {
    const role = readFileSync(place.path('roles/cache/index.ts'), 'utf8');
    place.write({ 'roles/cache/index.ts': role.replace('vars.cache_config_file', 'vars.cache_package') });
    const { stderr } = await check();
    place.write({ 'roles/cache/index.ts': role });
    assert.match(stderr, /next: if the inventory sets it, run ts-play types -i.*"cache_packages"/s);
  });

  it('is the advice for a variable of the inventory that a role reads', async () => {
    const role = readFileSync(place.path('roles/cache/index.ts'), 'utf8');
    place.write({ 'roles/cache/index.ts': role.replace('vars.cache_config_file', 'vars.url') });
    assert.match((await check()).stderr, /vars has no "url".*run ts-play types -i/s);
  });
});
