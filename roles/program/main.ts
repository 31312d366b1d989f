// The program `ts-play`: the command line of the engine, with the roles, linters and the demo that are shipped with it.

import { readFile } from 'node:fs/promises';
import { main as commandLine } from '../../lib/cli/main.ts';
import type { Shipped } from '../../lib/cli/shipped.ts';
import { lazyModules } from './modules.ts';

export { hasRun } from '../../lib/cli/main.ts';

/** Everything that is shipped with the engine. Each part is imported on first use, so that the other commands start fast. */
export const shipped: Shipped = {
  ...lazyModules,
  playbooks: {
    'site.ts': 'builds or updates a highly available RabbitMQ cluster',
    'status.ts': 'shows the state of the cluster and its problems',
    'scale-out.ts': 'adds a broker',
    'scale-in.ts': 'removes a broker or proxy',
    'drain.ts': 'takes a broker or proxy out of service',
    'undrain.ts': 'returns a drained host to service',
    'restart-rolling.ts': 'restarts the brokers one at a time',
    'reboot-rolling.ts': 'reboots the hosts one at a time',
    'upgrade-rolling.ts': 'upgrades the brokers one at a time',
    'stop-cluster.ts': 'stops the whole cluster',
    'start-cluster.ts': 'starts a stopped cluster',
    'forget-node.ts': 'removes a permanently lost node',
    'backup.ts': 'saves the definitions on the controller',
    'restore.ts': 'restores saved definitions',
    'resend.ts': 'sends parked messages again',
    'adopt.ts': 'prints an inventory for an existing cluster',
    'migrate-queues.ts': 'replaces classic queues with quorum queues',
    'blue-green.ts': 'moves clients and messages to a new cluster',
    'prove.ts': 'injects faults, and checks for lost messages',
  },
  fileLinters: [
    {
      option: 'keepalived',
      description: "a host's keepalived.conf; repeat it for each host",
      async lint(files) {
        const { lintKeepalivedFiles } = await import('../keepalived-build/lint-files.ts');
        return lintKeepalivedFiles(files, (file) => readFile(file, 'utf8'));
      },
    },
  ],
  templates: [
    {
      name: 'rabbitmq',
      options: [
        {
          name: 'brokers',
          value: 'hosts',
          description: 'the hosts for RabbitMQ, each as NAME, ADDRESS or NAME=ADDRESS',
          example: 'mq1,mq2,mq3',
          required: true,
        },
        {
          name: 'proxies',
          value: 'hosts',
          description: 'the hosts for HAProxy and Keepalived, which may be brokers too',
          example: 'mq1,mq2',
          ifEmpty: 'none, as behind a cloud load balancer',
          requiredWith: 'vip',
        },
        {
          name: 'vip',
          value: 'address/prefix',
          description: "an unused address in the proxies' network, for clients",
          example: '192.0.2.200/24',
          requiredWith: 'proxies',
        },
        {
          name: 'subnet',
          value: 'address/prefix',
          description:
            'the network in which the hosts reach each other, and to which the administrative ports are limited',
          example: '10.0.0.0/24',
          ifEmpty: 'site.ts finds it on the hosts',
          impliedBy: 'vip',
        },
        {
          name: 'data',
          value: 'directory',
          description: "the brokers' data directory, on a mounted data disk",
          example: '/srv/rabbitmq',
        },
        {
          name: 'names',
          value: 'short|long',
          description: 'node names such as rabbit@mq1 (default), or rabbit@mq1.example.com',
          example: 'long',
        },
        { name: 'spares', value: 'hosts', description: 'hosts for a later scale-out', example: 'mq4' },
        {
          name: 'user',
          value: 'name',
          description: 'the SSH login: root, or a user with sudo',
          example: 'ops',
          ifEmpty: 'the login that ssh would use',
        },
        {
          name: 'install',
          value: 'source|package',
          description:
            "HAProxy and Keepalived: the distribution's packages (default), or compiled from upstream's source",
          example: 'package',
        },
        {
          name: 'rabbitmq',
          value: 'distribution|upstream|SERIES',
          description:
            "RabbitMQ and Erlang: the distribution's (default), or from RabbitMQ's own repositories, which the Red Hat family needs; upstream selects 4.3, the newest tested series; the current series, 4.4, is untested",
          example: 'upstream',
        },
      ],
      load: async () => (await import('./cluster-template.ts')).clusterTemplate,
    },
  ],
  demo: {
    description: 'builds the RabbitMQ cluster on the built-in lab, and shows a failover',
    profile: 'inventory/lab.profile.yml',
    disabled: ['rabbitmq-server'],
    inventory: 'inventory/lab.yml',
    playbook: 'playbooks/site.ts',
    failover: async (lab) => (await import('./demo-failover.ts')).showFailover(lab),
    report: 'playbooks/status.ts',
    next: (name, extra, pathOf) => [
      `The lab's network is isolated. Forward its ports, and log in as admin with the passwords in ${pathOf('inventory/lab.yml')}.`,
      `  npx ts-play lab forward${name} 192.0.2.200:5673 hadoop001:15672 hadoop001:8100`,
      '  AMQP: 127.0.0.1:5673   management UI: http://127.0.0.1:15672/   HAProxy: http://127.0.0.1:8100/stats',
      'Stop a service, and let the playbook repair it.',
      `  npx ts-play lab exec${name} hadoop001 -- systemctl stop haproxy`,
      `  npx ts-play ${pathOf('playbooks/site.ts')} -i ${pathOf('inventory/lab.yml')}${extra}`,
      'Remove the hosts.',
      `  npx ts-play lab down${name}`,
    ],
  },
};

/** Runs the command line. @returns the exit code of the process */
export function main(args: readonly string[]): Promise<number> {
  return commandLine(args, shipped);
}
