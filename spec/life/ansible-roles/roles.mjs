// @ts-check
// Public roles that need only the packages of the lab's image, and contact nothing.

/** @type {readonly { name: string, repository: string, commit: string, vars: Record<string, unknown> }[]} */
export const ROLES = [
  {
    name: 'geerlingguy.nginx',
    repository: 'geerlingguy/ansible-role-nginx',
    commit: '9616ea992897b3ed864d7b44ffbf69b160f9eb5d',
    vars: {
      nginx_remove_default_vhost: true,
      nginx_listen_ipv6: false,
      nginx_vhosts: [{ listen: '8080', server_name: 'shop.example', root: '/var/www/html' }],
    },
  },
  {
    name: 'geerlingguy.git',
    repository: 'geerlingguy/ansible-role-git',
    commit: 'ec2d4e07ff41afe94d07853c7338c35c12e55a67',
    vars: {},
  },
  {
    name: 'geerlingguy.security',
    repository: 'geerlingguy/ansible-role-security',
    commit: '36640d3af0e91b84c530b65563218b125af9e208',
    vars: {
      security_ssh_permit_root_login: 'prohibit-password',
      security_fail2ban_enabled: false,
      security_autoupdate_enabled: false,
      security_sudoers_passworded: ['backup'],
    },
  },
  {
    name: 'geerlingguy.firewall',
    repository: 'geerlingguy/ansible-role-firewall',
    commit: '00cae1460faba30acdd482a3736c4c668c6bb260',
    // Not every kernel lets a container filter packets.
    vars: {
      firewall_allowed_tcp_ports: [22, 8080],
      firewall_state: 'stopped',
      firewall_flush_rules_and_chains: false,
    },
  },
  {
    name: 'willshersystems.sshd',
    repository: 'willshersystems/ansible-sshd',
    commit: 'c4f2dd2f2d085999249ced3621c20c7bac6d1a94',
    vars: { sshd_config: { X11Forwarding: false, MaxAuthTries: 5 } },
  },
  {
    name: 'weareinteractive.users',
    repository: 'weareinteractive/ansible-users',
    commit: '97a28c195d3ad47388abed8bba705dbe2fe6a8f9',
    vars: { users: [{ username: 'shop', name: 'The Shop', uid: 2000, groups: ['adm'], shell: '/bin/bash' }] },
  },
  {
    name: 'weareinteractive.sudo',
    repository: 'weareinteractive/ansible-sudo',
    commit: 'ea2fa2a4f8c9dc5f37ec26c5eeaeb1d9f52c22b9',
    vars: { sudo_users: [{ name: '%adm', nopasswd: true, commands: '/bin/ls' }] },
  },
  {
    name: 'weareinteractive.environment',
    repository: 'weareinteractive/ansible-environment',
    commit: '663bcf5cc7786c5aae4088c252f0bab4c4c78c7c',
    vars: { environment_config: { SHOP_NAME: 'Zürich & co', SHOP_PORT: 8080 } },
  },
];
