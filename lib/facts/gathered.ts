import type { Gathered } from '../inventory/facts/book.ts';
import { defineFact, type Fact } from '../model/fact.ts';
import { sh } from '../util/sh.ts';
import { hardwareFacts } from './ansible-hardware.ts';
import { networkFacts } from './ansible-network.ts';
import { systemFacts } from './ansible-system.ts';
import { hostFacts, partsOf } from './host-facts.ts';
import { localFacts } from './local-facts.ts';

/** The facts of a host in both forms, typed and by Ansible's names. */
export function gatheredFacts(): Fact<Gathered> {
  return defineFact({
    name: hostFacts.name,
    script: sh`{
echo @system; uname -s; uname -v; getconf LONG_BIT
echo @names
set -- $(timeout 5 getent ahosts "$(uname -n)"); [ $# = 0 ] || timeout 5 getent hosts "$1"
echo @user; id -u; id -g; getent passwd "$(id -u)" || grep "^$(id -un):" /etc/passwd
echo @env; env -0 | base64
echo @date; date '+%s %z %Z'
echo @capabilities; PATH=$PATH:/usr/sbin:/sbin capsh --print
echo @lsb; lsb_release -a
echo @processors; grep -E '^(processor|physical id|cpu cores|siblings)' /proc/cpuinfo
echo @routes; ip -4 route get 8.8.8.8; ip -6 route get 2001:4860:4860::8888
echo @paths
ls -d /sys/kernel/security/apparmor /sys/module/kvm/refcnt /sys/class/net/*/bridge /sys/class/net/*/bonding
echo @files
grep -H . /etc/machine-id /etc/debian_version /etc/resolv.conf /etc/ssh/ssh_host_*_key.pub /proc/meminfo /proc/mounts \
  /proc/sys/crypto/fips_enabled /sys/fs/selinux/enforce /sys/class/net/*/type /sys/class/dmi/id/product_name /sys/class/dmi/id/sys_vendor
echo @local
for f in /etc/ansible/facts.d/*.fact; do
  [ -f "$f" ] || continue
  if [ -x "$f" ] || [ ! -r "$f" ]; then echo "- \${f##*/}"; else echo "$(base64 <"$f" | tr -d '\n') \${f##*/}"; fi
done
} 2>/dev/null
${hostFacts.script}`,
    parse(reply) {
      const typed = hostFacts.parse(reply);
      const part = partsOf(reply);
      const files = part('files');
      const file = (path: string) =>
        files.filter((line) => line.startsWith(`${path}:`)).map((line) => line.slice(path.length + 1));
      const output = { typed, part, file };
      const ansible = {
        ...networkFacts(output),
        ...systemFacts(output),
        ...hardwareFacts(output),
        local: localFacts(part('local')),
      };
      return { typed, ansible };
    },
  });
}
