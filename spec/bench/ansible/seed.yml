# Installs programs that are already compiled, so that the set-up of a converged lab skips four builds. Never measured.
- name: Compiled programs
  hosts: proxies
  gather_facts: false
  vars_files:
    - roles/haproxy/defaults/main.yml
    - roles/keepalived/defaults/main.yml
  tasks:
    - name: Libraries
      ansible.builtin.command: apt-get install --yes --no-install-recommends libpcre2-posix3 libnl-3-200 libnl-genl-3-200
      environment:
        DEBIAN_FRONTEND: noninteractive

    - name: Programs
      ansible.builtin.copy:
        src: "{{ programs }}/{{ item.name }}"
        dest: "{{ item.prefix }}/sbin/"
        mode: '0755'
      loop:
        - {name: haproxy, prefix: "{{ haproxy_prefix }}"}
        - {name: keepalived, prefix: "{{ keepalived_prefix }}"}

    - name: Markers of finished builds
      ansible.builtin.command: touch {{ haproxy_built }} {{ keepalived_built }}
