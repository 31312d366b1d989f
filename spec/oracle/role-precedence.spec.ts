import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { defineRole, loadInventory, parseExtraVars, run, template } from '../../lib/index.ts';
import { Tree } from '../inventory/tree.ts';
import { missingAnsible, PYTHON } from './ansible.ts';

/** One variable for each combination of these places. `a` and `b` are the roles of a play. */
const PLACES = [
  'roles/a/defaults/main.yml',
  'roles/b/defaults/main.yml',
  'group_vars/all.yml',
  'roles/a/vars/main.yml',
  'roles/b/vars/main.yml',
  'roles/a/vars/Linux.yml',
  'roles/b/vars/Linux.yml',
  'a',
  'b',
  'extra.yml',
];
/** The order of any three places decides that of all. */
const COMBINATIONS = [...Array(2 ** PLACES.length).keys()].filter(
  (bits) => bits.toString(2).replaceAll('0', '').length <= 3,
);

const setIn = (place: string) =>
  Object.fromEntries(
    COMBINATIONS.filter((bits) => bits & (1 << PLACES.indexOf(place))).map((bits) => [`v${bits}`, place]),
  );

/** Variables whose templates read those of the combinations. */
const readers = (prefix: string) =>
  Object.fromEntries(COMBINATIONS.map((bits) => [`${prefix}${bits}`, `{{ v${bits} | default('unset') }}`]));

describe('the variables of roles, compared with ansible-playbook @full', function () {
  this.timeout('10m');
  const tree = new Tree();
  after(() => tree.dispose());

  it('have the same precedence in templates, in the inventory and in defaults', async function () {
    if (missingAnsible()) this.skip();
    const write = (name: string, data: unknown) => tree.write(name, JSON.stringify(data));
    for (const place of PLACES.filter((each) => each.endsWith('.yml'))) write(place, setIn(place));
    write('roles/a/defaults/main.yml', { ...setIn('roles/a/defaults/main.yml'), ...readers('d') });
    const login = { ansible_connection: 'local', ansible_python_interpreter: PYTHON, ansible_become: false };
    write('hosts.yml', { all: { hosts: { h: { ...login, ...readers('i') } } } });
    const lines = COMBINATIONS.map(
      (n) => `v${n} {{ v${n} | default('unset') }} {{ i${n} }} {{ d${n} }}\n`,
    ).join('');
    tree.write('templates/play.j2', lines);
    for (const name of ['a', 'b']) {
      tree.write(`roles/${name}/templates/t.j2`, `${name} {{ ansible_role_name }} {{ role_path }}\n${lines}`);
      write(`roles/${name}/tasks/main.yml`, [
        { include_vars: '{{ ansible_system }}.yml' },
        { template: { src: 't.j2', dest: tree.path(`ansible-${name}`) } },
      ]);
    }
    write('site.yml', [
      {
        hosts: 'all',
        gather_subset: ['!all', '!min', 'platform'],
        roles: ['a', 'b'].map((role) => ({ role, ...setIn(role) })),
        tasks: [{ template: { src: 'play.j2', dest: tree.path('ansible-play') } }],
      },
    ]);
    const { status, stdout, stderr } = spawnSync(
      PYTHON,
      ['-m', 'ansible', 'playbook', '-i', 'hosts.yml', '-e', '@extra.yml', 'site.yml'],
      {
        cwd: tree.folder,
        encoding: 'utf8',
        env: { ...process.env, LC_ALL: 'C.UTF-8', HOME: tree.folder, ANSIBLE_REMOTE_TMP: tree.path('tmp') },
      },
    );
    assert.equal(status, 0, stdout + stderr);

    const roles = ['a', 'b'].map((name) =>
      defineRole({
        name,
        defaults: tree.path(`roles/${name}/defaults/main.yml`),
        varsFiles: tree.path(`roles/${name}/vars/{{ ansible_system }}.yml`),
        tasks: () => [template({ source: 't.j2', path: tree.path(`ours-${name}`) })],
      })(setIn(name)),
    );
    const tasks = [template({ source: tree.path('templates/play.j2'), path: tree.path('ours-play') })];
    const result = await run(
      { plays: [{ name: 'p', hosts: 'all', roles, tasks }] },
      {
        inventory: await loadInventory(tree.path('hosts.yml')),
        extraVars: await parseExtraVars([`@${tree.path('extra.yml')}`]),
      },
    );
    assert.equal(result.exitCode, 0, JSON.stringify(result.errors));
    for (const name of ['a', 'b', 'play']) {
      const read = (who: string) => readFileSync(tree.path(`${who}-${name}`), 'utf8').split('\n');
      assert.deepEqual(read('ours'), read('ansible'), name);
    }
  });
});
