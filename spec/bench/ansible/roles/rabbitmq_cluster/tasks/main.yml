- name: Broker is enabled and runs
  ansible.builtin.systemd:
    name: rabbitmq-server
    enabled: true
    state: started

# Only the founding node is asked, because it knows all members.
- name: Ask who is a member
  ansible.builtin.command: rabbitmqctl --quiet cluster_status --formatter json
  register: rabbitmq_status
  changed_when: false
  check_mode: false
  run_once: true
  delegate_to: "{{ rabbitmq_seed }}"

- name: Join the seed node
  ansible.builtin.shell: |
    set -e
    rabbitmqctl --quiet stop_app
    rabbitmqctl --quiet reset
    rabbitmqctl --quiet join_cluster {{ '--ram' if rabbitmq_node_type == 'ram' else '--disc' }} rabbit@{{ rabbitmq_seed }}
    rabbitmqctl --quiet start_app
    rabbitmqctl --quiet await_startup
  throttle: 1
  when:
    - inventory_hostname != rabbitmq_seed
    - rabbitmq_node not in rabbitmq_members
  vars: &members
    rabbitmq_node: rabbit@{{ inventory_hostname }}
    rabbitmq_typed: "{{ (rabbitmq_status.stdout | from_json)['ram_nodes' if rabbitmq_node_type == 'ram' else 'disk_nodes'] }}"
    rabbitmq_members: "{{ (rabbitmq_status.stdout | from_json).disk_nodes + (rabbitmq_status.stdout | from_json).ram_nodes }}"

- name: Node type
  ansible.builtin.shell: |
    set -e
    rabbitmqctl --quiet stop_app
    rabbitmqctl --quiet change_cluster_node_type {{ rabbitmq_node_type }}
    rabbitmqctl --quiet start_app
    rabbitmqctl --quiet await_startup
  throttle: 1
  when:
    - rabbitmq_node in rabbitmq_members
    - rabbitmq_node not in rabbitmq_typed
  vars: *members

- name: Cluster name
  community.rabbitmq.rabbitmq_global_parameter:
    name: cluster_name
    value: "{{ rabbitmq_cluster_name | to_json }}"
  run_once: true

- name: Plugins
  community.rabbitmq.rabbitmq_plugin:
    names: "{{ rabbitmq_plugins | join(',') }}"
    new_only: true

- name: Administrator
  community.rabbitmq.rabbitmq_user:
    user: "{{ rabbitmq_admin_user }}"
    password: "{{ rabbitmq_admin_password }}"
    update_password: always
    tags: administrator
    permissions:
      - vhost: /
        configure_priv: .*
        read_priv: .*
        write_priv: .*
  run_once: true
  no_log: true

- name: No guest
  community.rabbitmq.rabbitmq_user:
    user: guest
    state: absent
  run_once: true

# The module rabbitmq_policy needs python3-requests, which these hosts can't install. These commands are not slower.
- name: List the policies
  ansible.builtin.command: rabbitmqctl --quiet list_policies --formatter json
  register: rabbitmq_policies
  changed_when: false
  check_mode: false
  run_once: true

- name: Mirrored queues
  ansible.builtin.command:
    argv: [rabbitmqctl, set_policy, --apply-to, queues, ha-all, "{{ rabbitmq_policy_pattern }}", "{{ definition | to_json }}"]
  when: existing == [] or existing[0].pattern != rabbitmq_policy_pattern or existing[0].definition | from_json != definition
  vars:
    definition: {ha-mode: all, ha-sync-mode: automatic}
    existing: "{{ rabbitmq_policies.stdout | from_json | selectattr('name', 'eq', 'ha-all') }}"
  run_once: true
