# The usual tasks of a role, for the part `ansible-role` of the benchmark.
- name: group
  group: { name: converged }
- name: user
  user: { name: converged, group: converged, create_home: false }
- name: folder
  file: { path: "{{ converged_folder }}", state: directory, owner: converged, mode: "0755" }
- name: sites
  template: { src: site.j2, dest: "{{ converged_folder }}/{{ item }}.conf", mode: "0644" }
  loop: "{{ converged_sites }}"
- name: settings
  lineinfile: { path: "{{ converged_folder }}/settings", line: "{{ item }} = on", create: true, mode: "0644" }
  loop: "{{ converged_sites }}"
- name: kernel
  command: uname -r
  register: converged_kernel
  changed_when: false
- name: remember it
  set_fact: { converged_note: "{{ ansible_facts.os_family }} {{ converged_kernel.stdout }}" }
- name: note
  copy: { content: "{{ converged_note }}", dest: "{{ converged_folder }}/note", mode: "0644" }
- name: service
  systemd: { name: ssh, state: started }
- name: only on Red Hat
  command: "true"
  when: ansible_facts.os_family == 'RedHat'
