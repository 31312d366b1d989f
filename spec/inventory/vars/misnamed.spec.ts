import assert from 'node:assert/strict';
import { loadInventory, parseInventory } from '../../../lib/inventory/load.ts';
import { Tree } from '../tree.ts';

const INVENTORY = `
web: { hosts: { web1: , db01.example.org: , nodea: , 10.0.0.1: } }
proxies: { hosts: { web1: } }
db: { hosts: { web1: } }
dbservers: { hosts: { web1: } }
app_eu: { hosts: { web1: } }
production: { hosts: { web1: } }
`;

describe('entries of group_vars and host_vars that no group or host uses', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree({ 'hosts.yml': INVENTORY });
  });
  afterEach(() => tree.dispose());

  async function warningsWith(...files: readonly string[]): Promise<readonly string[]> {
    for (const file of files) tree.write(file, 'a: 1\n');
    const { warnings = [] } = await loadInventory(tree.path('hosts.yml'), {
      playbookFolder: tree.path('book'),
    });
    return warnings.map((text) => text.replaceAll(`${tree.folder}/`, ''));
  }

  for (const [file, meant] of Object.entries({
    'group_vars/webs.yml': 'group_vars/web.yml',
    'group_vars/wbe.yaml': 'group_vars/web.yaml',
    'group_vars/prodution.yml': 'group_vars/production.yml',
    'group_vars/prodaction.yml': 'group_vars/production.yml',
    'group_vars/proxy/main.yml': 'group_vars/proxies',
    'group_vars/All.yml': 'group_vars/all.yml',
    'group_vars/app-eu.yml': 'group_vars/app_eu.yml',
    'group_vars/db_servers.yml': 'group_vars/dbservers.yml',
    'group_vars/web.txt': 'group_vars/web',
    'group_vars/web.YML': 'group_vars/web',
    'group_vars/web.yml.yml': 'group_vars/web.yml',
    'group_vars/web1.yml': 'host_vars/web1.yml',
    'host_vars/web.yml': 'group_vars/web.yml',
    'host_vars/db01.yml': 'host_vars/db01.example.org.yml',
    'host_vars/web1.dc2.example.org.yml': 'host_vars/web1.yml',
    'host_vars/web01.yml': 'host_vars/web1.yml',
    'book/group_vars/webs.yml': 'book/group_vars/web.yml',
  }))
    it(`are reported: ${file}`, async () => {
      const [warning = '', ...others] = await warningsWith(file);
      assert.ok(warning.startsWith(`${file.replace('/main.yml', '')} is ignored`), warning);
      assert.ok(warning.endsWith(`rename it to ${meant}`), warning);
      assert.deepEqual(others, []);
    });

  for (const [file, advice] of Object.entries({
    'group_vars/web.vault.yml': 'into the directory group_vars/web',
    'host_vars/web1.vault.yml': 'into the directory host_vars/web1',
    'group_vars/db/main.ymal': 'rename it to group_vars/db/main.yml',
    'group_var/web.yml': 'move its files to group_vars',
    'groups_vars/web.yml': 'move its files to group_vars',
    'hosts_vars/web1.yml': 'move its files to host_vars',
    'book/group-vars/web.yml': 'move its files to book/group_vars',
  }))
    it(`are reported beside entries that are used: ${file}`, async () => {
      const [warning = '', ...others] = await warningsWith('group_vars/web.yml', 'host_vars/web1.yml', file);
      assert.ok(file.startsWith(warning.split(' is ignored')[0] ?? '') && warning.endsWith(advice), warning);
      assert.deepEqual(others, []);
    });

  it('are not reported if they are copies or other files beside entries that are used', async () => {
    const copies = 'web.yml web.yml.bak web.yml.sample web.yml~ web.bak db/a.yml.bak db/README.md db/a.xml';
    const others = [
      'group_vars.old/web.yml',
      'group_var',
      'vars/web.yml',
      'host_vars/web1.yml',
      'host_vars/web1.example.org.yml',
    ];
    assert.deepEqual(
      await warningsWith(...copies.split(' ').map((name) => `group_vars/${name}`), ...others),
      [],
    );
  });

  it('are not reported if they belong to other inventories, or are copies', async () => {
    const groups = 'staging lb lbservers webservers app_us web2 rdb web.yml.sample web.yml~ .web.yml.swp';
    const hosts = 'web2 web11 db02.example.org db01.staging.example.org nodeb 10.0.0.11 10.0.0.2';
    const files = [
      ...groups.split(' ').map((name) => `group_vars/${name}`),
      ...hosts.split(' ').map((name) => `host_vars/${name}.yml`),
    ];
    assert.deepEqual(await warningsWith(...files), []);
  });

  it('are not reported if the group has an entry', async () => {
    assert.deepEqual(
      await warningsWith('group_vars/web/a.yml', 'group_vars/webs.yml', 'host_vars/web.yml'),
      [],
    );
  });

  it('are not reported if a similar group uses them', async () => {
    tree.write('hosts.yml', `${INVENTORY}webs: { hosts: { web1: } }\n`);
    assert.deepEqual(await warningsWith('group_vars/webs.yml'), []);
  });
});

describe('a key of a group that is indented under hosts', () => {
  for (const key of ['vars', 'children'])
    it(`stays a host, with a warning at its line: ${key}`, () => {
      const { hosts, warnings } = parseInventory(
        `web:\n  hosts:\n    web1:\n    ${key}:\n      a:\n`,
        'hosts.yml',
      );
      assert.ok(hosts.has(key));
      assert.match(
        String(warnings),
        new RegExp(`^"${key}" \\(hosts\\.yml:4\\) is read as a host of the group "web"`),
      );
    });
});
