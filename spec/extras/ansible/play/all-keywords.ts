// A playbook with all common play keywords. Each host is this machine, and appends to its own file in the directory `out`.

const log = (text: string) => `raw: "echo ${text} >>{{ out }}/{{ inventory_hostname }}"`;

export const ALL_KEYWORDS: Readonly<Record<string, string>> = {
  'ansible.cfg': '[defaults]\ninventory = hosts\nforce_handlers = true\n',
  hosts: '[web]\none\ntwo\n[db]\nthree\n[spare]\nfour\n[all:vars]\nansible_connection=local\n',
  'group_vars/all.yml':
    'ansible_python_interpreter: "{{ ansible_playbook_python }}"\nodd: [2024-01-02, 1_000, 22:22, 0o17, { on: 1 }]\n',
  'host_vars/localhost.yml': 'place: controller\n',
  'vars/shop.yml': 'shop: "shop of {{ owner }}"\n',
  'extra.yml': 'day: 2024-01-02\nanswer: given\n',
  'roles/app/tasks/main.yml': `- { name: in role, ${log('role {{ app_port }}')}, notify: changed app }\n`,
  'site.yml': `- name: web of {{ owner }}
  hosts: "{{ target | default('web') }}"
  order: reverse_sorted
  serial: [1, 100%]
  gather_facts: false
  become: false
  remote_user: "{{ lookup('pipe', 'id -un') }}"
  throttle: 2
  timeout: 600
  tags: web
  collections: [shop.tools]
  vars: { owner: ann }
  vars_files: [vars/shop.yml]
  vars_prompt: [{ name: answer }]
  pre_tasks:
    - { name: before, ${log('{{ shop }} {{ answer }} {{ ansible_play_batch }} {{ ansible_limit }}')} }
  roles:
    - { role: app, app_port: 80, when: "inventory_hostname == 'one'" }
  tasks:
    - { name: group, group_by: { key: "named_{{ inventory_hostname }}" } }
    - { name: slow, ${log('never')}, tags: slow }
  post_tasks:
    - { name: after, ${log("{{ odd | map('string') | join(' ') | quote }} {{ day.year }} {{ hostvars.localhost.place }}")} }
  handlers:
    - { name: reload, ${log('handler')}, listen: changed app }
- import_playbook: plays/dynamic.yml
- hosts: all
  gather_facts: false
  max_fail_percentage: 50
  tasks:
    - block: [{ name: risky, fail: {}, when: "inventory_hostname == 'one'" }]
      rescue: [{ name: repair, ${log('rescued')} }]
    - { name: lose three, fail: {}, when: "inventory_hostname == 'three'" }
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  force_handlers: false
  tasks:
    - { name: fatal, fail: {}, when: "inventory_hostname == 'two'" }
    - { name: too late, ${log('too late')} }
- { name: last, hosts: all, gather_facts: false, tasks: [{ name: never, ${log('never')} }] }
`,
  'plays/dynamic.yml': `- hosts: named_two
  strategy: free
  gather_subset: ['!all', '!min', platform]
  ignore_errors: true
  ignore_unreachable: true
  check_mode: false
  diff: true
  no_log: false
  environment: { COLOUR: red }
  module_defaults: { shell: { chdir: "{{ out }}" } }
  tasks:
    - { name: environment, shell: "echo $COLOUR {{ ansible_facts.system }} {{ playbook_dir | basename }} >>two" }
    - { name: tolerated, fail: {} }
- hosts: web
  connection: local
  gather_facts: false
  run_once: true
  tasks:
    - { name: delegated, ${log('once in $PWD')}, delegate_to: localhost }
- { hosts: spare, tasks: [{ name: outside the limit, fail: {} }] }
`,
};
