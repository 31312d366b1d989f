# The playbook of docs/guide/playbooks.md, for Ansible.
- name: shop
  hosts: web
  become: true
  tasks:
    - apt: { name: [nginx, git, python3, cron, curl, ufw], update_cache: true }
    - user: { name: shop, shell: /bin/bash }
    - authorized_key: { user: shop, key: "{{ shop_key }}" }
    - git: { repo: "{{ shop_repo }}", dest: /srv/shop, version: main }
      notify: restart shop
    - copy: { src: static/, dest: /var/www/static }
    - template: { src: shop.service.j2, dest: /etc/systemd/system/shop.service }
      notify: restart shop
    - template: { src: nginx.conf.j2, dest: /etc/nginx/sites-available/default }
      notify: reload nginx
    - systemd: { name: "{{ item }}", state: started, enabled: true, daemon_reload: true }
      loop: [shop, nginx]
    - cron: { name: clean up, minute: "30", hour: "2", job: python3 /srv/shop/clean.py, user: shop }
    - ufw: { rule: allow, port: "{{ item }}", proto: tcp }
      loop: ["22", "80"]
    - ufw: { state: enabled }
    - meta: flush_handlers
    - { uri: { url: "http://localhost/health" }, register: page, until: page is success, retries: 30, delay: 1 }
  handlers:
    - { name: restart shop, service: { name: shop, state: restarted } }
    - { name: reload nginx, service: { name: nginx, state: reloaded } }
