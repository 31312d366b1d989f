# The job of playbooks/templates/webapp. The benchmark copies this file into such a project, whose
# variables, vault and files it uses. It gathers no facts, and receives the name of the release with -e.
- name: build
  hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.shell:
        cmd: npm ci && npm run build && mkdir -p ../builds && mv dist ../builds/{{ release }}
        chdir: "{{ playbook_dir }}/app"
        creates: "{{ playbook_dir }}/builds/{{ release }}"

- name: database
  hosts: database
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.apt: { name: postgresql }
    - ansible.builtin.blockinfile:
        path: /etc/postgresql/15/main/pg_hba.conf
        marker: "# {mark} {{ hba_block }}"
        block: hostssl shop shop {{ db_clients }} scram-sha-256
      notify: reload postgresql
    - ansible.builtin.systemd: { name: postgresql@15-main, state: started }
    - become: true
      become_user: postgres
      block:
        - community.postgresql.postgresql_set: { name: listen_addresses, value: "*" }
          notify: restart postgresql
        - community.postgresql.postgresql_user: { name: shop, password: "{{ db_password }}" }
        - community.postgresql.postgresql_db: { name: shop, owner: shop, encoding: UTF8, template: template0 }
  handlers:
    - name: restart postgresql
      ansible.builtin.systemd: { name: postgresql@15-main, state: restarted }
    - name: reload postgresql
      ansible.builtin.systemd: { name: postgresql@15-main, state: reloaded }

- name: balancer
  hosts: balancer
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.apt: { name: nginx }
    - ansible.builtin.copy: { src: tls/shop.key, dest: /etc/nginx/shop.key, mode: "0600" }
      notify: reload nginx
    - ansible.builtin.copy: { src: tls/shop.crt, dest: /etc/nginx/shop.crt }
      notify: reload nginx
    - ansible.builtin.template: { src: nginx.conf.j2, dest: /etc/nginx/conf.d/shop.conf }
      notify: reload nginx
    - ansible.builtin.systemd: { name: nginx, state: started, enabled: true }
  handlers:
    - name: reload nginx
      ansible.builtin.systemd: { name: nginx, state: reloaded }

- name: upload
  hosts: web
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.apt: { name: [nodejs, postgresql-client, curl] }
    - ansible.builtin.user: { name: shop, system: true, shell: /usr/sbin/nologin, create_home: false }
    # rsync is much faster than the copy module, which transfers each file separately.
    - ansible.posix.synchronize:
        src: builds/{{ release }}/
        dest: /srv/shop/releases/{{ release }}
        archive: false
        recursive: true
        checksum: true
        rsync_opts: [--mkpath]
        use_ssh_args: true
        ssh_connection_multiplexing: true
    - ansible.builtin.command: { cmd: node migrate.js, chdir: "/srv/shop/releases/{{ release }}" }
      environment: { PGHOST: "{{ db_address }}", PGUSER: shop, PGPASSWORD: "{{ db_password }}" }
      become: true
      become_user: shop
      run_once: true
      register: migration
      changed_when: migration.stdout != ""

- name: rollout
  hosts: web
  gather_facts: false
  serial: 1
  vars:
    release_path: /srv/shop/releases/{{ release }}
    server: server {{ inventory_hostname }}:{{ app_port }} max_fails=0
    is_replacement: "{{ previous.stat.exists and previous.stat.lnk_target != release_path }}"
  tasks:
    - ansible.builtin.stat: { path: /srv/shop/current, get_checksum: false, get_mime: false, get_attributes: false }
      register: previous
    - block:
        - when: is_replacement
          delegate_to: "{{ balancer_hosts[0] }}"
          block:
            - ansible.builtin.lineinfile:
                { path: /etc/nginx/conf.d/shop.conf, search_string: "{{ server }}", line: "  {{ server }} down;" }
            - ansible.builtin.systemd: { name: nginx, state: reloaded }
        - ansible.builtin.copy:
            dest: /etc/shop.env
            mode: "0600"
            content: |
              PORT={{ app_port }}
              PGHOST={{ db_address }}
              PGUSER=shop
              PGPASSWORD={{ db_password | quote }}
          register: settings
        - ansible.builtin.copy: { src: shop.service, dest: /etc/systemd/system/shop.service }
          register: unit
        - ansible.builtin.file: { path: /srv/shop/current, src: "{{ release_path }}", state: link }
          register: current
        - ansible.builtin.systemd:
            name: shop
            enabled: true
            daemon_reload: "{{ unit.changed }}"
            state: "{{ 'restarted' if settings.changed or unit.changed or current.changed else 'started' }}"
        - &health_check
          ansible.builtin.uri: { url: "http://localhost:{{ app_port }}/health" }
          register: health
          until: health.status == 200
          retries: 30
          delay: 0
      rescue:
        - when: is_replacement
          block:
            - ansible.builtin.file: { path: /srv/shop/current, src: "{{ previous.stat.lnk_target }}", state: link }
            - ansible.builtin.systemd: { name: shop, state: restarted }
            - *health_check
        - ansible.builtin.fail: { msg: "release {{ release }} failed" }
      always:
        - when: is_replacement
          delegate_to: "{{ balancer_hosts[0] }}"
          block:
            - ansible.builtin.lineinfile:
                { path: /etc/nginx/conf.d/shop.conf, search_string: "{{ server }}", line: "  {{ server }};" }
            - ansible.builtin.systemd: { name: nginx, state: reloaded }
