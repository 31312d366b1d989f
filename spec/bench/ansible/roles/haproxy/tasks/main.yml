- name: Package
  ansible.builtin.apt:
    name: haproxy
    install_recommends: false

- name: System user
  ansible.builtin.user:
    name: haproxy
    system: true
    home: /var/lib/haproxy
    create_home: false
    shell: /usr/sbin/nologin

- name: Folders
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: '0755'
  loop:
    - /etc/haproxy
    # The chroot: an empty folder without write access.
    - /var/lib/haproxy

- name: Configuration
  ansible.builtin.template:
    src: haproxy.cfg.j2
    dest: /etc/haproxy/haproxy.cfg
    owner: root
    group: haproxy
    mode: '0640'
    validate: "/usr/sbin/haproxy -c -f %s"
  no_log: true
  notify: Reload haproxy

- name: Unit
  ansible.builtin.template:
    src: haproxy.service.j2
    dest: /etc/systemd/system/haproxy.service
    owner: root
    group: root
    mode: '0644'
  register: haproxy_unit
  notify: Restart haproxy

- name: Service is enabled and runs
  ansible.builtin.systemd:
    name: haproxy
    daemon_reload: "{{ haproxy_unit is changed }}"
    enabled: true
    state: started
  register: haproxy_service
