import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { on, run, tasksWith, troubles, tsPlay } from '../support/lab.ts';
import { HOST, inventoryText } from '../undo/host.ts';
import { folder } from './world.ts';

const project = join(folder, 'project');
const playbook = (imports: string, content: string) => `import { definePlaybook } from 'ts-play';
${imports}
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', become: true, ${content} }] });\n`;

const FILES = {
  'hosts.yml': inventoryText(),
  'module.ts': playbook(
    "import { ansibleModule } from 'ts-play/ansible';",
    "tasks: [ansibleModule('ansible.builtin.lineinfile', { path: '/root/zz/module', line: 'by a module', create: true })]",
  ),
  'role.ts': playbook(
    "import { ansibleRole } from 'ts-play/ansible';",
    "roles: [ansibleRole('greeter', { vars: { greeting: 'hello' } })]",
  ),
  'roles/greeter/tasks/main.yml': '- template: { src: greeting.j2, dest: /root/zz/role }\n  notify: count\n',
  'roles/greeter/handlers/main.yml': '- name: count\n  shell: echo handled >>/root/zz/role-handler\n',
  'roles/greeter/templates/greeting.j2': '{{ greeting }} from {{ ansible_facts.hostname }}\n',
  'edit.ts': playbook(
    "import { file } from 'ts-play';",
    "tasks: [file({ path: '/root/zz/old', content: 'changed' }), file({ path: '/root/zz/new', content: 'new' })]",
  ),
};

async function changes(...args: readonly string[]): Promise<number> {
  const played = await run([...args, '-i', 'hosts.yml'], { cwd: project });
  assert.equal(played.code, 0, troubles(played));
  return tasksWith('changed', played).length;
}

/** Adds tests of Ansible's modules and roles and of `ts-play undo`, through the command line, SSH and sudo. */
export function describeCommandLine(): void {
  describe('from the command line, with sudo', () => {
    const contents = () => on(HOST, 'cd /root/zz; grep -r . | sort');
    before(() => {
      for (const [name, text] of Object.entries(FILES)) {
        mkdirSync(dirname(join(project, name)), { recursive: true });
        writeFileSync(join(project, name), text);
      }
    });
    beforeEach(() => on(HOST, 'mkdir /root/zz'));
    afterEach(() => on(HOST, 'rm -r /root/zz'));

    for (const [kind, count, expected] of [
      ['module', 1, 'module:by a module'],
      ['role', 2, `role-handler:handled\nrole:hello from ${HOST}`],
    ] as const) {
      it(`an Ansible ${kind} changes nothing in check mode`, async () => {
        assert.ok((await changes(`${kind}.ts`, '--check')) > 0);
        assert.equal(await contents(), '');
      });

      it(`an Ansible ${kind} changes the host only once`, async () => {
        assert.deepEqual([await changes(`${kind}.ts`), await changes(`${kind}.ts`)], [count, 0]);
        assert.equal(await contents(), expected);
      });
    }

    it('ts-play undo rolls back the last run', async () => {
      await on(HOST, 'echo original >/root/zz/old');
      assert.equal(await changes('edit.ts'), 2);
      const { code, stdout, stderr } = await tsPlay(['undo', '-i', 'hosts.yml', '-b', '--yes'], {
        cwd: project,
      });
      assert.equal(code, 0, stdout + stderr);
      assert.equal(await contents(), 'old:original');
    });
  });
}
