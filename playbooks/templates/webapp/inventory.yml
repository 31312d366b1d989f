# yaml-language-server: $schema=inventory.schema.json
# Replace the example hosts with your own. A host can be in several groups.
all:
  vars:
    ansible_user: root
balancer:
  hosts:
    lb1.example.org:
database:
  hosts:
    db1.example.org:
web:
  hosts:
    web1.example.org:
    web2.example.org:
