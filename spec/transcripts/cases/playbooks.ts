// The templates of `init` and the shipped playbooks, on new hosts that can install nothing.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { greetingProject } from '../../../lib/cli/init/greeting.ts';
import { secret } from '../../../lib/index.ts';
import { type RunRequest, runRequest } from '../../../roles/program/project.ts';
import type { Case, Session } from '../player/case.ts';
import { KEY } from './tasks.ts';

const PLAYBOOKS = join(import.meta.dirname, '../../../playbooks');
const DRY_RUN = { check: true };
const NEW_HOST = `mount -t tmpfs tmpfs /var/lib/apt/lists; rm -f /etc/apt/sources.list.d/*
for name in rabbitmq-server:3.10.8 haproxy:2.6.12 keepalived:2.2.7; do
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nFilename: x.deb\\nSize: 1\\n\\n' "\${name%:*}" "\${name#*:}"
done >/srv/Packages
echo 'deb [trusted=yes] file:/srv ./' >/etc/apt/sources.list; apt-get -qq update 2>/dev/null
ip link set lo up; ip link add eth0 type veth peer name eth1; ip link set eth0 up; ip link set eth1 up
ip address add "192.0.2.1\${1#mq}/24" dev eth0; ip route add default via 192.0.2.1
printf '%s\\n' '127.0.0.1 localhost' '192.0.2.11 mq1' '192.0.2.12 mq2' >/etc/hosts; echo 'hosts: files' >/etc/nsswitch.conf`;
const CLUSTER = {
  brokers: { hosts: { mq1: { ansible_host: '192.0.2.11' } } },
  proxies: {
    hosts: { mq1: {} },
    vars: { keepalived_vips: ['192.0.2.200/24'], keepalived_virtual_router_id: 51 },
  },
  spares: { hosts: { mq2: { ansible_host: '192.0.2.12' } } },
  all: {
    vars: {
      ansible_user: 'root',
      rabbit_cluster_name: 'production',
      ha_policy_replication: 'mirrored',
      rabbit_admin_password: secret('k7-example-admin'),
      haproxy_stats_password: secret('k7-example-stats'),
      keepalived_auth_pass: secret('k7-vrrp'),
    },
  },
};

/** The parameters of each playbook that needs a cluster, and the exit code of its dry run without one. */
const OPERATIONS: Readonly<Record<string, readonly [RunRequest['vars'], number]>> = {
  adopt: [{}, 2],
  backup: [{ to: 'backups' }, 2],
  'blue-green': [{}, 1],
  drain: [{ node: 'mq1' }, 2],
  'forget-node': [{ node: 'mq2' }, 0],
  'migrate-queues': [{}, 2],
  prove: [{}, 1],
  'reboot-rolling': [{}, 2],
  resend: [{}, 2],
  'restart-rolling': [{}, 2],
  restore: [{ from: 'backups' }, 1],
  'scale-in': [{ node: 'mq1' }, 1],
  'scale-out': [{ node: 'mq2' }, 1],
  'start-cluster': [{}, 2],
  status: [{}, 2],
  'stop-cluster': [{}, 0],
  undrain: [{ node: 'mq1' }, 0],
  'upgrade-rolling': [{}, 2],
};

function write(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

function runProject(
  { step, context }: Session,
  exitCode: number,
  request: Partial<RunRequest> = {},
): Promise<void> {
  return step(request.check ? 'dry run' : 'run', exitCode, () =>
    runRequest(
      { playbook: 'site.ts', inventory: 'inventory.yml', typeCheck: false, ...request },
      { ...context, inventory: undefined },
    ),
  );
}

function template(
  name: string,
  exitCode: number,
  limit: string,
  files: Readonly<Record<string, string>> = {},
): Case {
  return {
    play(session) {
      cpSync(join(PLAYBOOKS, 'templates', name), session.folder, { recursive: true });
      write(session.folder, files);
      return runProject(session, exitCode, { ...DRY_RUN, limit });
    },
  };
}

function shipped(name: string, vars: RunRequest['vars'], exitCode: number): Case {
  return {
    given: NEW_HOST,
    play({ step, context, folder }) {
      cpSync(PLAYBOOKS, folder, { recursive: true });
      return step('dry run', exitCode, () =>
        runRequest(
          { playbook: `${name}.ts`, typeCheck: false, vars, ...DRY_RUN },
          { ...context, inventory: CLUSTER },
        ),
      );
    },
  };
}

export const PROJECTS: Readonly<Record<string, Case>> = {
  'template-greeting': {
    async play(session) {
      write(session.folder, greetingProject(false).files);
      await runProject(session, 0, DRY_RUN);
      await runProject(session, 0);
    },
  },
  'template-server': template('server', 0, 'all', { '../.ssh/id_ed25519.pub': `${KEY}\n` }),
  'template-patch': template('patch', 0, 'server1*'),
  'template-webapp': template('webapp', 0, '!web2*', {
    'tls/shop.crt': 'certificate\n',
    'tls/shop.key': 'key\n',
    'group_vars/all/vault.yml': 'db_password: k7-example\n',
  }),
  'playbook-site': shipped('site', {}, 0),
  ...Object.fromEntries(
    Object.entries(OPERATIONS).map(([name, [vars, exitCode]]) => [
      `playbook-${name}`,
      shipped(name, vars, exitCode),
    ]),
  ),
};
