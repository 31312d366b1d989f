import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  defineRole,
  encryptVault,
  fail,
  loadInventory,
  parseExtraVars,
  parseInventory,
  sh,
  template,
} from '../../lib/index.ts';
import { localPlays } from '../run/local-play.ts';

describe('variables of a play', () => {
  const { play, log, path } = localPlays();
  const write = (name: string, text: string) => {
    writeFileSync(path(name), text);
    return path(name);
  };
  const render = (text: string) => template({ source: write('in.j2', text), path: path('out') });
  const rendered = () => readFileSync(path('out'), 'utf8');

  it('puts varsFiles between the inventory and -e, for code, roles and templates', async () => {
    const vault = { passwords: ['password'] };
    write('here.yml', await encryptVault('token: from-the-vault', vault));
    write('Linux.yml', 'system: "{{ color }} linux"');
    const role = defineRole({
      name: 'r',
      defaults: { color: 'none' },
      tasks: ({ vars }) => [log(sh`${vars.color}`)],
    });
    const { logged, warnings } = await play(
      {
        varsFiles: [
          write('a.yml', 'color: blue\nsize: 1'),
          path('{{ inventory_hostname }}.yml'),
          path('{{ ansible_system }}.yml'),
        ],
        roles: [role()],
        tasks: ({ vars }) => [
          log(sh`${`${vars['color']} ${vars['size']}`}`),
          render('{{ token }} {{ system }}'),
        ],
      },
      { vault, extraVars: await parseExtraVars(['size=2']) },
    );
    assert.deepEqual([...logged, rendered()], ['blue', 'blue 2', 'from-the-vault blue linux']);
    assert.deepEqual(
      warnings.filter((text) => text.includes('varsFiles')),
      [],
    );
  });

  it('rejects a missing file before the run', async () => {
    write('green.yml', 'a: 1');
    for (const name of ['red.yml', '{{ color }}.yml'])
      await assert.rejects(
        play({ varsFiles: path(name), tasks: [log(sh`ran`)] }),
        /play "test" has no variables file .*red.yml/,
      );
  });

  it('refuses connection variables in varsFiles, unless the inventory has the same', async () => {
    const withFile = (text: string) => play({ varsFiles: write('a.yml', text), tasks: () => [] });
    await assert.rejects(
      withFile('ansible_user: ann'),
      /ansible_user in varsFiles of play "test" has no effect/,
    );
    await withFile('ansible_connection: local');
  });

  for (const isFile of [true, false])
    it(`merges role defaults from ${isFile ? 'a file' : 'code'} with hash_behaviour = merge`, async () => {
      const hosts = write(
        'hosts.yml',
        'all: {hosts: {here: {ansible_connection: local, app: {b: "{{ inventory_hostname }}"}}}}',
      );
      const tasks = ({ vars }: { readonly vars: object }) => [
        log(sh`${JSON.stringify(Reflect.get(vars, 'app'))}`),
        render('{{ app.a }} {{ app.b }} {{ app.c }}'),
      ];
      const role = isFile
        ? defineRole({
            name: 'r',
            defaults: write('defaults.yml', 'app: {a: one, b: two, c: three}'),
            tasks,
          })()
        : defineRole({ name: 'r', defaults: { app: { a: 'one', b: 'two', c: 'three' } }, tasks })();
      const { logged } = await play(
        { roles: [role], varsFiles: write('a.yml', 'app: {c: file}') },
        { inventory: await loadInventory(hosts, { hashBehaviour: 'merge' }) },
      );
      assert.deepEqual([...logged, rendered()], ['{"a":"one","b":"here","c":"file"}', 'one here file']);
    });

  it('omits failed hosts from ansible_play_hosts', async () => {
    await play(
      {
        preTasks: ({ name }) => [name === 'a' && fail('broken')],
        tasks: [
          render(
            '{{ ansible_play_hosts | join }} {{ ansible_play_batch | join }} {{ ansible_play_hosts_all | join }}',
          ),
        ],
      },
      {
        inventory: parseInventory('all: {vars: {ansible_connection: local}, hosts: {a: , b: }}', 'hosts.yml'),
      },
    );
    assert.equal(rendered(), 'b b ab');
  });
});
