import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ModuleOptions } from '../../../lib/extras/ansible/api.ts';
import { findAnsible } from '../../../lib/extras/ansible/installation.ts';
import { definePlaybook, parseInventory, withResult } from '../../../lib/index.ts';
import { callerFile } from '../../../lib/util/stack.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { ModuleWorld } from './module-world.ts';

const TELLS = `result = {'python': os.environ.get('WRAPPER', sys.executable), 'folder': os.getcwd(), 'stdout': 'a\\rb\\r\\n'}`;

describe('the host of a module @ci', function () {
  this.timeout('10m');
  let world: ModuleWorld;
  /** A Python that tells its name. */
  const python = (name: string) => {
    const path = world.host.at(name);
    writeFileSync(path, `#!/bin/sh\nWRAPPER=${name} exec /usr/bin/python3 "$@"\n`, { mode: 0o755 });
    return path;
  };
  /** Runs a module for each of the options in a play on `here`. */
  const told = async (options: readonly ModuleOptions[], env: Readonly<Record<string, string>> = {}) => {
    const hosts = {
      here: { ansible_connection: 'local' },
      there: { ansible_user: 'daemon', ansible_python_interpreter: python('of-there') },
    };
    const inventory = await parseInventory(JSON.stringify({ all: { hosts } }), 'hosts.yml');
    const results: Readonly<Record<string, unknown>>[] = [];
    const { said } = await world.project.within(
      () => {
        const tasks = options.flatMap((each, i) =>
          withResult(world.act(`m${i}`, { code: TELLS }, each), ({ data }) => {
            results[i] = data;
            return [];
          }),
        );
        const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'here', tasks }] });
        return world.host.run(playbook, { inventory });
      },
      { XDG_CACHE_HOME: world.project.path('xdg'), ...env },
    );
    return { said, all: (field: string) => results.map((result) => result[field]) };
  };
  const configure = (value: string) =>
    world.project.write({ 'ansible.cfg': `[defaults]\ninterpreter_python = ${value}\n` });

  before(function () {
    if (missingAnsible()) this.skip();
    world = new ModuleWorld();
  });
  after(() => world?.remove());

  it("decides its Python and its folder by Ansible's rules, also with on", async () => {
    configure(python('of-file'));
    const { said, all } = await told([{}, { on: 'there' }, { on: 'localhost' }, { python: python('own') }]);
    const ofAnsible = (await world.within(findAnsible)).python;
    assert.deepEqual(all('python'), ['of-file', 'of-there', ofAnsible, 'own'], said);
    const local = dirname(callerFile(new Error()) ?? '');
    assert.deepEqual(all('folder'), [local, world.host.sh('cd ~daemon; pwd -P'), local, local]);
    assert.deepEqual(all('stdout_lines')[0], ['a', 'b']);
  });

  it('prefers the environment to ansible.cfg, and refuses a template in it', async () => {
    configure('{{ venv }}/bin/python');
    const { all } = await told([{}], { ANSIBLE_PYTHON_INTERPRETER: python('of-environment') });
    assert.deepEqual(all('python'), ['of-environment']);
    assert.match((await told([{}])).said, /interpreter_python has a template/);
  });
});
