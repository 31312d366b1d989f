# The hosts of the specs of task types, of their comparison with Ansible, and of the site in docs/guide/playbooks.md.
packages:
  - acl
  - attr
  - cron
  - curl
  - git
  - tzdata
  - unzip
  # For a web server, locks, pip and Ansible's modules.
  - python3
  - python3-apt
  - python3-venv

offered:
  - hello
  - nginx
  - firewalld
  - iptables
  - nftables
  - ufw
  - policycoreutils-python-utils
  - selinux-policy-default
  - setools
  # For the projects in playbooks/templates, and for their benchmark against Ansible.
  - nodejs
  - postgresql
  - postgresql-client
  - unattended-upgrades
  - python3-psycopg2
  - rsync
