import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { builtinConnections } from '../../../lib/connection/builtin.ts';
import { Connections } from '../../../lib/connection/registry.ts';
import type { InventoryHost } from '../../../lib/inventory/inventory.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import {
  type BecomeDefaults,
  becomeUser as becomeOf,
  sudoPassword,
} from '../../../lib/run/prepare/become.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';

const me = userInfo().username;

interface Options extends BecomeDefaults {
  readonly user?: string;
}

function become(given: InventoryHost, play?: boolean | string, { user, ...options }: Options = {}) {
  return becomeOf(given, play, { options, connections: new Connections(builtinConnections, { user }) });
}

function becomeUser(...given: Parameters<typeof become>): string | undefined {
  return become(...given)?.user;
}

function host(vars: Readonly<Record<string, unknown>>) {
  const inventory = parseInventory(JSON.stringify({ all: { hosts: { h: vars } } }), 'hosts.yml');
  const found = inventory.hosts.get('h');
  assert.ok(found);
  return found;
}

describe('the user to become', () => {
  const ann = { ansible_user: 'ann' };

  it('is the login user by default', () => {
    assert.equal(becomeUser(host(ann), undefined), undefined);
    assert.equal(becomeUser(host({ ...ann, ansible_become_user: 'bob' }), undefined), undefined);
    assert.equal(becomeUser(host(ann), false, { become: true }), undefined);
  });

  it('comes from the inventory, then the play, then the command line', () => {
    assert.equal(becomeUser(host(ann), true), 'root');
    assert.equal(becomeUser(host(ann), 'bob'), 'bob');
    assert.equal(becomeUser(host(ann), undefined, { become: 'eve' }), 'eve');
    assert.equal(becomeUser(host(ann), 'bob', { become: 'eve' }), 'bob');
    assert.equal(becomeUser(host(ann), true, { become: 'eve' }), 'eve');
    assert.equal(becomeUser(host(ann), false, { become: 'eve' }), undefined);
    assert.equal(becomeUser(host({ ...ann, ansible_become_user: 'cy' }), 'bob'), 'cy');
    assert.equal(becomeUser(host({ ...ann, ansible_become: true }), undefined), 'root');
    assert.equal(becomeUser(host({ ...ann, ansible_become: false }), true), undefined);
  });

  it('accepts the same booleans as Ansible', () => {
    for (const yes of ['yes', 'True', 'on', '1', 1])
      assert.equal(becomeUser(host({ ...ann, ansible_become: yes }), undefined), 'root');
    for (const no of ['no', 'False', 'off', '0', 0])
      assert.equal(becomeUser(host({ ...ann, ansible_become: no }), true), undefined);
    assert.throws(
      () => becomeUser(host({ ...ann, ansible_become: 'perhaps' }), true),
      /ansible_become must be true or false/,
    );
  });

  it('needs sudo unless it is the login user', () => {
    assert.equal(becomeUser(host({ ansible_user: 'root' }), true), undefined);
    assert.equal(becomeUser(host({ ansible_ssh_user: 'ann' }), true), 'root');
    assert.equal(becomeUser(host({ ansible_ssh_common_args: '-o User=ann' }), true), 'root');
    assert.equal(becomeUser(host({}), true, { user: 'ann' }), 'root');
    assert.equal(becomeUser(host({}), true, { user: 'root' }), undefined);
    assert.equal(becomeUser(host({}), me), undefined);
    assert.equal(becomeUser(host({ ansible_connection: 'local', ansible_user: 'ann' }), me), undefined);
    assert.equal(becomeUser(host({ ansible_connection: 'lab' }), true), undefined);
  });

  it('has the password of the inventory, or else the one of the command line', () => {
    const password = (vars: Readonly<Record<string, unknown>>, given?: string) =>
      become(host({ ...ann, ...vars }), true, {
        becomePassword: given === undefined ? undefined : secret(given),
      })?.password?.reveal();
    assert.equal(password({}), undefined);
    assert.equal(password({}, 'typed'), 'typed');
    assert.equal(password({ ansible_become_password: null }, 'typed'), 'typed');
    for (const name of ['ansible_become_password', 'ansible_become_pass', 'ansible_sudo_pass'])
      assert.equal(password({ [name]: 'own' }, 'typed'), 'own');
    assert.equal(password({ ansible_become_password: 1234 }), '1234');
    assert.equal(password({ ansible_su_pass: 'other' }, 'typed'), 'typed');
    assert.equal(password({ ansible_become_method: 'su', ansible_su_pass: 'own' }, 'typed'), 'own');
    assert.throws(() => password({ ansible_become_password: ['x'] }), {
      kind: 'input',
      what: 'ansible_become_password must be a string',
    });
  });

  it('has a password for single tasks, unless it is root', () => {
    const password = (vars: Readonly<Record<string, unknown>>) =>
      sudoPassword(host(vars), {
        connections: new Connections(builtinConnections),
        options: { becomePassword: secret('typed') },
      })?.reveal();
    assert.equal(password(ann), 'typed');
    assert.equal(password({ ...ann, ansible_become_password: 'own' }), 'own');
    assert.equal(password({ ...ann, ansible_become_method: 'su' }), undefined);
    assert.equal(password({ ansible_user: 'root', ansible_become_password: ['unusable'] }), undefined);
  });

  it('must be a string', () => {
    assert.throws(() => becomeUser(host({ ...ann, ansible_become_user: 5 }), true), {
      what: 'ansible_become_user must be a string, not 5',
    });
  });

  it('is reached with sudo, su or doas', () => {
    const method = (name: string | undefined, option?: string) =>
      become(host({ ...ann, ansible_become_method: name ?? null }), true, { becomeMethod: option })?.method;
    assert.equal(method(undefined), 'sudo');
    assert.equal(method(undefined, 'su'), 'su');
    assert.equal(method('ansible.builtin.sudo', 'su'), 'sudo');
    assert.equal(method('community.general.doas'), 'doas');
    assert.throws(() => method('pbrun'), {
      what: 'become supports only sudo, su and doas, not "pbrun"',
      where: { host: 'h', file: 'hosts.yml', line: 1, column: 44 },
    });
    assert.throws(() => method(undefined, 'suod'), { next: 'did you mean "sudo"?' });
    assert.equal(become(host({ ...ann, ansible_become_exe: '/opt/sudo' }), true)?.program, '/opt/sudo');
  });
});
