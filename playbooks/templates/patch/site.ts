import { definePlay, definePlaybook, packageLists, packageUpgrade, reboot, sh, until } from 'ts-play';

// A dry run changes nothing, not even the package lists. For a current preview, run `--tags refresh` first.
const refresh = definePlay({
  name: 'refresh',
  hosts: 'servers',
  become: true,
  tags: ['refresh'],
  ignoreUnreachable: true,
  tasks: [packageLists({ maxAge: 3600 })],
});

const upgrade = definePlay({
  name: 'upgrade',
  hosts: 'servers',
  become: true,
  // One host goes first. A failed upgrade stops the rollout, but a host that is down is only reported.
  serial: [1, '25%'],
  ignoreUnreachable: true,
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: {
      skipped_packages: { type: 'array', items: { type: 'string' }, default: [] },
      required_services: { type: 'array', items: { type: 'string' }, default: [] },
    },
  },
  tasks: ({ vars }) => [
    packageUpgrade({ except: vars.skipped_packages }),
    reboot({ when: 'needed' }),
    vars.required_services.map((name) =>
      until({
        that: `${name} is running`,
        probe: sh`systemctl is-active ${name}`,
        holds: ({ code, stdout }) => code === 0 || `${name} is ${stdout}`,
        within: 120,
      }),
    ),
  ],
});

export default definePlaybook({
  description: 'Upgrades all packages in batches, and reboots the hosts that need it.',
  examples: ['--tags refresh', '--check'],
  plays: [refresh, upgrade],
});
