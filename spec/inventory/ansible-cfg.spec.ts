import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { builtinConnections } from '../../lib/connection/builtin.ts';
import { Connections } from '../../lib/connection/registry.ts';
import { readSshVars } from '../../lib/connection/ssh/vars.ts';
import { VarReader } from '../../lib/connection/var-reader.ts';
import { readAnsibleConfig } from '../../lib/inventory/ansible-cfg/config.ts';
import { loadInventory } from '../../lib/inventory/load.ts';
import { becomeUser } from '../../lib/run/prepare/become.ts';
import { Tree } from './tree.ts';

describe('ansible.cfg', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree();
  });
  afterEach(() => tree.dispose());
  const read = (text: string, env = {}) => {
    tree.write('ansible.cfg', text);
    return readAnsibleConfig({ cwd: tree.folder, env: { HOME: tree.path('home'), ...env } });
  };
  const hostWith = async (text: string, vars = '') => {
    const { hosts } = await loadInventory(tree.write('hosts', `web1 ${vars}`), { ansible: read(text) });
    return hosts.get('web1') ?? assert.fail();
  };

  it("is searched in Ansible's order, and the environment overrides it", () => {
    tree.write('home/.ansible.cfg', '[defaults]\nforks=1');
    tree.write('other/ansible.cfg', '[defaults]\nforks=3');
    const forks = (env = {}) => read('[defaults]\nforks=2', env).settings.forks;
    const named = ['missing', 'other', 'other/ansible.cfg', '/dev/null'];
    assert.deepEqual(
      named.map((path) => forks({ ANSIBLE_CONFIG: path })),
      [2, 3, 3, undefined],
    );
    assert.equal(forks({ ANSIBLE_FORKS: '4' }), 4);
    chmodSync(tree.folder, 0o777);
    assert.equal(forks(), 1);
    assert.match(read('').warnings.join(), /world-writable/);
  });

  it('has lists, quotes, comments and paths that start in its folder', () => {
    const pass = tree.write('pass', 'x');
    const { settings, warnings } = read(
      '\ufeff# ours\r\n[defaults]\r\nInventory: a,\n  "$STAGE/b" ; both\nvault_identity_list = dev@pass, p@prompt\nvault_password_file = gone\n[privilege_escalation]\nbecome = Yes',
      { STAGE: 'prod' },
    );
    assert.deepEqual(settings, {
      inventory: [tree.path('a'), tree.path('prod/b')],
      vaultId: [`dev@${pass}`, 'p@prompt'],
      become: true,
    });
    assert.match(warnings.join(), /^vault_password_file \(.*:6:1\) has no effect: .*gone does not exist$/);
  });

  it('sets the login, below options and the inventory', async () => {
    const text =
      '[defaults]\nremote_user=cfg\nprivate_key_file=key\nhost_key_checking=False\n[ssh_connection]\nssh_args=-p 2222';
    const host = await hostWith(text);
    const { port, hostKeyChecking, privateKeyFiles } = readSshVars(new VarReader(host));
    assert.deepEqual([port, hostKeyChecking, privateKeyFiles], [2222, 'off', [tree.path('key')]]);
    const connections = (user?: string) => new Connections(builtinConnections, { user, designOnly: true });
    assert.match(String(connections().route(host).warnings), /key does not exist/);
    assert.equal(connections().route(host).user, 'cfg');
    assert.equal(connections('flag').route(host).user, 'flag');
    assert.equal(connections('flag').route(await hostWith(text, 'ansible_user=own')).user, 'own');
  });

  it('sets whom to become, below plays and options', async () => {
    const host = await hostWith('[privilege_escalation]\nbecome_user=app\nbecome_method=su');
    const become = (play?: boolean | string, becomeMethod?: string) => {
      const found = becomeUser(host, play, {
        connections: new Connections(builtinConnections),
        options: { becomeMethod },
      });
      return found && `${found.method} ${found.user}`;
    };
    assert.deepEqual([become(), become(true), become('db', 'doas')], [undefined, 'su app', 'doas db']);
  });

  it('merges maps', async () => {
    tree.write('group_vars/all', 'app: {tls: yes, port: 1}');
    const { vars } = await hostWith('[defaults]\nhash_behaviour=merge', `app="{'port': 2}"`);
    assert.deepEqual(vars['app'], { tls: true, port: 2 });
  });

  it('warns only about settings that would change a result', () => {
    const { warnings, summary } = read(
      '[defaults]\nnocows=1\nstrategy=linear\nno_log=no\nany_errors_fatal=1\nbecome=yes\nremote_usr=a\n[galaxy]\ntimeout=1',
    );
    assert.deepEqual(
      warnings.map((text) => text.split('effect: ')[1]),
      [
        'set anyErrorsFatal in the plays',
        'did you mean become in [privilege_escalation]?',
        'did you mean remote_user in [defaults]?',
      ],
    );
    assert.equal(summary, undefined);
  });

  for (const [text, what] of [
    ['forks=1', /outside any section/],
    ['[defaults]\nforks', /neither a section/],
    ['[defaults]\nforks=1\nforks=2', /twice/],
    ['[defaults]\nforks=many', /whole number/],
    ['[defaults]\nremote_user=a # b', /one name/],
    ['[defaults]\nhost_key_checking=ture', /true or false/],
    ['[defaults]\nhash_behaviour=deep', /replace or merge/],
    ['[defaults]\rforks=1', /carriage return/],
    ['[ssh_connection]\nssh_args=-p\u00a01', /no-break/],
  ] as const)
    it(`refuses ${JSON.stringify(text)}`, () => assert.throws(() => read(text), what));
});
