import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  defineRole,
  file,
  parseExtraVars,
  parseInventory,
  prepare,
  type RoleUse,
  template,
  type Vars,
  type VarsFiles,
} from '../../lib/index.ts';
import { assertRefused, layOut } from '../../lib/testing/index.ts';
import { Tree } from '../inventory/tree.ts';

describe('a role with Ansible’s files', () => {
  let tree: Tree;
  let seen: unknown;
  beforeEach(() => {
    tree = new Tree({
      'defaults/main.yml': [
        'web_port: 80',
        'web_name: shop',
        'web_on: true',
        'web_url: "http://{{ web_name }}:{{ web_port }}"',
        'web_unused: "{{ nobody_sets_this }}"',
        'web_sites: [{ listen: "80", mode: 0640 }]',
        "web_motd: \"{{ lookup('file', 'motd') }}\"",
        '# web_user: www',
      ].join('\n'),
      'vars/Debian.yml': 'web_mode: 02770\nweb_daemon: apache2',
      'vars/RedHat.yml': 'web_daemon: httpd',
      'vars/Broken.yml': 'a: [',
      'files/motd': 'hello',
      'templates/site.j2': '{{ web_url }} {{ role_name }}',
    });
  });
  afterEach(() => tree.dispose());

  const inventory = (vars: string) => parseInventory(`all:\n  hosts:\n    h: { ${vars} }\n`, 'hosts.yml');
  const inTree = (paths: VarsFiles): VarsFiles =>
    [paths].flat().map((each) => [each].flat().map((path) => path && tree.path(path)));
  const role = (
    read: (vars: Vars) => unknown,
    varsFiles: VarsFiles = [],
    defaults: VarsFiles = 'defaults/main.yml',
  ) =>
    defineRole({
      name: 'web',
      defaults: inTree(defaults),
      varsFiles: inTree(varsFiles),
      tasks: ({ vars }) => {
        seen = read(vars);
        return [];
      },
    });

  async function check(use: RoleUse, vars = '', ...extra: readonly string[]) {
    seen = undefined;
    const options = { inventory: inventory(vars), extraVars: await parseExtraVars(extra) };
    const { warnings } = await prepare({ plays: [{ name: 'p', hosts: 'all', roles: [use] }] }, options);
    return warnings.map(({ text }) => text);
  }

  it('evaluates only the variables that are read, with the values that count', async () => {
    await check(
      role((vars) => [vars.web_url, vars.web_motd, vars.own])({ web_name: 'x' }),
      'web_port: 81, own: 1',
    );
    assert.deepEqual(seen, ['http://x:81', 'hello', 1]);
    await assertRefused(() => check(role((vars) => vars.web_unused)()), {
      what: 'nobody_sets_this',
      where: { line: 5 },
    });
  });

  it('gives code the type of the default, and modes as text', async () => {
    const read = role((vars) => [vars.web_port, vars.web_name, vars.web_on, vars.web_sites]);
    await check(read(), 'web_port: "81", web_name: 2048, web_on: "no"');
    assert.deepEqual(seen, [81, '2048', false, [{ listen: '80', mode: '0640' }]]);
    await check(read(), 'web_sites: [{ listen: 443, more: 1 }]', 'web_port=82 web_on=False');
    assert.deepEqual(seen, [82, 'shop', false, [{ listen: '443', more: 1 }]]);
  });

  it('refuses another type only where code reads it', async () => {
    await check(role((vars) => vars.web_url)(), 'web_port: 443 ssl');
    assert.equal(seen, 'http://shop:443 ssl');
    await assertRefused(() => check(role((vars) => vars.web_port)(), 'web_port: 443 ssl'), {
      what: 'web_port of role web must be number',
      where: { file: 'hosts.yml', line: 3 },
    });
  });

  it('does not take the number 3.10 for a text', async () => {
    const name = role((vars) => vars.web_name)();
    await assertRefused(() => check(name, 'web_name: 3.10'), { what: 'must be string', next: 'quotes' });
  });

  it('sees no typo in a variable that is set beside the similar one', async () => {
    const web = role(() => 0)();
    await assert.rejects(check(web, 'web_ports: []'), /did you mean "web_port"/);
    assert.deepEqual(await check(web, 'web_ports: [], web_port: 1'), []);
  });

  it('never gives code 8 for the version 8.0', async () => {
    await check(role((vars) => vars.web_name)(), 'web_name: "{{ other }}", other: 8.0');
    assert.equal(seen, '8.0');
    const port = role((vars) => vars.web_port)();
    const refusal = { what: 'would lose a zero', next: "web_port: { type: ['string', 'number'] }" };
    await assertRefused(() => check(port, 'web_port: 8.0'), refusal);
    await assertRefused(() => check(port, 'web_port: "8.0"'), refusal);
    await assertRefused(() => check(port, '', 'web_port=8.10'), refusal);
  });

  it('lets a schema say whether 8.0 in its files is a version', async () => {
    writeFileSync(tree.path('defaults/main.yml'), 'old: 7.4\nnext: 8.0\nratio: 1.0');
    const version = { type: ['string', 'number'] } as const;
    const web = defineRole({
      name: 'web',
      defaults: tree.path('defaults/main.yml'),
      vars: { type: 'object', properties: { old: version, next: version, ratio: { type: 'number' } } },
      tasks: ({ vars }) => {
        seen = [vars.old, vars.next, vars.ratio];
        return [];
      },
    });
    await check(web());
    assert.deepEqual(seen, [7.4, '8.0', 1]);
  });

  it('checks the variables of a schema at once, also those from its files', async () => {
    const vars = { type: 'object', properties: { web_port: { type: 'integer', minimum: 1024 } } } as const;
    const web = defineRole({ name: 'web', defaults: tree.path('defaults/main.yml'), vars });
    await assertRefused(() => check(web()), { where: { file: tree.path('defaults/main.yml'), line: 1 } });
    assert.deepEqual(await check(web({ web_port: 8080 })), []);
  });

  it('reads the first file that exists for the host, which overrides the inventory', async () => {
    const web = role(
      (vars) => [vars.web_daemon, vars.web_mode],
      [['vars/{{ os }}.yml', 'vars/{{ family }}.yml']],
    );
    await check(web(), 'os: Ubuntu, family: Debian, web_daemon: own');
    assert.deepEqual(seen, ['apache2', '02770']);
    await check(web(), 'os: RedHat, family: Debian');
    assert.deepEqual(seen, ['httpd', undefined]);
    await assertRefused(() => check(web(), 'os: a, family: Debain'), {
      what: 'vars/Debain.yml',
      next: 'Debian.yml',
    });
    await assertRefused(() => check(web(), 'os: Broken, family: b'), {
      where: { file: tree.path('vars/Broken.yml') },
    });
    await check(
      role((vars) => vars.web_daemon, [['vars/{{ os }}.yml', false]])(),
      'os: Suse, web_daemon: own',
    );
    assert.equal(seen, 'own');
  });

  it('reads a folder of files, and vars/main.yml', async () => {
    tree.write('defaults/main/1.yml', 'a: 1\nb: 1\nc: 1');
    tree.write('defaults/main/2.yml', 'b: 2');
    tree.write('defaults/main/3.yml', '---\n# nothing');
    tree.write('defaults/main/README.md', '[');
    tree.write('vars/main.yml', 'c: 3');
    await check(role(({ a, b, c }) => [a, b, c], [], 'defaults/main')(), 'c: 2');
    assert.deepEqual(seen, [1, 2, 3]);
  });

  it('refuses a file that is missing, encrypted or no text', async () => {
    const using = (path: string) => () => check(role(() => {}, [], path)());
    await assertRefused(using('defaults/main.yaml'), { what: 'has no variables file', next: '"main.yml"' });
    await assertRefused(using('default/{{ os }}.yml'), { what: 'has no variables file' });
    tree.write('defaults/vault.yml', '$ANSIBLE_VAULT;1.1;AES256\n3132\n');
    await assertRefused(using('defaults/vault.yml'), { what: 'is encrypted' });
    writeFileSync(tree.path('defaults/latin.yml'), Buffer.from('a: \xe4', 'latin1'));
    await assertRefused(using('defaults/latin.yml'), { what: 'not valid UTF-8' });
  });

  it('does not warn about an optional variable that a template uses', async () => {
    writeFileSync(tree.path('templates/site.j2'), '{{ web_site | default(1) }}');
    assert.deepEqual(await check(role(() => {})(), 'web_site: 2'), []);
  });

  it('refuses a variable that is almost its own, in the inventory and in the playbook', async () => {
    const web = role(() => {});
    const use = web({ web_user: 'x', web_other: 1 });
    assert.deepEqual(await check(use, 'web_host: a'), []);
    await assert.rejects(check(use, 'web_prot: 1'), /web_prot .*hosts\.yml:3.*did you mean "web_port"/);
    await assertRefused(() => check(web({ web_prot: 1 })), { what: 'unknown variable web_prot' });
  });

  it('finds sources in templates and files, also after an await', async () => {
    const web = defineRole({
      name: 'web',
      defaults: tree.path('defaults/main.yml'),
      async tasks() {
        await Promise.resolve();
        return [template({ source: 'site.j2', path: '/a' }), file({ source: 'motd', path: '/b' })];
      },
    });
    const { tasks } = await layOut(web(), { inventory: inventory('') });
    const [site, motd] = (tasks['h'] ?? []).map((task) => JSON.stringify(task.given?.()));
    assert.match(site ?? '', /http:\/\/shop:80 web/);
    assert.ok(motd?.includes(tree.path('files/motd')), motd);
  });
});

describe('the templates of an inventory', () => {
  const web = defineRole({
    name: 'web',
    vars: {
      type: 'object',
      properties: {
        web_port: { type: 'integer', default: 8080, formerly: ['port'] },
        web_workers: { type: 'integer' },
        web_url: { type: 'string' },
      },
    },
    defaults: ({ name }) => (name === 'h' ? { web_workers: 2 } : {}),
    tasks: ({ vars }) => [file({ path: `/${vars.web_url}`, content: '' })],
  });
  const url = 'web_url: "{{ web_port | default(80) }}-{{ web_workers | default(1) }}"';

  it('see the defaults of a role, the values of the playbook, and a former name', async () => {
    const inventory = parseInventory(
      `all: { vars: { ${url} }, hosts: { h: , old: { port: 81 } } }`,
      'hosts.yml',
    );
    assert.deepEqual((await layOut(web(), { inventory })).titles, {
      h: ['file /8080-2'],
      old: ['file /81-1'],
    });
    assert.deepEqual((await layOut(web({ web_port: 9090 }), { inventory })).titles['h'], ['file /9090-2']);
  });
});
