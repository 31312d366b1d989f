import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { moveHost } from '../../../lib/inventory/edit/move-host.ts';
import { loadInventory } from '../../../lib/inventory/load.ts';
import { useVaultPasswords } from '../../../lib/vault/current.ts';
import { seal } from '../../../lib/vault/vault.ts';

describe('moving a host in the inventory', () => {
  let folder: string;
  const file = () => join(folder, 'hosts.yml');

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-move-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  async function move(text: string, host: string, where: { readonly from: string; readonly to?: string }) {
    writeFileSync(file(), text);
    return moveHost(await loadInventory(file()), host, where);
  }

  const site = `# The site.
all:
  vars:
    port: "5672"   # a string
  children:
    brokers:
      # the cluster
      hosts:
        a: { ansible_host: 192.0.2.1 }   # first
        b:
          ansible_host: 192.0.2.2
      vars: {x: [1, 2]}

    spares:
      hosts:
          # the one in the corner
          c:
            ansible_host: 192.0.2.3   # its address

            rack: two
          d:
`;

  it('suggests the host that a misspelt name means, and takes a removed one as done', async () => {
    const text = 'brokers:\n  hosts:\n    broker1:\nothers:\n  hosts:\n    web1:\n';
    await assert.rejects(move(text, 'brokr1', { from: 'brokers' }), {
      what: 'brokr1 is in neither group brokers',
      next: /to the group brokers in the inventory; or did you mean "broker1"/,
    });
    await assert.rejects(move(text, 'web1', { from: 'spares', to: 'brokers' }), {
      next: 'add it to the group brokers in the inventory',
    });
    assert.equal((await move(text, 'web1', { from: 'brokers' })).text, text);
  });

  it("moves the host's own lines and leaves all others unchanged", async () => {
    const { text, inventory } = await move(site, 'c', { from: 'spares', to: 'brokers' });
    assert.equal(
      text,
      `# The site.
all:
  vars:
    port: "5672"   # a string
  children:
    brokers:
      # the cluster
      hosts:
        a: { ansible_host: 192.0.2.1 }   # first
        b:
          ansible_host: 192.0.2.2
        # the one in the corner
        c:
          ansible_host: 192.0.2.3   # its address

          rack: two
      vars: {x: [1, 2]}

    spares:
      hosts:
          d:
`,
    );
    assert.deepEqual(inventory.groups.get('brokers'), ['a', 'b', 'c']);
    assert.deepEqual(inventory.groups.get('spares'), ['d']);
    assert.deepEqual(inventory.hosts.get('c')?.vars, {
      port: '5672',
      x: [1, 2],
      ansible_host: '192.0.2.3',
      rack: 'two',
    });
    assert.equal(readFileSync(file(), 'utf8'), site, 'nothing is written yet');
  });

  it('restores the original text when the host is moved back', async () => {
    const { text } = await move(site.replace('          # the one in the corner\n', ''), 'd', {
      from: 'spares',
      to: 'brokers',
    });
    const back = await move(text, 'd', { from: 'brokers', to: 'spares' });
    assert.equal(back.text, site.replace('          # the one in the corner\n', ''));
  });

  it('shows the change as a patch, which is empty when the host is there already', async () => {
    const { patch } = await move(site, 'd', { from: 'spares', to: 'brokers' });
    assert.deepEqual(
      patch.split('\n').filter((line) => /^[+-] /.test(line)),
      ['+        d:', '-          d:'],
    );
    const there = await move(site, 'a', { from: 'spares', to: 'brokers' });
    assert.equal(there.patch, '');
    assert.equal(there.text, site);
  });

  it('removes a host', async () => {
    const { inventory } = await move(site, 'd', { from: 'spares' });
    assert.ok(!inventory.hosts.has('d'));
  });

  it('moves the last host out of a group, and a host into an empty one', async () => {
    for (const empty of ['hosts:', 'hosts: {}']) {
      const text = `all:\n  children:\n    brokers:\n      ${empty}\n    spares:\n      hosts:\n        c:\n          k: 1\n`;
      const { inventory, text: after } = await move(text, 'c', { from: 'spares', to: 'brokers' });
      assert.deepEqual(inventory.groups.get('brokers'), ['c'], after);
      assert.deepEqual(inventory.groups.get('spares'), []);
    }
  });

  it('rewrites hosts that are in one line', async () => {
    const text = 'all: {children: {brokers: {hosts: {a: {k: 1}}}, spares: {hosts: {b: {k: 2}}}}}\n';
    const { inventory } = await move(text, 'b', { from: 'spares', to: 'brokers' });
    assert.deepEqual(inventory.groups.get('brokers'), ['a', 'b']);
    assert.deepEqual(inventory.hosts.get('b')?.vars, { k: 2 });
  });

  it('handles a file without a newline at its end', async () => {
    const text =
      'all:\n  children:\n    spares:\n      hosts:\n        b:\n    brokers:\n      hosts:\n        a:';
    const { inventory, text: after } = await move(text, 'b', { from: 'spares', to: 'brokers' });
    assert.deepEqual(inventory.groups.get('brokers'), ['a', 'b'], after);
  });

  it('moves the last line of a file that has no newline at its end', async () => {
    const text =
      'all:\n  children:\n    empty:\n    brokers:\n      hosts:\n        a:\n    spares:\n      hosts:\n        b:\n          k: 1';
    const { text: after } = await move(text, 'b', { from: 'spares', to: 'brokers' });
    assert.equal(
      after,
      'all:\n  children:\n    empty:\n    brokers:\n      hosts:\n        a:\n        b:\n          k: 1\n    spares:\n      hosts:\n',
    );
  });

  it('only removes a host that is in both groups', async () => {
    const { inventory, text } = await move(site.replace('          d:\n', '          a:\n'), 'a', {
      from: 'spares',
      to: 'brokers',
    });
    assert.deepEqual(inventory.groups.get('brokers'), ['a', 'b']);
    assert.deepEqual(inventory.groups.get('spares'), ['c']);
    assert.match(text, /a: \{ ansible_host: 192\.0\.2\.1 \}/);
  });

  it('leaves all other lines as they are when it fills an empty group', async () => {
    const start = 'brokers:\n  vars: { v:   1 }\n  hosts:\n    a:\n';
    const spares = '\nspares:\n  hosts: # none\n';
    const { text } = await move(`${start}    b:\n${spares}`, 'b', { from: 'brokers', to: 'spares' });
    assert.equal(text, `${start}${spares}    b:\n`);
  });

  it('refuses a file that is encrypted as a whole', async () => {
    writeFileSync(join(folder, 'password'), 'x');
    const identity = { id: 'default', from: 'a spec', password: () => Buffer.from('x') };
    await useVaultPasswords({ passwordFiles: [join(folder, 'password')] });
    try {
      await assert.rejects(
        move(seal(Buffer.from(site), identity, undefined), 'a', { from: 'brokers', to: 'spares' }),
        { what: /encrypted as a whole/, next: /^move a from the group brokers to the group spares/ },
      );
    } finally {
      await useVaultPasswords({});
    }
  });

  it('refuses a host that has no line of its own', async () => {
    const text =
      'all:\n  children:\n    spares:\n      hosts:\n        s[1:3]:\n    brokers:\n      hosts:\n        a:\n';
    await assert.rejects(
      move(text, 's2', { from: 'spares', to: 'brokers' }),
      /no file lists it on a separate line in the group spares/,
    );
    await assert.rejects(move(text, 'a', { from: 'brokers', to: 'nowhere' }), /the hosts of nowhere/);
  });

  it('continues from an edit, with one patch for both', async () => {
    const both =
      'all:\n  children:\n    brokers:\n      hosts:\n        a:\n        b:\n    proxies:\n      hosts:\n        a:\n        p:\n    spares:\n      hosts:\n        s:\n';
    const first = await move(both, 'a', { from: 'proxies' });
    const { text, patch, inventory } = moveHost(first, 'a', { from: 'brokers', to: 'spares' });
    assert.deepEqual(inventory.groups.get('proxies'), ['p']);
    assert.deepEqual(inventory.groups.get('spares'), ['s', 'a']);
    assert.equal(text, both.replace(/ {8}a:\n/g, '').concat('        a:\n'));
    assert.equal(patch.match(/^- {2}/gm)?.length, 2);
    assert.equal(readFileSync(file(), 'utf8'), both);
  });

  describe('in an inventory of several sources', () => {
    const groups =
      'all:\n  children:\n    brokers:\n      hosts:\n        a:\n    spares:\n      hosts:\n        s:\n';
    const write = (name: string, text: string) => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };

    it('edits the file that names the host, and keeps all others', async () => {
      const sources = [
        write('1.yml', 'brokers: { vars: { v: 1 } }\n'),
        write('2.yml', groups),
        write('3', 's x=3\n'),
      ];
      const { file: edited, inventory } = moveHost(await loadInventory(sources), 's', {
        from: 'spares',
        to: 'brokers',
      });
      assert.equal(edited, sources[1]);
      assert.deepEqual(inventory.groups.get('brokers'), ['a', 's']);
      assert.deepEqual({ ...inventory.hosts.get('s')?.vars }, { v: 1, x: 3 });
      assert.deepEqual(inventory.sources, sources);
    });

    it('removes a host from the file that names it', async () => {
      const sources = [write('1.yml', 'brokers: { vars: { v: 1 } }\n'), write('2.yml', groups)];
      const { file: edited, inventory } = moveHost(await loadInventory(sources), 's', { from: 'spares' });
      assert.equal(edited, sources[1]);
      assert.deepEqual([...inventory.hosts.keys()], ['a']);
    });

    it('moves a line in INI, and leaves all others as they are', async () => {
      const before =
        '[spares] # new\r\nt:2222 x=1 # rack 2\r\ntt\r\n[brokers]\r\nb\r\n\r\n; all\r\n[brokers:vars]\r\nv=1\r\n';
      const inventory = await loadInventory([write('1.yml', groups), write('2', before)]);
      const line = 't:2222 x=1 # rack 2\r\n';
      const edit = moveHost(inventory, 't', { from: 'spares', to: 'brokers' });
      assert.equal(edit.text, before.replace(line, '').replace('b\r\n', `b\r\n${line}`));
      assert.deepEqual({ ...edit.inventory.hosts.get('t')?.vars }, { v: 1, x: 1, ansible_port: 2222 });
      assert.equal(
        moveHost(inventory, 't', { from: 'spares', to: 'old' }).text,
        `${before.replace(line, '')}\r\n[old]\r\n${line}`,
      );
      assert.throws(() => moveHost(inventory, 't', { from: 'spares' }), {
        next: /^remove t from the group spares/,
      });
    });

    it('refuses a list of hosts', async () => {
      await assert.rejects(
        async () => moveHost(await loadInventory('a,b'), 'a', { from: 'all' }),
        /the inventory is a list of hosts, not a file/,
      );
    });
  });
});
