// Not part of CI, because it compiles a policy twice: node spec/run.mjs selinux-policy
import { sh } from '../../../lib/index.ts';
import { type TaskCase, taskContract } from '../../../lib/testing/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { selinux } from '../../../roles/domain/firewall/selinux.ts';
import { lab, on } from '../support/lab.ts';
import { openHost } from '../tasks/world.ts';

const HOST = 'hadoop001';

/** Debian's policy has no module for HAProxy or Keepalived, so another boolean stands for theirs. */
const compiled: TaskCase = {
  title: 'compiles booleans and labels into the policy',
  tasks: selinux({
    booleans: ['haproxy_connect_any', 'aide_mmap_files'],
    ports: [4369, 5672, 8080, 25672, '6010-6030'],
    types: ['amqp_port_t', 'epmd_port_t'],
  }),
  changes: ['content /etc/selinux/*'],
  shows: [
    sh`{ seinfo -b aide_mmap_files -x | grep -o true; seinfo --portcon | grep 'tcp .*:amqp_port_t' | grep -oE ' [0-9-]+ ' | sort -n; } | xargs`,
    'true 5671-5672 6021-6030 25672',
  ],
};

describe('SELinux settings, in a policy that no kernel loads @full', function () {
  this.timeout('10m');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    // The hosts of a lab share the kernel of this machine.
    await on(
      HOST,
      '! grep selinuxfs /proc/mounts && apt-get install -qy policycoreutils-python-utils selinux-policy-default setools',
    );
    // semanage needs this table, and the image has no netbase.
    await on(HOST, 'echo tcp 6 TCP >/etc/protocols');
  });
  after(() => lab('down'));

  for (const { title, check } of taskContract([compiled], {
    open: () => openHost(HOST),
    watch: ['/etc/selinux'],
  }))
    it(title, check);
});
