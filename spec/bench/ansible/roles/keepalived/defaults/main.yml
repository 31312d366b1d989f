keepalived_prefix: /usr/app/keepalived-{{ keepalived_version }}
keepalived_current: "{{ '/usr' if from_packages else '/usr/app/keepalived' }}"
keepalived_options:
  - --sysconfdir=/etc
  - --disable-dependency-tracking
  - --disable-systemd
  - --with-init=systemd
  - --with-systemdsystemunitdir={{ keepalived_prefix }}/lib/systemd
  - CFLAGS='-O2 -g0'
keepalived_built: "{{ keepalived_prefix }}/.built-{{ keepalived_options | join(' ') | hash('sha1') }}"
keepalived_build_packages: [gcc, make, pkg-config, libc6-dev, libssl-dev, libnl-3-dev, libnl-genl-3-dev]
keepalived_router_id: 51
keepalived_priority: "{{ 254 - groups['proxies'].index(inventory_hostname) }}"
# The interface with the host's address.
keepalived_interface: >-
  {{ ansible_facts.interfaces | map('replace', '-', '_') | map('extract', ansible_facts)
     | selectattr('ipv4', 'defined') | selectattr('ipv4.address', 'eq', ansible_host)
     | map(attribute='device') | first }}
