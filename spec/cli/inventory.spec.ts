import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { inventoryCommand } from '../../lib/cli/commands/inventory.ts';
import { explained } from '../../lib/cli/inventory/explain.ts';
import { formatError, type PlayError } from '../../lib/util/errors.ts';
import { Workplace } from './command.ts';
import { outputOf } from './in-process.ts';

const HOSTS = `all:
  vars:
    zone: eu
  hosts:
    lone:
  children:
    web:
      vars:
        site_port: 80
        paths: { b: [1, true, null], a: ünï }
      hosts:
        web1:
          site_port: 8080
        web2:
      children:
        edge:
          hosts:
            web3:
    db:
      hosts:
        web2:
        db1: { ansible_port: 2222 }
    spares:
`;

/** The output of `ansible-inventory --list` of ansible-core 2.14. */
const LIST = {
  _meta: {
    hostvars: {
      db1: { ansible_port: 2222, zone: 'eu' },
      lone: { zone: 'eu' },
      web1: { paths: { a: 'ünï', b: [1, true, null] }, site_port: 8080, zone: 'eu' },
      web2: { paths: { a: 'ünï', b: [1, true, null] }, site_port: 80, zone: 'eu' },
      web3: { paths: { a: 'ünï', b: [1, true, null] }, site_port: 80, zone: 'eu' },
    },
  },
  all: { children: ['ungrouped', 'web', 'db', 'spares'] },
  db: { hosts: ['web2', 'db1'] },
  edge: { hosts: ['web3'] },
  ungrouped: { hosts: ['lone'] },
  web: { children: ['edge'], hosts: ['web1', 'web2'] },
};

const GRAPH = `@web:
  |--@edge:
  |  |--web3
  |--web1
  |--web2
`;

const PLAYBOOK = `import { definePlaybook, defineRole } from 'ts-play';
const site = defineRole({
  name: 'site', description: 'a site', prefix: 'site_',
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: {
      site_port: { type: 'integer', default: 8000, description: 'The port.' },
      site_name: { type: 'string', default: 'main', description: 'The name.' },
      site_token: { type: 'string', format: 'secret', description: 'A token.' },
    },
  },
  steps: [() => () => []],
});
export default definePlaybook({
  plays: [{ name: 'sites', hosts: 'web', roles: [site({ site_name: 'mine' })] }],
});
`;

const SECRETS = `all:
  vars: { ansible_become_pass: s3cr3t-sudo, rabbit_admin_password: s3cr3t-admin }
  children:
    web:
      hosts:
        one: { ansible_password: s3cr3t-login, site_token: s3cr3t-token }
`;

describe('ts-play inventory @ci', () => {
  const place = new Workplace({ inProcess: true });
  before(() => place.write({ 'hosts.yml': HOSTS, 'site.ts': PLAYBOOK, 'secrets.yml': SECRETS }));
  after(() => place.dispose());

  const shown = (...args: readonly string[]) => outputOf(place, inventoryCommand, '-i', 'hosts.yml', ...args);
  const refused = (args: readonly string[], message: RegExp) =>
    assert.rejects(shown(...args), (error: PlayError) => {
      assert.match(formatError(error), message);
      return error.kind === 'input';
    });

  it('--list prints the JSON of ansible-inventory --list', async () => {
    assert.equal(await shown('--list'), `${JSON.stringify(LIST, undefined, 4)}\n`);
  });

  it('--list, --host and --graph print the same as the installed ansible-inventory', async function () {
    const ansible = (...args: readonly string[]) =>
      promisify(execFile)('ansible-inventory', ['-i', 'hosts.yml', ...args], {
        cwd: place.folder,
        env: { ...process.env, ANSIBLE_NOCOLOR: '1', LC_ALL: 'C.UTF-8' },
      }).then(({ stdout }) => stdout);
    const list = await ansible('--list').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      return undefined;
    });
    if (list === undefined) return this.skip();
    assert.equal(await shown('--list'), list);
    for (const args of [['--host', 'web2'], ['--graph']])
      assert.equal(await shown(...args), await ansible(...args), args.join(' '));
  });

  it('--list shows only the hosts of a limit, with the variables of -e', async () => {
    const { _meta, ...groups } = JSON.parse(
      await shown('--list', '-l', 'web:!edge', '-e', 'zone=us'),
    ) as typeof LIST;
    assert.deepEqual(Object.keys(_meta.hostvars), ['web1', 'web2']);
    assert.equal(_meta.hostvars.web1.zone, 'us');
    assert.deepEqual(groups.db, { hosts: ['web2'] });
  });

  it('--graph prints the tree of a group, with --vars also its variables', async () => {
    assert.equal(await shown('--graph', 'web'), GRAPH);
    const lines = (await shown('--graph', 'web', '--vars')).split('\n');
    assert.ok(lines.includes('  |  |--{site_port = 8080}'), lines.join('\n'));
    assert.ok(lines.includes('  |--{site_port = 80}'), lines.join('\n'));
  });

  it('adds the defaults of the roles of a playbook, and the values that it gives them', async () => {
    const vars = JSON.parse(await shown('--host', 'web1', 'site.ts')) as object;
    assert.deepEqual(vars, { ...LIST._meta.hostvars.web1, site_name: 'mine' });
    const other = JSON.parse(await shown('--host', 'db1', 'site.ts')) as object;
    assert.deepEqual(other, LIST._meta.hostvars.db1);
  });

  it('--explain shows every place that sets a variable, and which one counts', async () => {
    const text = await shown('--explain', 'site_port', 'web1', 'site.ts', '-e', 'site_port=1');
    const lines = text.trimEnd().split('\n');
    assert.match(lines[0] ?? '', /^site_port of web1: set in \d places, the last one takes precedence$/);
    assert.match(lines[1] ?? '', /^ {3}8000 +default of site +.*site\.ts:8:7$/);
    assert.match(text, /^ {3}8080 .* hosts\.yml:13:11$/m);
    assert.match(lines.at(-1) ?? '', /^-> 1 +the command line +-e$/);
    assert.match(await shown('--explain', 'site_name', 'web1', 'site.ts'), /-> mine .*site\.ts:16:\d+$/m);
  });

  it('--explain also evaluates templates', async () => {
    const hosts = 'web: { vars: { a: 1, b: "{{ a + 1 }}", c: "{{ no }}" }, hosts: { one: } }\n';
    place.write({ 'templates.yml': hosts });
    const explained = (name: string) =>
      outputOf(place, inventoryCommand, '-i', 'templates.yml', '--explain', name, 'one');
    assert.match(await explained('b'), /^-> \{\{ a \+ 1 \}\} +group web .*\n {3}= 2$/m);
    assert.match(await explained('c'), /^ {3}= .*can't be evaluated: "no" is not defined/m);
    const { b } = JSON.parse(await outputOf(place, inventoryCommand, '-i', 'templates.yml', '--host', 'one'));
    assert.equal(b, '{{ a + 1 }}');
  });

  it('explains variables of -e, with the line of a file', async () => {
    place.write({ 'more.yml': '# colours\ncolor: "{{ inventory_hostname }}"\n' });
    const args = ['-i', 'templates.yml', '-e', 'color=red', '-e', '@more.yml', '--explain', 'color', 'one'];
    assert.deepEqual((await outputOf(place, inventoryCommand, ...args)).trimEnd().split('\n'), [
      'color of one: set in 2 places, the last one takes precedence',
      '   red                       the command line  -e',
      '-> {{ inventory_hostname }}  the command line  more.yml:2:1',
      '   = one',
    ]);
  });

  it('prints *** instead of passwords and of secrets of roles', async () => {
    for (const args of [
      ['--list'],
      ['--graph', '--vars'],
      ['--host', 'one'],
      ['--explain', 'site_token', 'one'],
    ]) {
      const stdout = await outputOf(place, inventoryCommand, '-i', 'secrets.yml', ...args, 'site.ts');
      assert.match(stdout, /\*\*\*/);
      assert.doesNotMatch(stdout, /s3cr3t/);
    }
    const { stdout } = await place.run('inventory', '-i', 'secrets.yml', '--list');
    assert.match(stdout, /"rabbit_admin_password": "\*\*\*"/);
  });

  it('prints *** instead of plain credentials', async () => {
    place.write({
      'plain.yml': `all:
  hosts: { one: }
  vars:
    db_password: s3cr3t-1
    api_token: "s3cr3t-2{{ inventory_hostname }}"
    smtp_pass: "{{ db_password }}"
    users: [{ name: ann, password: s3cr3t-3 }]
    url: "pg://app:s3cr3t-4@{{ inventory_hostname }}/app"
    dsn: "password={{ db_password }}"
`,
      'extra.yml': 'db: { pass: s3cr3t-5 }\ndb_password: s3cr3t-6\n',
    });
    const show = async (...args: string[]) =>
      (await place.run('inventory', '-i', 'plain.yml', '-e', '@extra.yml', ...args)).stdout;
    const explain = ['db_password', 'dsn'].map((name) => ['--explain', name, 'one']);
    for (const args of [['--list'], ['--graph', '--vars'], ...explain]) {
      const stdout = await show(...args);
      assert.match(stdout, /\*\*\*/);
      assert.doesNotMatch(stdout, /s3cr3t/);
    }
    assert.deepEqual(JSON.parse(await show('--host', 'one')), {
      api_token: '***',
      db: { pass: '***' },
      db_password: '***',
      dsn: 'password={{ db_password }}',
      smtp_pass: '{{ db_password }}',
      url: 'pg://app:***@{{ inventory_hostname }}/app',
      users: [{ name: 'ann', password: '***' }],
    });
  }).timeout(60_000);

  it('refuses unknown names, and suggests similar ones', async () => {
    await refused(['--host', 'wbe1'], /no host "wbe1"[\s\S]*"web1"/);
    await refused(['--graph', 'edeg'], /no group "edeg"[\s\S]*"edge"/);
    await refused(['--explain', 'site_prot', 'web1'], /nothing sets .*site_prot[\s\S]*"site_port"/);
    await refused(['--explain', 'site_port'], /--explain needs a host/);
  });

  it('refuses options that it would have to ignore', async () => {
    await refused([], /nothing to show[\s\S]*--list/);
    await refused(['--list', '--graph'], /--list and --graph can't be combined/);
    await refused(['--list', '--vars'], /--vars has no effect/);
  });
});

describe('the places that set a variable @ci', () => {
  const at = (file: string, line: number) => ({ file, line, column: 3 });

  it('are listed in order of precedence', () => {
    const values = [
      { value: 'a', place: at('hosts.yml', 3), from: 'group all' },
      { value: { long: 'x'.repeat(90) }, place: at('group_vars/web.yml', 1), from: 'group_vars/web.yml' },
      { value: true, place: {}, from: 'host web1' },
    ];
    const lines = explained('v', 'web1', values).split('\n');
    assert.equal(lines[0], 'v of web1: set in 3 places, the last one takes precedence');
    assert.match(lines[1] ?? '', /^ {3}a {2,}group all {2}hosts\.yml:3:3$/);
    assert.match(lines[2] ?? '', /^ {3}\{"long":"x+… {2}group web {2}group_vars\/web\.yml:1:3$/);
    assert.match(lines[3] ?? '', /^-> true {2,}host web1$/);
  });
});
