keepalived_router_id: 51
keepalived_priority: "{{ 254 - groups['proxies'].index(inventory_hostname) }}"
# The interface with the host's address.
keepalived_interface: >-
  {{ ansible_facts.interfaces | map('replace', '-', '_') | map('extract', ansible_facts)
     | selectattr('ipv4', 'defined') | selectattr('ipv4.address', 'eq', ansible_host)
     | map(attribute='device') | first }}
