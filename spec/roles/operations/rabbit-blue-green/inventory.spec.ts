import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadInventory } from '../../../../lib/inventory/load.ts';
import { replaceBrokers } from '../../../../roles/operations/rabbit-blue-green/index.ts';

describe('the inventory after blue-green.ts', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-green-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  async function replaced(text: string, name = 'hosts.yml') {
    writeFileSync(join(folder, name), text);
    return replaceBrokers(await loadInventory(join(folder, name)));
  }

  const yaml = (green = '', brokers = '') => `all:
  children:
    brokers:
      vars: {rabbit_cluster_name: shop${brokers}}
      hosts:
        # the first
        a: {ansible_host: 192.0.2.1}
        b:
    proxies:
      hosts:
        a:
    green:${green}
      hosts:
        c: {ansible_host: 192.0.2.3}
`;

  it('has the new brokers, and the old ones in blue, with their variables and comments', async () => {
    const { edit } = (await replaced(yaml())) ?? assert.fail();
    assert.equal(
      edit.text,
      `all:
  children:
    brokers:
      vars: {rabbit_cluster_name: shop}
      hosts:
        c: {ansible_host: 192.0.2.3}
    proxies:
      hosts:
        a:
    green:
      hosts:
    blue:
      hosts:
        # the first
        a: {ansible_host: 192.0.2.1}
        b:
`,
    );
    assert.equal(await replaced(edit.text), undefined);
  });

  it('keeps a new broker in green, whose variables win', async () => {
    const { edit } =
      (await replaced(yaml('\n      vars: {rabbit_version: 4.1.3}', ', rabbit_version: 3.10.8'))) ??
      assert.fail();
    const { groups, hosts } = edit.inventory;
    assert.deepEqual([groups.get('brokers'), groups.get('green'), edit.byHand], [['c'], ['c'], undefined]);
    assert.equal(hosts.get('c')?.vars['rabbit_version'], '4.1.3');
    assert.equal(await replaced(edit.text), undefined);
  });

  it('edits INI', async () => {
    const text = '[brokers]\na x=1\n[proxies]\np\n[green]\nc y=2\n[green:vars]\nz=3\n';
    const { edit } = (await replaced(text, 'hosts.ini')) ?? assert.fail();
    assert.equal(
      edit.text,
      '[brokers]\nc\n[proxies]\np\n[green]\nc y=2\n[green:vars]\nz=3\n\n[blue]\na x=1\n',
    );
  });

  it('edits flow maps', async () => {
    const text = '{brokers: {hosts: {a: }}, proxies: {hosts: {p: }}, green: {vars: {z: 1}, hosts: {c: }}}';
    const { edit } = (await replaced(text)) ?? assert.fail();
    assert.deepEqual(
      [edit.inventory.groups.get('brokers'), edit.inventory.groups.get('blue'), edit.byHand],
      [['c'], ['a'], undefined],
    );
  });

  it('leaves a range to the operator, and runs with the new groups', async () => {
    const { edit, inventory } =
      (await replaced('[brokers]\na[1:2]\n[proxies]\np\n[green]\nc[1:2]\n', 'hosts.ini')) ?? assert.fail();
    assert.deepEqual(
      [inventory.groups.get('brokers'), inventory.groups.get('blue')],
      [
        ['c1', 'c2'],
        ['a1', 'a2'],
      ],
    );
    assert.match(
      edit.byHand?.join() ?? '',
      /move a1, a2 from the group brokers to a new group blue, and add c1, c2 to/,
    );
    assert.equal(edit.patch, '');
  });

  it('reaches an old broker with the login of the group that it leaves', async () => {
    const text = '[brokers]\na\n[brokers:vars]\nansible_user=ops\n[proxies]\np\n[green]\nc\n';
    assert.equal((await replaced(text, 'hosts.ini'))?.inventory.hosts.get('a')?.vars['ansible_user'], 'ops');
  });

  for (const [what, text, error] of [
    [
      'a proxy that would lose its login',
      yaml('', ', ansible_user: ops'),
      /the proxy a would lose ansible_user/,
    ],
    ['a host in both clusters', `${yaml()}        b:\n`, /b is in both brokers and green/],
    ['no new hosts', yaml().replace('green', 'spares'), /the group green has no hosts/],
    ['a group blue that is in use', `${yaml()}    blue: {hosts: {x: }}\n`, /the group blue has hosts/],
  ] as const)
    it(`refuses ${what}`, () => assert.rejects(replaced(text), error));
});
