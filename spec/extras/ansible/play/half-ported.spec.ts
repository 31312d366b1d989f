import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import type { RunEvent } from '../../../../lib/index.ts';
import { encrypt } from '../../../../lib/vault/cipher.ts';
import { formatEnvelope } from '../../../../lib/vault/envelope.ts';
import { missingAnsible } from '../../../oracle/ansible.ts';
import { AnsibleProject } from '../project.ts';

const sealed = (text: string) => formatEnvelope(encrypt(Buffer.from('pw'), Buffer.from(text), undefined));
const touch = (name: string) => `{ raw: "touch {{ playbook_dir }}/${name}" }`;
const typed = (play: string) => `import * as t from 'ts-play';
import { ansibleRole as role } from 'ts-play/ansible';
const here = (name) => new URL(name, import.meta.url).pathname;
export default { plays: [{ name: 'p', hosts: 'one', ${play} }] };`;

describe('a half-ported repository @full', function () {
  this.timeout(600_000);
  let project: AnsibleProject;
  before(function () {
    if (missingAnsible()) this.skip();
  });
  beforeEach(() => {
    project = new AnsibleProject();
    project.write({
      'ansible.cfg': '[defaults]\ninventory = hosts\ngathering = explicit\nroles_path = shared\n',
      hosts: 'one ansible_connection=local ansible_python_interpreter="{{ ansible_playbook_python }}"\n',
      password: 'pw',
    });
  });
  afterEach(() => project?.dispose());

  const exists = (name: string) => existsSync(project.path(name));
  const port = (...folders: readonly string[]) =>
    project.write(Object.fromEntries(folders.map((folder) => [`${folder}/index.ts`, ''])));
  const rolesIn = (text: string) =>
    [...new Set(text.match(/(?<=Ansible loads the role )\w+/g))].sort().join(' ');

  async function play(strict: number, ...args: readonly string[]) {
    project.write({ 'ts-play.config.ts': `export default { strict: ${strict} };` });
    const { code, stdout, stderr } = await project.run(...args, '--wait', '--output', 'json');
    const events = stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line) as RunEvent] : []));
    const warnings = events.flatMap((event) =>
      event.type === 'warning' ? `${event.code}: ${event.text}` : [],
    );
    return { code, warnings, output: stdout + stderr };
  }

  describe('a ported role that Ansible loads', () => {
    const EVERY_WAY = 'collected dependency handled imported included listed nested searched second';
    function writeEveryWay(): void {
      port(
        ...'listed dependency imported included nested handled second kept'
          .split(' ')
          .map((name) => `roles/${name}`),
        'shared/searched',
        'collections/ansible_collections/shop/tools/roles/collected',
      );
      project.write({
        'roles/listed/tasks/main.yml': '---\n# ported\n',
        'roles/listed/meta/argument_specs.yml': 'argument_specs: { main: { options: {} } }',
        'roles/group/meta/main.yml': 'dependencies: [dependency]',
        'roles/settings/defaults/main.yml': 'a: 1',
        'roles/kept/tasks/main.yml': '- include_tasks: more.yml',
        'roles/kept/tasks/more.yml':
          '- include_role: { name: nested }\n- { include_tasks: more.yml, when: false }',
        'roles/kept/tasks/empty.yml': '',
        'roles/kept/handlers/main.yml': '- { name: h, include_tasks: handle.yml }',
        'roles/kept/tasks/handle.yml': '- include_role: { name: handled }',
        'other.yml': '- { hosts: all, roles: [second] }',
        'site.yml': `- hosts: all
  pre_tasks: [${touch('changed')}]
  roles: [listed, group, settings, kept, searched, shop.tools.collected]
  tasks:
    - import_role: { name: imported }
    - block: [include_role: { name: included }]
    - include_role: { name: kept, tasks_from: empty }
    - { include_role: { name: missing }, when: false }
- import_playbook: other.yml`,
      });
    }

    it('stops a playbook before its first change at level 4 @ci', async () => {
      writeEveryWay();
      const { code, output } = await play(4, 'site.yml');
      assert.deepEqual([code, rolesIn(output), exists('changed')], [1, EVERY_WAY, false], output);
    });

    it('causes one warning below level 4, also in drift', async () => {
      writeEveryWay();
      for (const args of [['drift', 'site.yml'], ['site.yml']]) {
        const { code, warnings, output } = await play(3, ...args);
        const own = warnings.filter((text) => text.startsWith('ported-role'));
        assert.deepEqual([code, rolesIn(own.join()), own.length], [0, EVERY_WAY, 9], output);
      }
      assert.ok(exists('changed'));
    });

    it('fails at an include whose name only the run knows', async () => {
      port('roles/base');
      project.write({
        'site.yml': `- { hosts: all, tasks: [{ include_role: { name: "{{ item }}" }, loop: [base] }, ${touch('later')}] }`,
      });
      const stopped = await play(4, 'site.yml');
      assert.deepEqual(
        [stopped.code !== 0, rolesIn(stopped.output), exists('later')],
        [true, 'base', false],
        stopped.output,
      );
      const { code, warnings, output } = await play(3, 'site.yml');
      assert.deepEqual([code, rolesIn(warnings.join()), exists('later')], [0, 'base', true], output);
    });

    it('stops ansibleRole before an earlier typed task, even after a cached outline or with encrypted variables', async () => {
      const roles = `preTasks: [t.file({ path: here('changed'), content: '', mode: '0644' })], roles: [role('app'), role('locked'), role('settings')]`;
      project.write({
        'roles/app/tasks/main.yml': '- include_role: { name: base }',
        'roles/base/defaults/main.yml': 'a: 1',
        'roles/other/defaults/main.yml': 'b: 1',
        'roles/settings/defaults/main.yml': 'c: 1',
        'roles/locked/vars/main.yml': sealed('d: 1'),
        'roles/locked/meta/main.yml': 'dependencies: [other]',
        'site.mjs': typed(roles),
        'allowed.mjs': typed(`${roles}, allow: ['ported-role']`),
      });
      const vault = ['--vault-password-file', 'password'];
      const before = await play(4, 'site.mjs', '--check', ...vault);
      assert.deepEqual([before.code, before.warnings], [0, []], before.output);
      port('roles/base', 'roles/other');
      const { code, output } = await play(4, 'site.mjs', ...vault);
      assert.deepEqual([code, rolesIn(output), exists('changed')], [1, 'base other', false], output);
      const allowed = await play(4, 'allowed.mjs', ...vault);
      assert.deepEqual([allowed.code, allowed.warnings, exists('changed')], [0, [], true], allowed.output);
    });
  });
});
