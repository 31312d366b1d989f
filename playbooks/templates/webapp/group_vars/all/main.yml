# yaml-language-server: $schema=../../vars.schema.json
app_port: 3000
balancer_hosts: "{{ groups.balancer }}"
# The database password is in vault.yml.
db_address: "{{ hostvars[groups.database[0]].ansible_host | default(groups.database[0]) }}"
# The network of the web hosts, such as 10.0.0.0/24. "samenet" means the database host's own subnets.
db_clients: samenet
