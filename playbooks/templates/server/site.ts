import {
  authorizedKey,
  confirmed,
  definePlay,
  definePlaybook,
  file,
  firewall,
  packages,
  pruned,
  reload,
  sh,
  user,
} from 'ts-play';

const SSHD_CONFIG = `PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin prohibit-password
X11Forwarding no
`;

const AUTO_UPGRADES = `APT::Periodic::Update-Package-Lists "1";
APT::Periodic::Unattended-Upgrade "1";
`;

const baseline = definePlay({
  name: 'baseline',
  hosts: 'servers',
  become: true,
  vars: {
    type: 'object',
    additionalProperties: false,
    required: ['admin_user', 'admin_keys', 'open_ports'],
    properties: {
      admin_user: { type: 'string', description: 'The account that may use sudo without a password.' },
      admin_keys: { type: 'array', items: { type: 'string' }, minItems: 1, description: 'Public SSH keys.' },
      team: {
        type: 'object',
        additionalProperties: { type: 'array', items: { type: 'string' }, minItems: 1 },
        default: {},
        description: 'The public SSH keys of each further person who may use sudo.',
      },
      open_ports: { type: 'array', items: { type: 'integer' }, description: 'TCP ports, including SSH.' },
      proxy_url: { type: 'string', pattern: '^https?://', description: 'An HTTP proxy for downloads.' },
    },
  },
  env: ({ vars }) => ({ http_proxy: vars.proxy_url, https_proxy: vars.proxy_url }),
  tasks: ({ vars }) => [
    // Unattended upgrades run without the play's environment, so apt needs its own proxy setting.
    file({
      path: '/etc/apt/apt.conf.d/90proxy',
      ...(vars.proxy_url ? { content: `Acquire::http::Proxy "${vars.proxy_url}";\n` } : { state: 'absent' }),
    }),
    packages({ names: ['sudo', 'ufw', 'unattended-upgrades'], updateCache: true }),
    file({ path: '/etc/apt/apt.conf.d/20auto-upgrades', content: AUTO_UPGRADES }),

    user({ name: vars.admin_user, shell: '/bin/bash' }),
    file({
      path: '/etc/sudoers.d/admin',
      content: `${vars.admin_user} ALL=(ALL) NOPASSWD: ALL\n`,
      mode: '0440',
      validate: (candidate) => sh`visudo -cf ${candidate}`,
    }),

    // A person who leaves the list loses the account, the keys and the sudo rule. The home directory stays.
    // Two people at once need --confirm-removal team.
    pruned({
      name: 'team',
      adopt: true, // Also for a listed person whose account existed before.
      tasks: Object.entries(vars.team).map(([name, key]) => [
        user({ name, shell: '/bin/bash', force: true }),
        authorizedKey({ user: name, key, exclusive: true }),
        file({
          path: `/etc/sudoers.d/team-${name.replaceAll('.', '+')}`,
          content: `${name} ALL=(ALL) NOPASSWD: ALL\n`,
          mode: '0440',
          validate: (candidate) => sh`visudo -cf ${candidate}`,
        }),
      ]),
    }),

    // The host rolls these changes back by itself unless the administrator can log in afterwards.
    confirmed({
      within: 60,
      login: { user: vars.admin_user },
      tasks: [
        authorizedKey({ user: vars.admin_user, key: vars.admin_keys, exclusive: true }),
        file(
          {
            path: '/etc/ssh/sshd_config.d/10-baseline.conf',
            content: SSHD_CONFIG,
            validate: (candidate) => sh`sshd -t -f ${candidate}`,
          },
          { notify: reload('ssh') },
        ),
        // A port that leaves the list is closed. Two at once need --confirm-removal open-ports.
        pruned({
          name: 'open-ports',
          adopt: true,
          tasks: [firewall({ backend: 'ufw', port: vars.open_ports, policy: 'closed', enabled: true })],
        }),
      ],
    }),
  ],
});

export default definePlaybook({
  description: 'Sets up an administrator, sshd, a firewall and unattended upgrades on Debian or Ubuntu.',
  plays: [baseline],
});
