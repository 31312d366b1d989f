import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { lstatSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { packageRoot } from '../../lib/util/package.ts';
import { encrypt } from '../../lib/vault/cipher.ts';
import { formatEnvelope } from '../../lib/vault/envelope.ts';
import { Repository } from '../cli/init/repository.ts';
import { missingAnsible } from '../oracle/ansible.ts';
import { manual } from '../support/manual.ts';
import { follow, writeFiles } from '../support/walkthrough.ts';

const PROGRAM = `#!/bin/sh
cd "$(dirname "$0")"
case $1 in
  migrate) [ -e schema ] || echo 'created the tables' | tee schema ;;
  reload) cp shop.conf loaded.conf ;;
esac
`;

/** What the page does not show. Each host is a directory. */
const FILES = {
  'ansible.cfg': `[defaults]
inventory = hosts
vault_password_file = password
gathering = explicit
interpreter_python = /usr/bin/python3
pipelining = true
`,
  password: 'open-sesame\n',
  hosts: '[web]\nweb[1:3] ansible_connection=local ansible_become=false\n',
  'group_vars/all.yml': formatEnvelope(
    encrypt(Buffer.from('open-sesame'), Buffer.from('shop_password: k7x9-q2w4'), undefined),
  ),
  'roles/base/tasks/main.yml': "- copy: { src: shop, dest: '{{ shop_dir }}/shop', mode: '0755' }\n",
  'roles/base/files/shop': PROGRAM,
  'roles/shop/defaults/main.yml': 'shop_dir: /srv/shop\nshop_port: 8080\n',
  'roles/shop/handlers/main.yml': "- { name: Reload the shop, command: '{{ shop_dir }}/shop reload' }\n",
  'roles/shop/templates/shop.conf.j2': 'port = {{ shop_port }}\npassword = {{ shop_password }}\n',
};

describe('the manual’s move from Ansible @ci', function () {
  this.timeout('5m');
  const place = new Repository();
  const page = manual('guide/porting.md');
  after(() => place.dispose());

  before(function () {
    if (missingAnsible()) this.skip();
    const shopDir = `shop_dir: ${place.path('machines')}/{{ inventory_hostname }}\n`;
    place.write({ ...FILES, 'group_vars/web.yml': shopDir });
    writeFiles(page.replaceAll(/^```ts\n.*?^```/gms, ''), place.folder);
    for (const host of ['web1', 'web2', 'web3']) reinstall(host);
  });

  /** As with Debian's my.cnf, the configuration is a link to a package's file. */
  function reinstall(host: string): void {
    rmSync(place.path(`machines/${host}`), { recursive: true, force: true });
    place.write({ [`machines/${host}/packaged.conf`]: 'port = 80\n' });
    symlinkSync('packaged.conf', place.path(`machines/${host}/shop.conf`));
  }

  function stateOf(host: string) {
    return readdirSync(place.path(`machines/${host}`)).map((name) => {
      const path = place.path(`machines/${host}/${name}`);
      return [name, lstatSync(path).mode, readFileSync(path, 'utf8')];
    });
  }

  async function shell(line: string) {
    const { argv, options } = place.commandLine();
    const script = line
      .replace(/npx (--\S+ )*ts-play/, argv.join(' '))
      .replace('npm install', `mkdir node_modules && ln -s ${packageRoot} node_modules/ts-play`);
    const { status, stdout, stderr } = spawnSync('sh', ['-c', script], { ...options, encoding: 'utf8' });
    // The YAML has a command, which drift cannot check.
    const expected = line.includes('drift site.yml') ? 2 : 0;
    assert.equal(status, expected, `${line} printed:\n${stdout}${stderr}`);
    return { code: 0, stdout: stdout + stderr };
  }

  const followSection = (heading: string) => follow(manual('guide/porting.md', heading), place.folder, shell);

  it('runs the YAML with the same result as Ansible', async () => {
    await followSection('Add ts-play');
    await followSection('Run your YAML');
    const loaded = readFileSync(place.path('machines/web1/loaded.conf'), 'utf8');
    assert.equal(loaded, 'port = 8080\npassword = k7x9-q2w4\n');
    assert.deepEqual(stateOf('web2'), stateOf('web1'));
  });

  it('calls the roles from TypeScript with the same result', async () => {
    reinstall('web2');
    await followSection('Call your roles from TypeScript');
    assert.deepEqual(stateOf('web2'), stateOf('web1'));
  });

  it('ports a role with the same result', async () => {
    await followSection('Port a role');
    reinstall('web2');
    await followSection('Verify the port');
    assert.deepEqual(stateOf('web2'), stateOf('web1'));
  });

  it('leaves Ansible the whole job', async () => {
    await shell('ansible-playbook site.yml -l web3');
    assert.deepEqual(stateOf('web3'), stateOf('web1'));
  });

  it('keeps the tag of the ported role', async () => {
    rmSync(place.path('machines/web3/shop.conf'));
    await shell('npx ts-play site.ts -l web3 --tags config');
    assert.deepEqual(stateOf('web3'), stateOf('web1'));
  });

  it('generates the types, with which the role with steps compiles', async () => {
    writeFiles(manual('guide/porting.md', 'Commands that only read'), place.folder);
    place.write({
      'db.ts': `import { definePlaybook } from 'ts-play';
import { db } from './roles/db/index.ts';
export default definePlaybook({ plays: [{ name: 'db', hosts: 'web', roles: [db()] }] });`,
    });
    const [, line = ''] = /^```sh\n(.*)/m.exec(manual('guide/porting.md', 'Variable types')) ?? [];
    await shell(line);
    assert.match(readFileSync(place.path('ts-play-vars.d.ts'), 'utf8'), /shop_port: number/);
  });
});
