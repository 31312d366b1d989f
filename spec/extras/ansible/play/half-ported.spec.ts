import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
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
  const read = (name: string) => readFileSync(project.path(name), 'utf8');
  const port = (...folders: readonly string[]) =>
    project.write(Object.fromEntries(folders.map((folder) => [`${folder}/index.ts`, ''])));
  const rolesIn = (text: string) =>
    [...new Set(text.match(/(?<=Ansible loads the role )\w+/g))].sort().join(' ');

  async function play(...args: readonly string[]) {
    const { code, stdout, stderr } = await project.run(...args, '--wait', '--output', 'json');
    const events = stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line) as RunEvent] : []));
    const warnings = events.flatMap((event) =>
      event.type === 'warning' ? `${event.code}: ${event.text}` : [],
    );
    return { code, warnings, output: stdout + stderr };
  }

  it('reports the dependencies of a ported role that the playbook lacks', async () => {
    const site = (roles: string) =>
      `import { web } from './roles/web/index.mjs';\n${typed(`roles: [${roles}]`)}`;
    project.write({
      'roles/web/index.mjs': `import * as t from 'ts-play'; export const web = t.defineRole({ name: 'web', tasks: () => [t.debug('x')] });`,
      'roles/web/meta/main.yml': 'dependencies: [base, { role: tls, port: 1 }, { role: rare, when: x }]',
      'roles/base/tasks/main.yml': '- meta: noop',
      'lacks.mjs': site("role('base'), web()"),
      'whole.mjs': site("role('base'), t.defineRole({ name: 'tls', tasks: () => [] })(), web()"),
    });
    const { code, output } = await play('lacks.mjs');
    assert.deepEqual([code, [...new Set(output.match(/(?<=depends on )\w+/g))]], [1, ['tls']], output);
    assert.equal((await play('whole.mjs')).code, 0);
  });

  it('fails the host if set_fact changes a login setting before typed tasks', async () => {
    const fact =
      '{ set_fact: { ansible_become_password: k7-example, ansible_connection: local }, no_log: true }';
    const site = (plays: string) => `import * as t from 'ts-play';
import { ansiblePlaybook, ansibleRole } from 'ts-play/ansible';
const yaml = ansiblePlaybook('login.yml'), typed = { name: 'p', hosts: 'one', tasks: [t.action({ title: 'typed', run: t.sh\`:\` })] };
export default { plays: [${plays}] };`;
    project.write({
      'login.yml': `- { hosts: all, tasks: [${fact}] }`,
      'roles/login/tasks/main.yml': `- ${fact}`,
      'before.mjs': site('...yaml, typed'),
      'after.mjs': site('typed, ...yaml'),
      'role.mjs': site("{ ...typed, roles: [ansibleRole('login')] }"),
    });
    for (const name of ['before.mjs', 'role.mjs']) {
      const { code, output } = await play(name);
      assert.equal(code, 2, output);
      assert.match(output, /changed ansible_become_password,.*ignored-login/s);
      assert.doesNotMatch(output, /k7-example/);
    }
    assert.equal((await play('after.mjs')).code, 0);
  });

  it('reports only the variables and plugins that concern its roles', async () => {
    const site = (roles: string, allow = '') =>
      typed(
        `allow: [${allow}], roles: [${roles}t.defineRole({ name: 'cache', defaults: ['cache.yml', 'os/{{ ansible_system }}.yml'], tasks: [] })()]`,
      );
    project.write({
      'ansible.cfg': '[defaults]\ninventory = hosts\ngathering = explicit\nfilter_plugins = filters\n',
      'group_vars/all.yml': '{ cache_packages: a, cache_prot: 1 }',
      'cache.yml': '{ cache_package: b, cache_port: 2 }',
      'os/Linux.yml': '{ used: 1, unused: 2 }',
      'roles/base/meta/main.yml': 'dependencies: [inner]',
      'roles/inner/tasks/main.yml': "- debug: { msg: \"{{ lookup('template', 'a.j2') }}\" }",
      'roles/inner/templates/a.j2': '{{ cache_packages }} {{ used | default(1) }}',
      'half.mjs': site("role('base'), "),
      'ported.mjs': site(''),
      'half-allowed.mjs': site("role('base'), ", "'unknown-variable'"),
      'ported-allowed.mjs': site('', "'unknown-variable'"),
    });
    const refused = async (name: string) => {
      const { code, output } = await play(name);
      assert.equal(code, 1, output);
      return [...new Set(output.match(/(?<=unknown variable )\w+/g))].sort();
    };
    assert.deepEqual(await refused('half.mjs'), ['cache_prot']);
    assert.deepEqual(await refused('ported.mjs'), ['cache_packages', 'cache_prot']);
    const subjects = async (name: string) => {
      const { code, warnings, output } = await play(name);
      assert.equal(code, 0, output);
      return warnings.map((text) => /(?:variable|not see|inventory:) (\w+)/.exec(text)?.[1]).sort();
    };
    assert.deepEqual(await subjects('half-allowed.mjs'), ['used']);
    assert.deepEqual(await subjects('ported-allowed.mjs'), ['filter_plugins']);
  });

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

    it('stops a playbook before its first change @ci', async () => {
      writeEveryWay();
      const { code, output } = await play('site.yml');
      assert.deepEqual([code, rolesIn(output), exists('changed')], [1, EVERY_WAY, false], output);
    });

    it('fails at an include whose name only the run knows', async () => {
      port('roles/base');
      project.write({
        'site.yml': `- { hosts: all, tasks: [{ include_role: { name: "{{ item }}" }, loop: [base] }, ${touch('later')}] }`,
      });
      const stopped = await play('site.yml');
      assert.deepEqual(
        [stopped.code !== 0, rolesIn(stopped.output), exists('later')],
        [true, 'base', false],
        stopped.output,
      );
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
      });
      const vault = ['--vault-password-file', 'password'];
      const before = await play('site.mjs', '--check', ...vault);
      assert.deepEqual([before.code, before.warnings], [0, []], before.output);
      port('roles/base', 'roles/other');
      const { code, output } = await play('site.mjs', ...vault);
      assert.deepEqual([code, rolesIn(output), exists('changed')], [1, 'base other', false], output);
    });
  });

  describe('a variable of a YAML role', () => {
    const NAMES = ['tls', 'url', 'of_dependency', 'fixed', 'weak', 'own', 'locked', 'nowhere'];
    beforeEach(() =>
      project.write({
        'roles/app/defaults/main/a.yml':
          'tls: true\nweak: role\nown: app\nin_code: code\ndeclared: app\nin_play: app',
        'roles/app/defaults/main/b.yml': 'url: "{{ inventory_hostname }}:{{ weak }}"',
        'roles/app/defaults/main/c.yml': 'unread: !!set { a }',
        'roles/app/vars/main.yml': 'fixed: role',
        'roles/app/meta/main.yml': 'dependencies: [common]',
        'roles/app/tasks/main.yml': '- set_fact: { computed: 1 }',
        'roles/common/defaults/main.yml': 'of_dependency: common\ntls: false',
        'roles/common/vars/main.yml': sealed('locked: encrypted'),
        'group_vars/all.yml': 'weak: inventory\nfixed: inventory',
        'own.yml': 'own: typed',
        'out.j2': NAMES.map((name) => `{{ ${name} | default('-') }}`).join(' '),
        'site.mjs':
          typed(`roles: [role('app'), t.defineRole({ name: 'm', defaults: 'own.yml', tasks: ({ vars }) => [
            t.template({ source: here('out.j2'), path: here('out'), mode: '0600' }),
            t.file({ path: here('code'), content: vars.in_code ?? '-', mode: '0600' })] })()],
          vars: { type: 'object', properties: { declared: { type: 'string' }, in_play: { type: 'string', default: 'play' } } },
          tasks: ({ vars }) => [t.file({ path: here('play'), content: (vars.declared ?? '-') + ' ' + vars.in_play, mode: '0600' })]`),
      }),
    );
    const vault = ['--vault-password-file', 'password'];
    const files = () => ['out', 'code', 'play'].map(read);

    it("is visible, with Ansible's precedence @ci", async () => {
      const { code, warnings, output } = await play('site.mjs', ...vault);
      assert.deepEqual([code, warnings], [0, []], output);
      assert.deepEqual(files(), [
        'True one:inventory common role inventory typed encrypted -',
        'code',
        'app play',
      ]);
    });

    it('stops the run if set_fact sets it, unless the play allows that', async () => {
      const own = `roles: [role('app')], tasks: ({ vars }) => [t.debug(String(vars.computed ?? 0))]`;
      project.write({ 'site.mjs': typed(own), 'allowed.mjs': typed(`${own}, allow: ['unseen-variable']`) });
      const { code, output } = await play('site.mjs', ...vault);
      assert.equal(code, 1, output);
      assert.match(output, /reads computed, .* set_fact of the Ansible role app/);
      const allowed = await play('allowed.mjs', ...vault);
      assert.deepEqual([allowed.code, allowed.warnings], [0, []], allowed.output);
    });
  });

  describe('a variable that a task of a YAML role sets', () => {
    const SET = 'by_os elsewhere in_handler in_literal in_templated locked named overridden result'.split(
      ' ',
    );
    const reads = (...names: readonly string[]) =>
      names.map((name) => `{{ ${name} | default('-') }}`).join(' ');
    const render = (name: string) =>
      `[t.template({ source: here('${name}.j2'), path: here('${name}'), mode: '0600' })]`;
    const later = (own = '') =>
      typed(`roles: [role('app')] }, { name: 'q', hosts: 'one', ${own} tasks: ${render('out')}`);
    const unseen = (output: string) => [...new Set(output.match(/(?<= reads )\w+(?=,)/g))];
    const vault = ['--vault-password-file', 'password'];
    beforeEach(() =>
      project.write({
        'roles/app/defaults/main.yml': 'overridden: default\nplain: default\nos: Debian',
        'roles/app/vars/main.yml': 'fixed: role',
        'roles/app/vars/Debian.yml': 'by_os: 1\noverridden: os\nin_inventory: os',
        'roles/app/vars/Suse.yml': sealed('locked: 1'),
        'roles/app/vars/README': 'Some text',
        'more.yml': 'elsewhere: 1',
        'nested.yml': 'inner: 1',
        'roles/app/tasks/main.yml': `- { raw: "touch {{ playbook_dir }}/changed", register: result }
- { include_vars: "{{ item }}", with_first_found: ["{{ os }}.yml"] }
- include_vars: more.yml
- include_vars: { file: nested.yml, name: named }
- include_tasks: literal.yml`,
        'roles/app/tasks/literal.yml': '- set_fact: in_literal=1\n- include_tasks: "setup-{{ os }}.yml"',
        'roles/app/tasks/setup-Debian.yml': '- set_fact: { in_templated: 1 }',
        'roles/app/tasks/unused.yml': '- include_role: { name: ported }',
        'roles/ported/index.ts': '',
        'roles/app/handlers/main.yml': '- { name: h, raw: "true", register: in_handler }',
        'group_vars/all.yml': 'in_inventory: inventory',
        'site.mjs': typed(`roles: [role('app')], tasks: ${render('out')}`),
        'later.mjs': later(),
      }),
    );

    it('is found wherever the role sets it, also in a later play and through hostvars', async () => {
      for (const [index, name] of SET.entries()) {
        project.write({
          'out.j2': reads(
            'inner',
            'in_inventory',
            index % 3 === 2 ? `hostvars[inventory_hostname].${name}` : name,
          ),
        });
        const { code, output } = await play(index % 3 === 1 ? 'later.mjs' : 'site.mjs', ...vault);
        assert.deepEqual([code, unseen(output)], [1, [name]], output);
      }
    });

    it('stops the run before any change', async () => {
      project.write({
        'code.mjs': typed(
          `roles: [role('app')] }, { name: 'q', hosts: 'one', tasks: ({ vars }) => [t.debug(String(vars.result ?? 0))]`,
        ),
      });
      for (const [file, name] of [
        ['site.mjs', 'overridden'],
        ['later.mjs', 'by_os'],
        ['code.mjs', 'result'],
      ] as const) {
        project.write({ 'out.j2': reads(name) });
        const { code, output } = await play(file, ...vault);
        assert.deepEqual([code, exists('changed')], [1, false], output);
        assert.match(output, new RegExp(`reads ${name}, .* of the Ansible role app`));
      }
    });

    it('reports a read of an inventory variable that a task without a condition replaces', async () => {
      project.write({
        'roles/app/tasks/main.yml': `- set_fact: { replaced: 2, unread: 2 }
- { set_fact: { kept: 2 }, when: kept is not defined }
- { include_tasks: literal.yml, when: false }
- include_tasks: "setup-{{ 'Debian' }}.yml"`,
        'group_vars/all.yml': '{ replaced: 1, unread: 1, kept: 1, in_literal: 1, in_templated: 1 }',
        'out.j2': reads('kept', 'in_literal', 'in_templated', 'replaced'),
      });
      const { code, output } = await play('site.mjs', ...vault);
      assert.deepEqual([code, unseen(output)], [1, ['replaced']], output);
      assert.equal((await play('site.mjs', '-e', 'replaced=3', ...vault)).code, 0);
    });

    it('does not stop a correct program', async () => {
      project.write({
        'first.j2': reads('overridden', 'result'),
        'second.j2': reads('plain', 'fixed', 'in_inventory', 'inner'),
        'out.j2': reads('by_os'),
        'site.mjs': typed(`tasks: ${render('out')} }, { name: 'q', hosts: 'one',
          roles: [t.defineRole({ name: 'm', tasks: () => ${render('first')} })(), role('app')], tasks: ${render('second')} },
          { name: 'r', hosts: 'one', allow: ['unseen-variable'], tasks: ({ vars }) => [t.debug(String(vars.result ?? 0)), ...${render('out')}]`),
      });
      const { code, warnings, output } = await play('site.mjs', ...vault);
      assert.deepEqual([code, warnings], [0, []], output);
      assert.deepEqual(['first', 'second', 'out'].map(read), ['default -', 'default role inventory -', '-']);
    });
  });
});
