- name: Package
  ansible.builtin.apt:
    name: haproxy
    install_recommends: false
  when: from_packages

- name: Source
  when: not from_packages
  block:
    - name: Look for the build
      ansible.builtin.stat:
        path: "{{ haproxy_built }}"
        get_checksum: false
        get_mime: false
        get_attributes: false
      register: haproxy_marker

    - name: Build
      ansible.builtin.include_tasks: build.yml
      when: not haproxy_marker.stat.exists

    - name: Current version
      ansible.builtin.file:
        path: "{{ haproxy_current }}"
        src: "{{ haproxy_prefix }}"
        state: link
      notify: Restart haproxy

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
    validate: "{{ haproxy_current }}/sbin/haproxy -c -f %s"
  no_log: true
  notify: Reload haproxy

- name: Search path of login shells
  ansible.builtin.copy:
    content: |
      export HAPROXY_HOME={{ haproxy_current }}
      export PATH="$PATH:$HAPROXY_HOME/sbin"
    dest: /etc/profile.d/haproxy.sh
    owner: root
    group: root
    mode: '0644'
  when: not from_packages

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
