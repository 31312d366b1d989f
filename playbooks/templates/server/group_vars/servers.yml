# yaml-language-server: $schema=../vars.schema.json
admin_user: sysadmin
# Include the key that you log in with. The administrator's other keys are removed.
admin_keys:
  - "{{ lookup('file', '~/.ssh/id_ed25519.pub') }}"
# Further people who may use sudo, as NAME: [PUBLIC KEY]. Deleting a name removes its account.
team: {}
open_ports: [22, 80, 443]
# proxy_url: http://proxy.example.org:3128
