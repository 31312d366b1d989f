// A project with roles of our own, which ansible-playbook can run as well.

/** Both hosts are this machine. Each has a folder in `out`. */
export const OWN_PROJECT: Readonly<Record<string, string>> = {
  'inventory/hosts.yml': `all:
  vars: { ansible_connection: local, ansible_python_interpreter: "{{ ansible_playbook_python }}" }
  children:
    web-servers:
      hosts: { one: { colour: red }, two: {} }
    db:
      hosts: { three: { port: 5432 } }
`,
  'inventory/group_vars/all.yml': `colour: blue
in_vars: inventory
given: inventory
extra: inventory
uses_default: "{{ only_default | upper }}"
literal: !unsafe "{{ 1 + 1 }}"
mixed: { 443: "{{ colour }}", 80: !unsafe "{% no %}", list: [2.0, 1.5, yes, "no", null, "a\\u2028b"] }
mode: 0640
`,
  'templates/beside.j2': 'beside the playbook\n',
  'filter_plugins/shout.py': `class FilterModule:
    def filters(self):
        return {'shout': lambda text: text + '!'}
`,
  'roles/base/tasks/main.yml': `- name: remember
  set_fact: { home: "{{ out }}/{{ inventory_hostname }}" }
`,
  'roles/site/meta/main.yml': 'dependencies: [base]\n',
  'roles/site/defaults/main.yml': 'only_default: default\ncolour: default\n',
  'roles/site/vars/main.yml': 'in_vars: role\n',
  'roles/site/templates/values.j2': `{{ [colour, in_vars, given, extra, uses_default, literal, text, mode] | to_json }}
{% for key, value in mixed.items() %}{{ key + 1 if key is number else key }}: {{ value | to_json }}
{% endfor %}
{{ groups | dictsort | to_json }} {{ group_names }} {{ hostvars.three.port }} {{ hostvars.two.colour | shout }}
{{ playbook_dir }} {{ inventory_dir }} {{ role_name }} {{ ansible_play_hosts_all }}
{{ lookup('file', 'templates/beside.j2') }}
`,
  'roles/site/tasks/main.yml': `- name: write values
  template: { src: values.j2, dest: "{{ home }}/values", mode: "{{ mode }}" }
  notify: count
  tags: values
- name: only on one
  raw: printf 'a\\n\\n'
  register: printed
  changed_when: false
  when: inventory_hostname == 'one'
- meta: end_host
  when: colour == 'green'
- name: tolerated
  fail: { msg: never mind }
  ignore_errors: true
- block:
    - name: risky
      assert: { that: inventory_hostname == 'one' }
  rescue:
    - name: repair
      debug: { msg: repaired }
- include_tasks: more.yml
`,
  'roles/site/tasks/more.yml': `- name: delegate for {{ only_default }}
  raw: echo {{ printed.stdout | length }} >{{ out }}/delegated
  delegate_to: three
  run_once: true
`,
  'roles/site/handlers/main.yml': `- name: count
  raw: echo {{ last }} >>{{ home }}/handled
`,
  'roles/last/tasks/main.yml': `- name: set for the handler
  set_fact: { last: "after {{ home | basename }}" }
- name: the end of two
  fail: { msg: not two }
  when: inventory_hostname == 'two'
`,
  'site.yml': `- hosts: web-servers
  gather_facts: false
  roles:
    - role: site
      vars: { given: playbook, text: !unsafe "{{ colour }}" }
    - last
`,
  'site.ts': `import { definePlaybook } from 'ts-play';
import { ansibleRole } from 'ts-play/ansible';

const site = ansibleRole('site', { vars: { given: 'playbook', text: '{{ colour }}' }, gatherFacts: false });
export default definePlaybook({ plays: [{ name: 'web', hosts: 'web-servers', allow: ['jinja-in-text'], roles: [site, ansibleRole('last', { gatherFacts: false })] }] });
`,
};
