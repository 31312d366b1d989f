// @ts-check
// Public roles that need only Debian's packages, and contact nothing.

/** What the roles install, besides the packages that the lab's image offers. */
export const PACKAGES = [
  'postgresql',
  'postgresql-contrib',
  'libpq-dev',
  'python3-psycopg2',
  'locales',
  'ssl-cert',
  'redis-server',
];

/**
 * @typedef {object} PublicRole
 * @property {string} name
 * @property {string} repository on GitHub
 * @property {string} commit
 * @property {Record<string, unknown>} vars
 * @property {string} use a script for the host that succeeds only if the role has worked
 */

/** @type {readonly PublicRole[]} */
export const ROLES = [
  {
    name: 'geerlingguy.postgresql',
    repository: 'geerlingguy/ansible-role-postgresql',
    commit: 'dbb2f6767748beed4f58c29adf76c6ec024679ed',
    vars: {
      postgresql_users: [{ name: 'shop', password: "it's Zürich" }],
      postgresql_databases: [{ name: 'shop', owner: 'shop' }],
    },
    use: `PGPASSWORD="it's Zürich" psql -h 127.0.0.1 -U shop -c '\\l' -c '\\du'`,
  },
  {
    name: 'geerlingguy.redis',
    repository: 'geerlingguy/ansible-role-redis',
    commit: '280df2830b0414e434a02625d48119e0e74841f1',
    vars: { redis_port: 6380, redis_maxmemory: '16mb' },
    use: 'redis-cli -p 6380 config get maxmemory | grep -x 16777216',
  },
  {
    name: 'geerlingguy.nginx',
    repository: 'geerlingguy/ansible-role-nginx',
    commit: '9616ea992897b3ed864d7b44ffbf69b160f9eb5d',
    vars: {
      nginx_remove_default_vhost: true,
      nginx_listen_ipv6: false,
      nginx_vhosts: [{ listen: '8080', server_name: 'shop.example', root: '/var/www/html' }],
    },
    use: 'curl -fsS http://127.0.0.1:8080/index.nginx-debian.html',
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
    use: 'sudo -l -U backup | grep "(ALL) ALL"',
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
    use: 'systemctl is-enabled firewall && grep 8080 /etc/firewall.bash',
  },
  {
    name: 'willshersystems.sshd',
    repository: 'willshersystems/ansible-sshd',
    commit: 'c4f2dd2f2d085999249ced3621c20c7bac6d1a94',
    vars: { sshd_config: { X11Forwarding: false, MaxAuthTries: 5 } },
    use: 'sshd -T | grep -x "maxauthtries 5"',
  },
  {
    name: 'weareinteractive.sudo',
    repository: 'weareinteractive/ansible-sudo',
    commit: 'ea2fa2a4f8c9dc5f37ec26c5eeaeb1d9f52c22b9',
    vars: { sudo_users: [{ name: '%adm', nopasswd: true, commands: '/bin/ls' }] },
    use: 'visudo -cq && grep -rh "^%adm" /etc/sudoers.d',
  },
  {
    name: 'weareinteractive.environment',
    repository: 'weareinteractive/ansible-environment',
    commit: '663bcf5cc7786c5aae4088c252f0bab4c4c78c7c',
    vars: { environment_config: { SHOP_NAME: 'Zürich & co', SHOP_PORT: 8080 } },
    use: 'su ops -c env | grep ^SHOP_',
  },
];
