# The main job of this project as an Ansible playbook, to compare with ts-play.
- name: RabbitMQ cluster
  hosts: brokers
  gather_facts: false
  # A failed host fails the whole benchmark, so the others need not continue.
  any_errors_fatal: true
  pre_tasks:
    - name: Package
      ansible.builtin.apt:
        name: rabbitmq-server
        install_recommends: false
  roles:
    - erlang_cookie
    - rabbitmq_cluster

- name: Proxies
  hosts: proxies
  any_errors_fatal: true
  # Only network facts: they have the interface with the host's address.
  gather_facts: true
  gather_subset: ['!all', '!min', network]
  roles:
    - haproxy
    - keepalived
