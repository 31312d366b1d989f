# yaml-language-server: $schema=inventory.schema.json
# Replace the example hosts with your own. The user must be root or have sudo.
servers:
  hosts:
    server1.example.org:
  vars:
    ansible_user: root
