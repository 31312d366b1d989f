import assert from 'node:assert/strict';
import { type InventorySource, loadInventory, parseInventory } from '../../../lib/inventory/load.ts';
import { reveal, Secret, secret } from '../../../lib/util/secrets/secret.ts';
import { encrypt } from '../../../lib/vault/cipher.ts';
import { formatEnvelope } from '../../../lib/vault/envelope.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { AnsibleProject } from './project.ts';

const SEALED = formatEnvelope(encrypt(Buffer.from('sesame'), Buffer.from('hidden'), undefined));

/** A plugin that contacts nobody. */
const OWN = `DOCUMENTATION = 'name: own'
from ansible.plugins.inventory import BaseInventoryPlugin
from ansible.utils.display import Display
from ansible.utils.unsafe_proxy import wrap_var

class InventoryModule(BaseInventoryPlugin):
    NAME = 'own'

    def parse(self, inventory, loader, path, cache=True):
        token = str(loader.load_from_file(path)['token'])
        Display().warning('the token has %d letters' % len(token))
        inventory.add_host('cloud1')
        inventory.set_variable('cloud1', 'labels', {'name': wrap_var('{{ 6 * 7 }}')})
        inventory.set_variable('cloud1', 'folder', '/srv/hidden/sesame')
`;

describe('inventory plugins @ci', function () {
  this.timeout('5m');
  let project: AnsibleProject;
  const load = (...sources: readonly InventorySource[]) =>
    project.within(() => loadInventory(sources), { TS_PLAY_LOAD_SECONDS: '280' });

  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
  });
  after(() => project?.dispose());

  it('run in a folder, each on the hosts of the sources before it', async () => {
    project.write({
      'inventory/10-hosts':
        '[db]\ndb1 tier=gold url="http://{{ inventory_hostname }}"\n[db:vars]\nzone=b\nsize=1\n',
      'inventory/20-made.yml': `plugin: generator
hosts: { name: "web-{{ zone }}", parents: [{ name: "in_{{ zone }}", vars: { zone: "{{ zone }}" } }] }
layers: { zone: [b, a] }
`,
      'inventory/30-groups.yml': `plugin: ansible.builtin.constructed
use_vars_plugins: true
compose: { double: size * 2, knows: password is defined, copy: literal }
keyed_groups: [{ key: zone, prefix: zone }, { key: tier, prefix: tier }]
`,
      'inventory/group_vars/db.yml': 'size: 4\n',
      'inventory/40-later.yml': 'db: { vars: { zone: later } }\n',
    });
    const code = {
      all: { hosts: { app1: { password: secret('x'), literal: '{{ 6 * 7 }}', list: [secret('y'), 1] } } },
    };
    const { hosts, groups } = await load(code, 'inventory');
    const members = (name: string) => groups.get(name);
    assert.deepEqual(
      [members('zone_b'), members('zone_a'), members('tier_gold')],
      [['db1', 'web-b'], ['web-a'], ['db1']],
    );
    assert.deepEqual(members('ungrouped'), ['app1']);
    const [db, app] = [hosts.get('db1')?.vars ?? {}, hosts.get('app1')?.vars ?? {}];
    assert.deepEqual([Number(db['double']), db['url'], db['zone']], [8, 'http://db1', 'later']);
    assert.equal(hosts.get('db1')?.place('tier').file, 'inventory/10-hosts');
    assert.deepEqual([app['knows'], app['literal'], app['copy']], [false, '{{ 6 * 7 }}', '{{ 6 * 7 }}']);
    assert.ok(app['password'] instanceof Secret);
  });

  it("of the project get the run's vault password, and their unsafe text stays text", async () => {
    project.write({
      'inventory_plugins/own.py': OWN,
      'own.yml': `plugin: own\ntoken: !vault |\n${SEALED.replaceAll(/^/gm, '  ')}\n`,
      password: 'sesame\n',
    });
    const { hosts, warnings = [] } = await project.within(() =>
      loadInventory('own.yml', { vault: { passwordFiles: ['password'] } }),
    );
    assert.deepEqual(hosts.get('cloud1')?.vars['labels'], { name: '{{ 6 * 7 }}' });
    // Ansible 2.22 masks the token and the vault password in what it prints.
    assert.equal(hosts.get('cloud1')?.vars['folder'], '/srv/hidden/sesame');
    assert.ok(
      warnings.includes('the inventory plugin own (own.yml): the token has 6 letters'),
      warnings.join(),
    );
  });

  it('end the run if they fail, also after other sources', async () => {
    project.write({ 'none.yml': 'plugin: shop.other.none\n' });
    await assert.rejects(load('a,b', 'none.yml'), {
      what: 'the inventory plugin shop.other.none failed with exit code 1',
      why: /unknown plugin.*ansible-galaxy collection install shop.other$/s,
    });
  });

  it('name what to install if Ansible is missing', () =>
    assert.rejects(
      project.within(() => loadInventory('none.yml'), { PATH: '' }),
      { what: /plugin shop.other.none needs Ansible/, next: /apt install ansible/ },
    ));

  it("leave Ansible's marks readable in saved output", async () => {
    const vars = { a: [{ __ansible_unsafe: '{{ 1 }}' }, '{{ 1 + 1 }}'], b: { __ansible_vault: SEALED } };
    const text = JSON.stringify({ web: ['h'], _meta: { hostvars: { h: vars } } });
    await project.within(
      () => {
        const { a, b } = parseInventory(text, 'saved.json').hosts.get('h')?.vars ?? {};
        assert.deepEqual([a, b instanceof Secret && reveal(b)], [['{{ 1 }}', 2], 'hidden']);
      },
      { ANSIBLE_VAULT_PASSWORD_FILE: 'password' },
    );
  });
});
