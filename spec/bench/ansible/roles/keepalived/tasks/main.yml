- name: Package
  ansible.builtin.apt:
    name: keepalived
    install_recommends: false

- name: User of the check script
  ansible.builtin.user:
    name: keepalived_script
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin

- name: Folder
  ansible.builtin.file:
    path: /etc/keepalived
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Check script
  ansible.builtin.template:
    src: check_haproxy.sh.j2
    dest: /etc/keepalived/check_haproxy.sh
    owner: root
    group: root
    mode: '0755'

- name: Configuration
  ansible.builtin.template:
    src: keepalived.conf.j2
    dest: /etc/keepalived/keepalived.conf
    owner: root
    group: root
    mode: '0640'
    # Keepalived 2.2.7 sends itself SIGTERM when it tests a configuration whose scripts don't run as root.
    validate: sh -c "trap '' TERM; exec /usr/sbin/keepalived -t -f %s"
  no_log: true
  notify: Reload keepalived

- name: Unit
  ansible.builtin.template:
    src: keepalived.service.j2
    dest: /etc/systemd/system/keepalived.service
    owner: root
    group: root
    mode: '0644'
  register: keepalived_unit
  notify: Restart keepalived

- name: Service is enabled and runs
  ansible.builtin.systemd:
    name: keepalived
    daemon_reload: "{{ keepalived_unit is changed }}"
    enabled: true
    state: started
  register: keepalived_service
